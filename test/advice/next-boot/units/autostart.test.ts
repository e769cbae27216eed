import { beforeEach, expect, it } from 'vitest';
import {
  checkLastStartSucceeded,
  checkRejoinGuardHold,
  checkServicesLoad,
} from '../../../../src/advice/next-boot/units/autostart.ts';
import type { RejoinGuard } from '../../../../src/start/rejoin/crash-records.ts';
import { goodBoot } from '../../../report/support/runs.ts';
import { reportOf } from '../../../report/support/stream.ts';
import { ChangingNode } from '../../support/changing-node.ts';
import { forecastSetup, type Setup } from '../support/running-node.ts';

let node: ChangingNode;
beforeEach(() => {
  node = new ChangingNode();
});

const units = { 'muster.service': { unitFileState: 'disabled' } };
const cron = { '/etc/cron.d/cluster': '@reboot root pcs cluster start\n' };

it.each<[string, string, Setup]>([
  ['disabled', 'nothing would', { units: { 'muster.service': { unitFileState: 'enabled-runtime' } } }],
  ['disabled', 'nothing would', { units, enabled: ['corosync.service'] }],
  ['disabled', 'neither systemd nor muster', { units, files: cron, isQuick: true }],
  ['unknown', 'a script or a timer', { units, files: cron, enabled: ['cron.service'], it: 'path: /gone' }],
  [
    'unknown',
    'a script or a timer',
    {
      units,
      files: { '/etc/systemd/system/pacemaker.timer': '[Timer]\nOnBootSec=60\n' },
      enabled: ['pacemaker.timer'],
    },
  ],
])('without an enabled muster: %s, %s (%#)', async (outcome, words, setup) => {
  expect(await forecastSetup(setup)).toMatchObject({ outcome, summary: expect.stringContaining(words) });
});

it.each([
  ['app', {}, 'passed', []],
  ['app', { unitFileState: 'masked-runtime' }, 'cannot-know', [{ doubt: 'app.service is masked until the next boot' }]],
  [
    'app',
    { loadState: 'masked' },
    'failed',
    [expect.objectContaining({ nextBoot: { is: 'stays-down', summary: 'this node could not run app.service' } })],
  ],
  [
    'app, corosync, pacemaker',
    { loadState: 'masked' },
    'failed',
    [expect.objectContaining({ code: 'unit-masked', nextBoot: { is: 'stays-down' } })],
  ],
] as const)('the services %s with %j: %s', async (services, app, status, results) => {
  node.file = `services: [${services}]`;
  node.units['app.service'] = app;
  expect(await checkServicesLoad(await node.bootNode())).toEqual({ status, results });
});

const held = { reason: 'it has crashed', advice: 'release it' };

it.each([
  [{ trouble: 'full' }, 'inactive', 'passed'],
  [{ held }, 'active', 'passed'],
  [{ held }, 'inactive', 'failed'],
  [{ held, trouble: 'full' }, 'active', 'failed'],
] as const)('a guard with %j whose unit is %s: %s', async (seen, activeState, status) => {
  node.units['muster-guard.service'] = { activeState };
  const guard = { previewDecision: () => Promise.resolve(seen) } as unknown as RejoinGuard;
  expect((await checkRejoinGuardHold({ ...(await node.bootNode()), guard })).status).toBe(status);
});

it.each([
  ['ready', 'inactive', 0, 'passed'],
  ['failed', 'active', 301, 'passed'],
  ['failed', 'active', 300, 'cannot-know'],
  ['failed', 'inactive', 301, 'cannot-know'],
] as const)(
  'a run was %s at 300 ms, and pacemaker is %s after a start at %i: %s',
  async (outcome, activeState, inactiveExitAt, status) => {
    node.units['pacemaker.service'] = { activeState, inactiveExitAt };
    const run = { ...reportOf(goodBoot()), outcome, startedAt: new Date(100).toISOString(), durationMs: 200 };
    expect(
      (await checkLastStartSucceeded({ ...(await node.bootNode()), lastBootRun: () => Promise.resolve(run) })).status,
    ).toBe(status);
  },
);
