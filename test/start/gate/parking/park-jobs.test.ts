import { describe, expect, test, vi } from 'vitest';
import { corosync, pacemaker, pcsd } from '../../../../src/cluster/unit-names.ts';
import { readJobsBehindGate } from '../../../../src/start/gate/job-graph.ts';
import { readUnitsBehindGate } from '../../../../src/start/gate/queued-units.ts';
import {
  cancelMusterStartJob,
  keepClusterDown,
  openGate,
  parkQueuedUnits,
} from '../../../../src/start/gate/parking/park-jobs.ts';
import { writeParkedListAndUnparkFlag } from '../../../../src/start/gate/parking/parked-list.ts';
import { startParkedUnits } from '../../../../src/start/gate/parking/pending-starts.ts';
import { startStopMarker } from '../../../../src/start/gate/stops/stop-markers.ts';
import { gateUnit, musterServiceUnit } from '../../../../src/system/muster-units.ts';
import { boot, follows, multiUser, needs, sbdUnit, wants, withSbd, type Boot } from '../support/boot.ts';

const services = [corosync, pacemaker, pcsd].map(unit => ({ unit, evenIfHeld: unit === pcsd }));

async function parkAll(node: Boot): Promise<void> {
  const { systemd } = node.ports;
  const units = await readUnitsBehindGate(await readJobsBehindGate(systemd), services, systemd);
  await node.world.host.clock.run(parkQueuedUnits(units, node.ports));
}

describe('parking', () => {
  test('takes the last job first, and leaves the gate shut', async () => {
    const node = await boot({ enabled: [follows] });
    await parkAll(node);
    await node.pass(5000);
    expect(node.requests()).toEqual(['stop follows', 'stop pacemaker', 'stop corosync']);
    expect(await node.parked()).toEqual([`${corosync} own`, `${pacemaker} own`, `${follows.name} follows`]);
    expect(await node.queued(gateUnit, corosync, pacemaker, follows.name)).toEqual([gateUnit]);
  });

  test('lets the boot end, with the logins and without the cluster, once the gate is open', async () => {
    const node = await boot({ enabled: [follows, wants, needs, { name: 'ssh.service', after: [needs.name] }] });
    await parkAll(node);
    await openGate(node.ports);
    await node.pass(5000);
    expect(node.started()).toEqual(['ssh.service', pcsd, multiUser]);
  });

  test('ends only when systemd takes a start of the parked units again', async () => {
    const node = await boot({ enabled: [follows] });
    const { systemd, host } = node.world;
    const units = await readUnitsBehindGate(await readJobsBehindGate(systemd), services, systemd);
    const request = parkQueuedUnits(units, node.ports).then(() => systemd.start(follows.name));
    expect(await host.clock.run(request)).toHaveProperty('job');
  });

  test('does not request a running stop marker, because that would undo a stop in the same moment', async () => {
    const node = await boot({ enabled: [follows] });
    const { systemd, host } = node.world;
    await host.clock.run(startStopMarker(follows.name, systemd));
    await node.pass(10);
    await writeParkedListAndUnparkFlag(
      [{ unit: follows.name, role: 'follows', isLate: false, isWatched: true, wasQueued: true }],
      node.ports,
    );
    const start = vi.spyOn(node.ports.systemd, 'startAtOnce');
    await parkAll(node);
    expect(start).not.toHaveBeenCalled();
  });

  test('does not stop a unit that a stop of the cluster has just let run', async () => {
    const node = await boot({ enabled: [follows] });
    const { systemd, host } = node.world;
    const units = await readUnitsBehindGate(await readJobsBehindGate(systemd), services, systemd);
    systemd.administrator.stop(pacemaker);
    await node.pass(10);
    await host.clock.run(parkQueuedUnits(units, node.ports));
    expect(systemd.activeUnits([follows.name])).toEqual([follows.name]);
  });

  test('writes the list before it takes the first job', async () => {
    const node = await boot({ enabled: [follows] });
    node.world.systemd.stopAlone = () => Promise.reject(new Error('killed'));
    await expect(parkAll(node)).rejects.toThrow('killed');
    expect(await node.parked()).toHaveLength(3);
  });

  test('cancels the job of sbd last, and does not list it', async () => {
    const node = await boot({ ...withSbd, enabled: [needs] });
    const [sbd] = await node.world.systemd.list([sbdUnit]);
    await parkAll(node);
    await openGate(node.ports);
    await node.pass(5000);
    expect(node.requests().slice(-3)).toEqual([
      `cancel ${sbd?.job?.id}`,
      'stop muster-boot.target',
      'stop muster-gate',
    ]);
    expect(await node.parked()).toEqual([`${corosync} own`, `${pacemaker} own`, `${needs.name} needs`]);
    expect(node.started()).toEqual([pcsd, multiUser]);
  });

  test('cancels the job of a unit that refuses a stop before it takes the job that this one waits for', async () => {
    const node = await boot({ enabled: [{ ...follows, refuseManualStop: true }] });
    await parkAll(node);
    expect(node.requests().map(line => line.split(' ')[0])).toEqual(['stop', 'cancel', 'stop', 'stop']);
  });

  test('lists a running unit that is bound to a parked one, because systemd stops it', async () => {
    const node = await boot({ enabled: [{ name: 'bound.service', type: 'simple', bindsTo: [pacemaker] }] });
    await parkAll(node);
    expect(await node.parked()).toContain('bound.service needs');
  });

  test.each([
    ['notify', true],
    ['oneshot', false],
  ] as const)('lists a bound %s service that still starts: %s', async (type, isListed) => {
    const node = await boot({
      enabled: [{ name: 'bound.service', type, bindsTo: [pacemaker], starts: [{ takes: 9000 }] }],
    });
    await parkAll(node);
    expect((await node.parked()).includes('bound.service needs')).toBe(isListed);
  });

  test('keeps what was parked before, and lists no unit twice', async () => {
    const node = await boot({ enabled: [follows] });
    const earlier = [follows.name, 'earlier.service'].map(unit => ({ unit, role: 'follows', isLate: false }) as const);
    await writeParkedListAndUnparkFlag(earlier, node.ports);
    await parkAll(node);
    expect((await node.parked()).slice(2)).toEqual([`${follows.name} follows`, 'earlier.service follows']);
  });
});

