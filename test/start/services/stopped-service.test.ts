/** Somebody stops a required service before pacemaker while it starts. */
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { enablementSymlinkPath } from '../../../src/start/gate/cluster-enabled.ts';
import type { StartScript, VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { boot, type Boot } from '../gate/support/boot.ts';
import { runUntilEnd } from '../support/verifying.ts';

const login = 'login.service';
const daemons = [corosync, pacemaker];
const fails: StartScript = { takes: 10, ends: { exitStatus: 1 } };
const hangs: Partial<VirtualUnit> = { starts: [{ ends: 'never' }, {}] };

async function bootAndStop(unit: Partial<VirtualUnit>, entry = 'login'): Promise<Boot> {
  const file = `version: 1\nservices: [${entry}, corosync, pacemaker]`;
  const node = await boot({ file, enabled: [{ name: login, ...unit }], gated: [login] });
  node.systemctl(30_000, 'stop', login);
  return node;
}

async function readCodeAndDaemons(node: Boot): Promise<[number, readonly string[]]> {
  const { code } = await node.run('up');
  return [code, node.world.systemd.activeUnits(daemons)];
}

describe.each<[string, Partial<VirtualUnit>]>([
  ['between its restarts', { restartAfter: 20_000, starts: [fails, fails, fails, fails, {}] }],
  ['in a hanging start', hangs],
])('after a stop %s', (_, unit) => {
  test.each(['notify', 'oneshot'] as const)('a start of that %s service brings the cluster', async type => {
    const node = await bootAndStop({ ...unit, type });
    node.systemctl(200_000, 'start', login);
    expect(await readCodeAndDaemons(node)).toEqual([0, daemons]);
    expect(node.startsOf(corosync)[0]).toBeGreaterThan(200_000);
  });

  test('later runs go on waiting, and name the command', async () => {
    const node = await bootAndStop(unit);
    node.systemctl(1_500_000, 'start', login);
    for (const { code, err } of [await node.run('up'), await node.run('up')])
      expect([code, err]).toEqual([124, expect.stringContaining('systemctl start login.service')]);
    expect(await readCodeAndDaemons(node)).toEqual([0, daemons]);
    expect(node.startsOf(login)[0]).toBeGreaterThanOrEqual(1_500_000);
  });
});

test('`muster up` starts the service', async () => {
  const node = await bootAndStop(hangs);
  await node.run('up');
  node.trigger = 'manual';
  expect(await readCodeAndDaemons(node)).toEqual([0, daemons]);
});

test.each([
  ['stop', 3, []],
  ['start', 1, daemons],
] as const)('a %s of the cluster ends the wait', async (verb, code, active) => {
  const node = await bootAndStop(hangs);
  node.systemctl(200_000, verb, pacemaker);
  expect(await readCodeAndDaemons(node)).toEqual([code, active]);
  expect(node.ports.clock.now()).toBeLessThan(210_000);
});

test('the cluster does not wait for an optional service', async () => {
  expect(await readCodeAndDaemons(await bootAndStop(hangs, '{ unit: login, required: false }'))).toEqual([0, daemons]);
});

test('a oneshot whose new start spans two runs brings the cluster when it ends', async () => {
  const node = await bootAndStop({ type: 'oneshot', starts: [{ ends: 'never' }, { takes: 60_000 }] });
  node.systemctl(600_000, 'start', login);
  expect(await runUntilEnd(node)).toBe(0);
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(670_000);
});

test('a start that systemd skips brings the cluster too', async () => {
  const node = await bootAndStop({ starts: [{ ends: 'never' }, { ends: 'condition-unmet' }] });
  node.systemctl(100_000, 'start', login);
  await runUntilEnd(node);
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(110_000);
});

test.each<[string, Partial<VirtualUnit>, (node: Boot) => void]>([
  ['crashes', { restartAfter: 2000, starts: [{ dies: { after: 30_000, exitStatus: 1 } }, {}] }, () => undefined],
  [
    'is stopped and started',
    {},
    node => {
      node.systemctl(30_000, 'stop', 'disk.service');
      node.systemctl(40_000, 'start', 'disk.service');
    },
  ],
])('muster starts the service again if only its dependency %s', async (_, ofDisk, act) => {
  const disk = 'disk.service';
  const enabled = [
    { name: login, bindsTo: [disk], after: [disk], ...hangs },
    { name: disk, ...ofDisk },
  ];
  const node = await boot({ file: 'version: 1\nservices: [login, corosync, pacemaker]', enabled, gated: [login] });
  act(node);
  expect(await runUntilEnd(node)).toBe(0);
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(50_000);
});

test('a later restart of its dependency does not undo the stop', async () => {
  const disk = 'disk.service';
  const enabled = [{ name: login, requires: [disk], after: [disk], ...hangs }, { name: disk }];
  const node = await boot({ file: 'version: 1\nservices: [login, corosync, pacemaker]', enabled, gated: [login] });
  node.systemctl(30_000, 'stop', login);
  node.systemctl(100_000, 'stop', disk);
  node.systemctl(104_000, 'start', disk);
  expect([await runUntilEnd(node), node.startsOf(login)]).toEqual([124, []]);
});

test('where corosync is the whole cluster, its start ends the wait too', async () => {
  const enabled = [
    { name: login, ...hangs },
    { name: 'app.service', after: [corosync] },
  ];
  const node = await boot({
    file: 'version: 1\nservices: [login, corosync, app]',
    enabled,
    gated: [login, 'app.service'],
  });
  node.world.host.files.put(enablementSymlinkPath(corosync));
  node.systemctl(30_000, 'stop', login);
  node.systemctl(200_000, 'start', corosync);
  await node.run('up');
  expect(node.startsOf('app.service')[0]).toBeLessThan(210_000);
});

describe('a required service between the daemons', () => {
  const dlm = 'dlm.service';
  function bootWithDlm(unit: Partial<VirtualUnit>): Promise<Boot> {
    const enabled = [{ name: dlm, requires: [corosync], after: [corosync], ...unit }];
    return boot({ file: 'version: 1\nservices: [corosync, dlm, pacemaker]', enabled, gated: [dlm] });
  }

  test.each<[string, Partial<VirtualUnit>]>([
    ['needs more than five minutes', { starts: [{ takes: 400_000 }], timeoutStart: Infinity }],
    ['recovers through Restart=', { restartAfter: 20_000, starts: [fails, fails, fails, fails, fails, {}] }],
  ])('brings pacemaker if it %s', async (_, unit) => {
    expect(await readCodeAndDaemons(await bootWithDlm(unit))).toEqual([0, daemons]);
  });

  test.each([200_000, 600_000])('brings pacemaker after a stop, and a slow start at %i ms', async time => {
    const node = await bootWithDlm({ starts: [{ ends: 'never' }, { takes: 60_000 }] });
    node.systemctl(30_000, 'stop', dlm);
    node.systemctl(time, 'start', dlm);
    expect([await readCodeAndDaemons(node), node.startsOf(corosync).length]).toEqual([[0, daemons], 1]);
  });

  test('gets its only attempt in the next run once its stopped dependency is back', async () => {
    const disk = 'disk.service';
    const enabled = [{ name: dlm, requires: [disk], after: [corosync, disk], ...hangs }, { name: disk }];
    const file = 'version: 1\nservices: [corosync, { unit: dlm, attempts: 1 }, pacemaker]';
    const node = await boot({ file, enabled, gated: [dlm] });
    node.systemctl(8000, 'stop', disk);
    node.at(12_000, () => node.world.systemd.loseBus());
    node.at(57_000, () => node.world.systemd.restoreBus());
    node.systemctl(80_000, 'start', disk);
    expect([(await node.run('up')).code, await readCodeAndDaemons(node)]).toEqual([124, [0, daemons]]);
  });

  test.each([
    { crashes: 1, end: [0, daemons] },
    { crashes: 9, end: [1, []] },
  ])('gets its remaining attempts if its dependency crashes $crashes times', async ({ crashes, end }) => {
    const disk = 'disk.service';
    const thenWorks = (start: StartScript): StartScript[] => [...Array.from({ length: crashes }, () => start), {}];
    const enabled = [
      { name: dlm, bindsTo: [disk], after: [corosync, disk], starts: thenWorks({ ends: 'never' }) },
      { name: disk, restartAfter: 2000, starts: thenWorks({ dies: { after: 30_000, exitStatus: 1 } }) },
    ];
    const node = await boot({ file: 'version: 1\nservices: [corosync, dlm, pacemaker]', enabled, gated: [dlm] });
    expect(await readCodeAndDaemons(node)).toEqual(end);
  });

  test('brings pacemaker if its restart also brings a crashed corosync back', async () => {
    const node = await bootWithDlm({
      restartAfter: 20_000,
      starts: [fails, fails, fails, fails, fails, fails, fails, {}],
    });
    node.at(50_000, () => node.world.systemd.fail(corosync));
    await runUntilEnd(node);
    expect(node.world.systemd.activeUnits(daemons)).toEqual(daemons);
  });

  test.each<[string, Partial<VirtualUnit>, string, number]>([
    ['it stays stopped', hangs, dlm, 1],
    ['somebody stops the cluster', hangs, corosync, 3],
  ])('does not leave corosync alone for good if %s', async (_, unit, stopped, code) => {
    const node = await bootWithDlm(unit);
    node.systemctl(30_000, 'stop', stopped);
    expect(await readCodeAndDaemons(node)).toEqual([code, []]);
  });
});
