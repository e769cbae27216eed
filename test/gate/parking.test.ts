import { describe, expect, test, vi } from 'vitest';
import { jobsBehindTheGate, unitsBehindTheGate } from '../../src/gate/behind-the-gate.ts';
import { startWithoutCluster } from '../../src/gate/owed.ts';
import { writeParked } from '../../src/gate/parked-list.ts';
import { keepClusterDown, leaveQueue, openGate, park } from '../../src/gate/parking.ts';
import { startStandIn } from '../../src/gate/stand-ins.ts';
import { bootUnit, gateUnit } from '../../src/gate/units.ts';
import { corosync, pacemaker, pcsd } from '../../src/cluster/units.ts';
import { boot, follows, multiUser, needs, sbdUnit, wants, withSbd, type Boot } from './support/boot.ts';

const services = [corosync, pacemaker, pcsd].map(unit => ({ unit, evenIfHeld: unit === pcsd }));

async function parkAll(one: Boot): Promise<void> {
  const { systemd } = one.ports;
  const units = await unitsBehindTheGate(await jobsBehindTheGate(systemd), services, systemd);
  await one.world.host.clock.run(park(units, one.ports));
}

describe('parking', () => {
  test('takes the last job first, and leaves the gate shut', async () => {
    const one = await boot({ enabled: [follows] });
    await parkAll(one);
    await one.pass(5000);
    expect(one.requests()).toEqual(['stop follows', 'stop pacemaker', 'stop corosync']);
    expect(await one.parked()).toEqual([`${corosync} own`, `${pacemaker} own`, `${follows.name} follows`]);
    expect(await one.queued(gateUnit, corosync, pacemaker, follows.name)).toEqual([gateUnit]);
  });

  test('lets the boot end, with the logins and without the cluster, once the gate is open', async () => {
    const one = await boot({ enabled: [follows, wants, needs, { name: 'ssh.service', after: [needs.name] }] });
    await parkAll(one);
    await openGate(one.ports);
    await one.pass(5000);
    expect(one.started()).toEqual(['ssh.service', pcsd, multiUser]);
  });

  test('ends only when systemd takes a start of the parked units again', async () => {
    const one = await boot({ enabled: [follows] });
    const { systemd, host } = one.world;
    const units = await unitsBehindTheGate(await jobsBehindTheGate(systemd), services, systemd);
    const request = park(units, one.ports).then(() => systemd.start(follows.name));
    expect(await host.clock.run(request)).toHaveProperty('job');
  });

  test('does not request a running stand-in, because that would undo a stop in the same moment', async () => {
    const node = await boot({ enabled: [follows] });
    const { systemd, host } = node.world;
    await host.clock.run(startStandIn(follows.name, systemd));
    await node.pass(10);
    await writeParked(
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
    const units = await unitsBehindTheGate(await jobsBehindTheGate(systemd), services, systemd);
    systemd.administrator.stop(pacemaker);
    await node.pass(10);
    await host.clock.run(park(units, node.ports));
    expect(systemd.activeUnits([follows.name])).toEqual([follows.name]);
  });

  test('writes the list before it takes the first job', async () => {
    const one = await boot({ enabled: [follows] });
    one.world.systemd.stopAlone = () => Promise.reject(new Error('killed'));
    await expect(parkAll(one)).rejects.toThrow('killed');
    expect(await one.parked()).toHaveLength(3);
  });

  test('cancels the job of sbd last, and does not list it', async () => {
    const one = await boot({ ...withSbd, enabled: [needs] });
    const [sbd] = await one.world.systemd.list([sbdUnit]);
    await parkAll(one);
    await openGate(one.ports);
    await one.pass(5000);
    expect(one.requests().slice(-3)).toEqual([`cancel ${sbd?.job?.id}`, 'stop muster-boot.target', 'stop muster-gate']);
    expect(await one.parked()).toEqual([`${corosync} own`, `${pacemaker} own`, `${needs.name} needs`]);
    expect(one.started()).toEqual([pcsd, multiUser]);
  });

  test('cancels the job of a unit that refuses a stop before it takes the job that this one waits for', async () => {
    const one = await boot({ enabled: [{ ...follows, refuseManualStop: true }] });
    await parkAll(one);
    expect(one.requests().map(line => line.split(' ')[0])).toEqual(['stop', 'cancel', 'stop', 'stop']);
  });

  test('lists a running unit that is bound to a parked one, because systemd stops it', async () => {
    const one = await boot({ enabled: [{ name: 'bound.service', type: 'simple', bindsTo: [pacemaker] }] });
    await parkAll(one);
    expect(await one.parked()).toContain('bound.service needs');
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
    const one = await boot({ enabled: [follows] });
    const earlier = [follows.name, 'earlier.service'].map(unit => ({ unit, role: 'follows', isLate: false }) as const);
    await writeParked(earlier, one.ports);
    await parkAll(one);
    expect((await one.parked()).slice(2)).toEqual([`${follows.name} follows`, 'earlier.service follows']);
  });
});

test('a cluster that stays down keeps only the units that need it from starting', async () => {
  const one = await boot({ ...withSbd, enabled: [follows, wants, needs] });
  await one.world.host.clock.run(keepClusterDown(services, one.ports));
  await one.pass(5000);
  expect(one.started().toSorted()).toEqual([follows.name, multiUser, pcsd, wants.name]);
  const before = one.requests();
  await keepClusterDown(services, one.ports);
  expect(one.requests()).toEqual(before);
});

test('a parked unit that only wants the cluster comes back without it, and the others stay parked', async () => {
  const one = await boot({ enabled: [follows, wants, needs] });
  await parkAll(one);
  await openGate(one.ports);
  await one.pass(5000);
  await startWithoutCluster(
    ({ role }) => role === 'wants' || role === 'follows',
    one.ports,
    new AbortController().signal,
  );
  await one.pass(5000);
  expect(one.started().toSorted()).toEqual([follows.name, multiUser, pcsd, wants.name]);
  expect(await one.parked()).toEqual([`${corosync} own`, `${pacemaker} own`, `${needs.name} needs`]);
});

describe('the job of muster.service', () => {
  const hook = { name: 'hook.service', after: [bootUnit] };

  test.each([
    ['leaves the queue', [], true, []],
    ['stays for a unit that waits for it', [hook], true, [bootUnit]],
    ['leaves in spite of that unit in a later attempt', [hook], false, []],
  ])('%s', async (_, enabled, unlessAwaited, queued) => {
    const one = await boot({ enabled });
    await leaveQueue(one.ports, { unlessAwaited });
    expect(await one.queued(bootUnit)).toEqual(queued);
  });
});
