import { expect, test } from 'vitest';
import { unitFileTemplates } from '../../../src/commands/install/embedded/texts.ts';
import { addUnrecordedFiles, listSystemConfigFilesToInstall } from '../../../src/commands/install/files.ts';
import type { InstallRecord } from '../../../src/commands/install/steps/steps.ts';
import { config } from '../../advice/support/node.ts';
import { distribution, machine } from './support/machine.ts';
import { nextBoot } from './support/next-boot.ts';

test('after a preset-all that disables the cluster, enabling it is enough for muster to start it', async () => {
  const node = machine();
  await node.install(config());
  const preset = node.tree.text('/etc/systemd/system-preset/50-muster.preset') ?? '';
  // The vendor's last line is `disable *`.
  const own = Object.keys(unitFileTemplates).filter(unit => unitFileTemplates[unit]?.includes('\n[Install]'));
  const others = [...distribution, ...own].filter(unit => !preset.includes(`\nenable ${unit}\n`));
  await node.systemd.disable(others);
  expect([node.enabledUnits(), nextBoot(node)]).toEqual([['muster.service', 'muster-gate.service'], 'nothing']);
  expect(others).toEqual(distribution);
  await node.systemd.enable(['corosync.service', 'pacemaker.service']);
  expect(nextBoot(node)).toBe('through muster');
});

test.each([
  ['[corosync, pacemaker, pcsd]', true],
  ['[corosync, pacemaker]', false],
])('with the services %s, pcsd gets a drop-in: %s', (services, expected) => {
  const paths = listSystemConfigFilesToInstall(config(`services: ${services}`)).map(({ path }) => path);
  expect(paths.some(path => path.includes('pcsd.service.d'))).toBe(expected);
});

test('the record gets back each file of muster that it has lost, and no file twice', async () => {
  const node = machine();
  await node.install(config());
  const whole = node.record()!;
  const files = whole.files.filter(({ path }) => !path.endsWith('.preset'));
  const paths = (record: InstallRecord): string[] => record.files.map(({ path }) => path).sort();
  expect(paths(await addUnrecordedFiles({ ...whole, files }, node.tree))).toEqual(paths(whole));
});

test('a checkout that is not built is refused before anything is changed', async () => {
  const node = machine();
  node.runAs({ form: 'source' });
  await expect(node.install(config())).rejects.toMatchObject({ code: 'not-built' });
  expect(node.changes).toEqual([]);
});

test('a program that was deleted while it ran is named', async () => {
  const node = machine();
  node.tree.content.delete('/opt/muster/muster.mjs');
  await expect(node.install(config())).rejects.toMatchObject({
    code: 'program-gone',
    message: expect.stringContaining('/opt/muster/muster.mjs') as string,
  });
});