test('a cluster that stays down keeps only the units that need it from starting', async () => {
  const node = await boot({ ...withSbd, enabled: [follows, wants, needs] });
  await node.world.host.clock.run(keepClusterDown(services, node.ports));
  await node.pass(5000);
  expect(node.started().toSorted()).toEqual([follows.name, multiUser, pcsd, wants.name]);
  const before = node.requests();
  await keepClusterDown(services, node.ports);
  expect(node.requests()).toEqual(before);
});

test('a parked unit that only wants the cluster comes back without it, and the others stay parked', async () => {
  const node = await boot({ enabled: [follows, wants, needs] });
  await parkAll(node);
  await openGate(node.ports);
  await node.pass(5000);
  await startParkedUnits(
    { isDue: ({ role }) => role === 'wants' || role === 'follows' },
    node.ports,
    new AbortController().signal,
  );
  await node.pass(5000);
  expect(node.started().toSorted()).toEqual([follows.name, multiUser, pcsd, wants.name]);
  expect(await node.parked()).toEqual([`${corosync} own`, `${pacemaker} own`, `${needs.name} needs`]);
});

describe('the job of muster.service', () => {
  const hook = { name: 'hook.service', after: [musterServiceUnit] };

  test.each([
    ['leaves the queue', [], true, []],
    ['stays for a unit that waits for it', [hook], true, [musterServiceUnit]],
    ['leaves in spite of that unit in a later attempt', [hook], false, []],
  ])('%s', async (_, enabled, unlessAwaited, queued) => {
    const node = await boot({ enabled });
    await cancelMusterStartJob(node.ports, { unlessAwaited });
    expect(await node.queued(musterServiceUnit)).toEqual(queued);
  });

  test.each([
    { what: 'a restart', job: undefined, requests: ['start muster'] },
    { what: 'a later stop', job: { id: 7, type: 'stop' }, requests: [] },
  ])('is requested again if $what has stopped muster: $requests', async ({ job, requests }) => {
    const node = await boot();
    const { systemd } = node.world;
    const [starting] = await systemd.list([musterServiceUnit]);
    vi.spyOn(systemd, 'list')
      .mockResolvedValueOnce([starting!])
      .mockResolvedValueOnce([{ ...starting!, activeState: 'deactivating', job }]);
    await cancelMusterStartJob(node.ports);
    expect(node.requests().filter(request => request.startsWith('start'))).toEqual(requests);
  });
});

test.each(['app, corosync, pacemaker', 'corosync, pacemaker, app'])(
  'a service with After=muster.service does not wait for muster in [%s]',
  async services => {
    const app = { name: 'app.service', after: [musterServiceUnit] };
    const node = await boot({ file: `version: 1\nservices: [${services}]`, enabled: [app], gated: [app.name] });
    expect((await node.run('up')).code).toBe(0);
    expect(node.startsOf(app.name)[0]).toBeLessThan(5000);
  },
);

test('a service that the file names by an alias stays down with the cluster', async () => {
  const mariadb = { name: 'mariadb.service', aliases: ['mysql.service'] };
  const node = await boot({ enabled: [mariadb], gated: [mariadb.name] });
  const withAlias = [...services, { unit: 'mysql.service', evenIfHeld: false }];
  await node.world.host.clock.run(keepClusterDown(withAlias, node.ports));
  await node.pass(5000);
  expect(node.startsOf(mariadb.name)).toEqual([]);
});
