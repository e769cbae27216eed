import { expect, test } from 'vitest';
import { preInstallBootRecordPath } from '../../../src/commands/install/old-boot.ts';
import { config } from '../../advice/support/node.ts';
import { distribution, killedEverywhere, machine, type Machine } from './support/machine.ts';

const disabledNode = (): Machine =>
  machine(Object.fromEntries(distribution.map(unit => [unit, { unitFileState: 'disabled' }])));
const wayBack = [
  'WARNING: pacemaker.service and pcsd.service were disabled before muster, but stay enabled, so the cluster would not wait for a start script',
  'if you had a start script, switch it on again',
  'then, to restore the old boot: systemctl disable pacemaker.service pcsd.service',
];

test('names the way back after repeated installs, also in a dry run, and leaves the cluster enabled', async () => {
  const node = disabledNode();
  expect((await node.install(config())).join()).toContain('corosync.service still shows as disabled');
  await node.install(config('fallback: hold'));
  expect((await node.uninstall(true)).slice(-3)).toEqual(wayBack);
  expect((await node.uninstall()).slice(-3)).toEqual(wayBack);
  expect(node.enabledUnits()).toEqual(['pacemaker.service', 'pcsd.service']);
  expect(node.tree.text(preInstallBootRecordPath)).toBeUndefined();
});

test('keeps the record wherever the first install was killed', async () => {
  await killedEverywhere(
    disabledNode,
    node => node.install(config()),
    async node => {
      await node.install(config());
      expect((await node.uninstall()).slice(-3)).toEqual(wayBack);
    },
  );
});

test('includes a corosync that somebody has enabled since, because it would boot alone', async () => {
  const node = disabledNode();
  await node.install(config());
  await node.systemd.enable(['corosync.service']);
  expect((await node.uninstall()).at(-1)).toContain('disable corosync.service pacemaker.service pcsd.service');
});

test.each([
  ['missing, as after 0.4.0', (node: Machine) => node.tree.remove(preInstallBootRecordPath)],
  ['damaged', (node: Machine) => node.tree.write(preInstallBootRecordPath, '{')],
])('says that it does not know if the record is %s', async (_, spoil) => {
  const node = disabledNode();
  await node.install(config());
  await spoil(node);
  await node.install(config('fallback: hold'));
  expect((await node.uninstall()).slice(-2).join()).toMatch(/has no record.*: systemctl disable pacemaker.service$/);
});

test('does not enable a pcsd that has to wait for something', async () => {
  const node = disabledNode();
  await node.install(
    config('prerequisites: { a: { path: /a } }\nservices: [corosync, pacemaker, { unit: pcsd, requires: [a] }]'),
  );
  expect(node.enabledUnits()).not.toContain('pcsd.service');
});
