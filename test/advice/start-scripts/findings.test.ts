import { expect, test } from 'vitest';
import { daemonsEnabledFlagPath } from '../../../src/start/gate/cluster-enabled.ts';
import { forecastSetup } from '../next-boot/support/running-node.ts';
import { enabledUnit, findingsOn, scriptUnit, start } from './support/site.ts';

const withoutMuster = { 'muster.service': { unitFileState: 'disabled' } };
const running = { 'pacemaker.service': { activeState: 'active' } } as const;
const timer = enabledUnit('OnBootSec=9', 'pacemaker.timer');

test('advises installing muster before the script is switched off', async () => {
  const [before] = await findingsOn(scriptUnit(start), { units: withoutMuster });
  expect(before?.remedy).toMatch(/: muster install; only then .*: systemctl disable old.service$/);
  const [disabled] = await findingsOn({ ...scriptUnit(start), [daemonsEnabledFlagPath]: '' });
  expect(disabled?.remedy).toContain(': systemctl enable pacemaker corosync; only then');
});

test('notes a disabled daemon that runs, unless it has found the reason', async () => {
  expect(await findingsOn({}, { units: running })).toMatchObject([{ code: 'autostart', severity: 'note' }]);
  expect(await findingsOn(scriptUnit(start), { units: running })).toMatchObject([{ severity: 'warning' }]);
  expect(await findingsOn(timer, { units: running })).toEqual([]);
});

test('leaves the script alone if the file lists no daemon', async () => {
  expect(await findingsOn(scriptUnit(start), { file: 'services: [web]' })).toEqual([]);
});

test.each([enabledUnit(`ExecStart=${start}`), timer])('the forecast is unknown with %j', async files => {
  expect(await forecastSetup({ files, units: withoutMuster })).toMatchObject({
    outcome: 'unknown',
    summary: 'a script or a timer may start the cluster without muster',
  });
});
