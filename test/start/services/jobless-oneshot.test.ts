import { expect, test, vi } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import type { FinishedJob } from '../../../src/system/systemd/systemd.ts';
import { node } from '../../commands/support/node.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { formatLoggedEnd } from '../../system/systemd/support/logged-ends.ts';
import { lateBy, runRepeatedly, waitsForData } from '../gate/support/boot.ts';

const helper: VirtualUnit = {
  name: 'helper.service',
  type: 'oneshot',
  starts: [{ takes: 10, ends: { exitStatus: 1 } }],
};
const importer: VirtualUnit = {
  name: 'import.service',
  type: 'oneshot',
  requires: [helper.name],
  starts: [{ takes: 50 }],
};
const file = 'version: 1\nservices: [corosync, pacemaker, import]\n';

test.for<[string, { code: number; runs: number }, Partial<VirtualUnit>]>([
  ['succeeds', { code: 0, runs: 1 }, {}],
  ['succeeds and stays active', { code: 0, runs: 1 }, { remainAfterExit: true }],
  ['fails too', { code: 1, runs: 3 }, { starts: [{ takes: 50, ends: { exitStatus: 1 } }] }],
  ['is ordered after it', { code: 1, runs: 0 }, { after: [helper.name] }],
])('a oneshot whose requirement fails, and that %s, gives %o', async ([, expected, changes]) => {
  const machine = node({ file, units: [helper, { ...importer, ...changes }] });
  const states: string[] = [];
  machine.world.systemd.watch(
    importer.name,
    ({ activeState }) => states.push(activeState),
    new AbortController().signal,
  );
  const { code } = await machine.run('up');
  const runs = states.filter((state, index) => state === 'activating' && states[index - 1] !== state).length;
  expect({ code, runs }).toEqual(expected);
});

test('such a oneshot gets no further attempt once it is over its time limit', async () => {
  const slow = 'version: 1\nservices: [corosync, pacemaker, { unit: import, startTimeout: 5s }]\n';
  const machine = node({ file: slow, units: [helper, { ...importer, starts: [{ ends: 'never' }] }] });
  expect((await machine.run('up')).err).toContain('did not become active within 5s');
  expect(machine.requests().filter(request => request === 'start import')).toHaveLength(1);
});

test.for([0, 2000])('such a oneshot stays down after a stop that takes %i ms', async stopTakes => {
  const machine = node({ file, units: [helper, { ...importer, starts: [{ takes: 600_000 }], stopTakes }] });
  const { systemd, host } = machine.world;
  host.clock.schedule(60_000, () => systemd.administrator.stop(importer.name));
  expect((await machine.run('up')).code).toBe(1);
  expect(machine.requests().filter(request => request === 'start import')).toHaveLength(1);
});

test.for([
  { when: 'during', stoppedAt: 3_600_000, code: 1 },
  { when: 'before', stoppedAt: 0.001, code: 0 },
])('a stop that the journal shows $when its run gives the exit status $code', async ({ stoppedAt, code }) => {
  const machine = node({ file, units: [helper, importer] });
  machine.world.journal = formatLoggedEnd('stopped', stoppedAt);
  expect((await machine.run('up')).code).toBe(code);
});

test('at boot, such a oneshot runs once if it has ended before its turn', async () => {
  const afterPacemaker = { after: [pacemaker] };
  const earlier: VirtualUnit = { name: 'earlier.service', after: [importer.name], starts: [{ takes: 5000 }] };
  const machine = await lateBy(0, {
    file: waitsForData('services: [corosync, pacemaker, earlier, import]'),
    enabled: [{ ...importer, ...afterPacemaker }, earlier],
    units: [{ ...helper, ...afterPacemaker }],
    gated: [earlier.name, importer.name],
  });
  // On a busy node, the answer about the unit comes well after the end of its job.
  const { systemd, host } = machine.world;
  const follow = systemd.follow.bind(systemd);
  vi.spyOn(systemd, 'follow').mockImplementation(async unit => {
    const job = await follow(unit);
    const readLate = async ({ result }: FinishedJob): Promise<FinishedJob> => {
      await host.clock.sleep(100, new AbortController().signal);
      return { result, unit: await systemd.details(unit) };
    };
    return { ...job, ended: job.ended.then(readLate) };
  });
  expect((await machine.run('up')).code).toBe(0);
  expect(machine.requests()).not.toContain('start import');
});

test('at boot, the cluster waits for such a oneshot for as long as it runs', async () => {
  const slow = { ...importer, starts: [{ takes: 3_000_000 }] };
  const services = waitsForData('services: [import, corosync, pacemaker]');
  const machine = await lateBy(10_000, { file: services, units: [helper, slow] });
  expect((await machine.run('up')).code).toBe(0);
  expect(machine.startsOf(pacemaker)[0]).toBeGreaterThan(3_000_000);
});

test('corosync does not vote alone for as long as such a oneshot between the daemons runs', async () => {
  const slow = { ...importer, after: [corosync], before: [pacemaker], starts: [{ takes: 3_000_000 }] };
  const lateHelper = { ...helper, after: [corosync] };
  const services = waitsForData('services: [corosync, import, pacemaker]');
  const machine = await lateBy(10_000, { file: services, units: [lateHelper, slow] });
  await machine.run('up');
  expect(machine.ports.clock.now()).toBeLessThan(3_000_000);
  expect(await machine.ports.systemd.unit(corosync)).toMatchObject({ activeState: 'inactive' });

  await runRepeatedly(machine);
  expect(machine.startsOf(pacemaker)).toEqual([expect.toSatisfy((time: number) => time > 3_000_000)]);
  expect(machine.requests().filter(request => request === 'start import')).toHaveLength(1);
});
