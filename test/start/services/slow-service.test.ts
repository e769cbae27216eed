import { expect, test } from 'vitest';
import { corosync, pacemaker, qdevice } from '../../../src/cluster/unit-names.ts';
import type { UnitState } from '../../../src/system/systemd/systemd.ts';
import type { StartScript, VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { boot, follows, runRepeatedly, sync, type Boot } from '../gate/support/boot.ts';

function bootWith(changes: Partial<VirtualUnit> = {}, entry = 'sync', more = ''): Promise<Boot> {
  const file = `version: 1\nservices: [corosync, ${entry}, pacemaker]\n${more}`;
  const service = { ...sync, ...changes };
  return boot({ file, enabled: [service, follows], gated: [service.name] });
}

const activeUnits = (node: Boot): readonly string[] =>
  node.world.systemd.activeUnits([corosync, pacemaker, follows.name]);
const countRequests = (node: Boot): number => node.requests().filter(request => request === 'start sync').length;

test.for<[string, Partial<VirtualUnit>]>([
  ['stays active', {}],
  ['is inactive after its work', { remainAfterExit: false }],
  ['is a daemon', { type: 'notify', remainAfterExit: false }],
])('the cluster starts once a slow service that %s has ended its start', async ([, changes]) => {
  const node = await bootWith(changes);
  expect(await runRepeatedly(node)).toEqual([124, 0]);
  expect(activeUnits(node)).toEqual([corosync, pacemaker, follows.name]);
  expect(node.startsOf(corosync)[1]).toBeGreaterThan(400_000);
  expect(node.startsOf(follows.name)[0]).toBeGreaterThanOrEqual(node.startsOf(pacemaker)[0] ?? Infinity);
  expect(countRequests(node)).toBe(1);
});

test('corosync stays down for as long as the service hangs', async () => {
  const node = await bootWith({ starts: [{ ends: 'never' }] });
  expect(await runRepeatedly(node, 4)).toEqual([124, 124, 124, 124]);
  expect([node.startsOf(corosync).length, activeUnits(node)]).toEqual([1, []]);
  expect((await node.run('up')).err).toContain('jobs that come before the cluster: sync.service/start');
});

test('a corosync that has to stay goes on waiting for the service', async () => {
  const node = await bootWith({ starts: [{ takes: 1_000_000 }] }, 'sync', 'stack: { stopLoneCorosync: false }');
  expect(await runRepeatedly(node)).toEqual([124, 124, 124, 0]);
  expect([node.startsOf(corosync).length, activeUnits(node)]).toEqual([1, [corosync, pacemaker, follows.name]]);
});

test('a service that fails while corosync is down gets new attempts', async () => {
  const node = await bootWith({ starts: [{ takes: 400_000, ends: { exitStatus: 1 } }, {}] });
  expect(await runRepeatedly(node)).toEqual([124, 0]);
});

const fails: StartScript = { takes: 10, ends: { exitStatus: 1 } };
const failsSlowly: StartScript = { ...fails, takes: 400_000 };

test('the second corosync stays until a start that is slow again has succeeded', async () => {
  const node = await bootWith({ starts: [failsSlowly, { takes: 4_000_000 }] });
  expect([await runRepeatedly(node), node.startsOf(corosync).length]).toEqual([[124, 0], 2]);
  expect(activeUnits(node)).toEqual([corosync, pacemaker, follows.name]);
});

test('it stops once such a service has failed all its attempts', async () => {
  const node = await bootWith({ starts: [failsSlowly] });
  expect([await runRepeatedly(node), node.startsOf(corosync).length, countRequests(node)]).toEqual([[124, 1], 2, 4]);
  expect(node.world.systemd.activeUnits([corosync, pacemaker])).toEqual([]);
});

test("muster's own run of a slow oneshot is no stop for the next attempt of the stack", async () => {
  const node = await boot({
    file: 'version: 1\nservices: [corosync, sync, pacemaker]\nstack: { attempts: 2 }',
    enabled: [{ ...sync, remainAfterExit: false, starts: [failsSlowly, { takes: 100 }] }],
    gated: [sync.name],
    daemons: { pacemaker: { starts: [fails, fails, fails, {}] } },
  });
  expect([await runRepeatedly(node), node.world.isActive('pacemaker')]).toEqual([[124, 0], true]);
});

const restarting = { restartAfter: 20_000, starts: [...Array.from({ length: 50 }, () => fails), {}] };
const ofCorosync = { requires: [corosync], after: [corosync] };

test('the cluster starts once Restart= has brought the service up after the deadline', async () => {
  const node = await bootWith(restarting);
  expect(await runRepeatedly(node)).toEqual([124, 0]);
  expect(node.startsOf(corosync)).toEqual([300, expect.toSatisfy((time: number) => time > 900_000)]);
});

test.for([true, false])('it also does if the service requires corosync (stopLoneCorosync: %s)', async stops => {
  const node = await bootWith({ ...restarting, ...ofCorosync }, 'sync', `stack: { stopLoneCorosync: ${stops} }`);
  expect(await runRepeatedly(node)).toEqual([124, 0]);
  expect(activeUnits(node)).toEqual([corosync, pacemaker, follows.name]);
});

test('such a service is given up if it also keeps failing with the second corosync', async () => {
  const node = await bootWith({ ...restarting, ...ofCorosync, starts: [fails] });
  expect([await runRepeatedly(node), node.startsOf(corosync).length]).toEqual([[124, 1], 2]);
  expect(node.world.systemd.activeUnits([corosync, pacemaker])).toEqual([]);
});

test.for([
  { verb: 'stop', units: [pacemaker, corosync], code: 3, active: [] },
  { verb: 'stop', units: [pacemaker], code: 3, active: [] },
  { verb: 'start', units: [pacemaker], code: 1, active: [corosync, pacemaker] },
] as const)('a $verb of $units ends the wait for a second slow start', async ({ verb, units, code, active }) => {
  const node = await bootWith({ starts: [failsSlowly, { ends: 'never' }] });
  node.systemctl(3_000_000, verb, ...units);
  expect([await runRepeatedly(node), node.world.systemd.activeUnits([corosync, pacemaker])]).toEqual([
    [124, code],
    active,
  ]);
});

test('a startTimeout still fails the boot', async () => {
  expect(await runRepeatedly(await bootWith({}, '{ unit: sync, startTimeout: 1min }'))).toEqual([1]);
});

test.for<[string, Partial<VirtualUnit>, number]>([
  ['starts', { starts: [{ takes: 400_000 }, {}] }, 350_000],
  ['restarts', restarting, 800_000],
])('a stop of the service while it %s without corosync lasts until somebody starts it', async ([, changes, time]) => {
  const node = await bootWith(changes);
  node.systemctl(time, 'stop', sync.name);
  node.systemctl(time + 100_000, 'start', sync.name);
  expect(await runRepeatedly(node)).toEqual([124, 0]);
  expect(node.startsOf(sync.name)[0]).toBeGreaterThanOrEqual(time + 100_000);
  expect(countRequests(node)).toBe(changes === restarting ? 3 : 1);
});

test('such a stop also outlasts a failed attempt of corosync', async () => {
  const node = await boot({
    file: 'version: 1\nservices: [corosync, sync, pacemaker]',
    enabled: [sync],
    gated: [sync.name],
    daemons: { corosync: { starts: [{}, fails, {}] } },
  });
  node.systemctl(350_000, 'stop', sync.name);
  expect([await runRepeatedly(node), countRequests(node)]).toEqual([[124, 1], 1]);
});

test('a service that exits by itself after its slow start does not count as stopped', async () => {
  const starts = [{ takes: 400_000, dies: { after: 100, exitStatus: 0 } }, {}];
  const node = await bootWith({ type: 'notify', remainAfterExit: false, starts });
  expect(await runRepeatedly(node)).toEqual([124, 0]);
});

test('a required quorum device has no shorter time limit than other services', async () => {
  const node = await bootWith(
    { name: qdevice, ...ofCorosync, starts: [{ takes: 40_000 }] },
    `{ unit: ${qdevice}, required: true }`,
  );
  expect([await runRepeatedly(node), activeUnits(node)]).toEqual([[0], [corosync, pacemaker, follows.name]]);
});

test.for([
  { services: 'route, corosync, sync', needs: {}, runs: 1 },
  { services: 'corosync, route, sync', needs: {}, runs: 1 },
  { services: 'corosync, route, sync', needs: ofCorosync, runs: 2 },
])('a finished oneshot in [$services] with $needs runs $runs times', async ({ services, needs, runs }) => {
  const route: VirtualUnit = { name: 'route.service', type: 'oneshot', starts: [{ takes: 100 }], ...needs };
  const file = `version: 1\nservices: [${services}, pacemaker]`;
  const node = await boot({ file, enabled: [route, sync], gated: [route.name, sync.name] });
  const begins = new Set<number>();
  const noteRun = ({ activeState }: UnitState): void => {
    if (activeState === 'activating') begins.add(node.ports.clock.now());
  };
  node.world.systemd.watch(route.name, noteRun, new AbortController().signal);
  expect([await runRepeatedly(node), begins.size]).toEqual([[124, 0], runs]);
});
