import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { delayQueries, failsAtFirst, lateBy, waitsForData } from '../support/boot.ts';

const rival = { name: 'maintenance.service', conflicts: [pacemaker] };
const prepare = { name: 'prepare.service', wants: [rival.name] };

test.each([
  { what: 'still runs', type: 'simple', code: 3 },
  { what: 'has ended', type: 'oneshot', code: 0 },
] as const)('a conflicting unit that was started on a parked node and $what gives $code', async ({ type, code }) => {
  const node = await lateBy(200_000, { units: [{ name: 'maintenance.service', type, conflicts: [pacemaker] }] });
  node.systemctl(100_000, 'start', 'maintenance.service');
  expect((await node.run('up')).code).toBe(code);
});

test.each([
  { when: 'before', services: 'slow, corosync, pacemaker' },
  { when: 'between', services: 'corosync, slow, pacemaker' },
])('a conflict holds a parked node while a service $when the daemons starts', async ({ services }) => {
  const slow = { name: 'slow.service', starts: [{ takes: 5000 }] };
  const node = await lateBy(200_000, { file: waitsForData(`services: [${services}]`), units: [rival, slow] });
  node.systemctl(203_000, 'start', rival.name);
  expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([3, []]);
  expect(node.world.systemd.activeUnits([corosync, rival.name])).toEqual([rival.name]);
});

test('a conflict holds a parked node in the pause before another attempt of corosync', async () => {
  const node = await lateBy(200_000, { daemons: { corosync: failsAtFirst }, units: [rival] });
  node.systemctl(200_900, 'start', rival.name);
  expect([(await node.run('up')).code, node.world.systemd.activeUnits([pacemaker])]).toEqual([3, []]);
});

test.each([
  { how: 'lists as a service', file: waitsForData('services: [maintenance, corosync, pacemaker]') },
  { how: 'pulls in through a service', file: waitsForData('services: [prepare, corosync, pacemaker]') },
  { how: 'pulls in between the daemons', file: waitsForData('services: [corosync, prepare, pacemaker]') },
  { how: 'awaits', file: 'version: 1\nprerequisites: { ready: { unit: maintenance.service } }', starts: rival.name },
  {
    how: 'awaits indirectly',
    file: 'version: 1\nprerequisites: { ready: { unit: prepare.service } }',
    starts: prepare.name,
  },
])('a conflicting unit that the file $how holds nothing', async ({ file, starts }) => {
  const node = await lateBy(200_000, { file, units: [rival, prepare] });
  if (starts) node.systemctl(200_000, 'start', starts);
  expect([(await node.run('up')).code, node.startsOf(rival.name).length]).toEqual([0, 1]);
  expect(node.world.systemd.activeUnits([pacemaker])).toEqual([pacemaker]);
});

test('a later start of corosync by hand overrules a conflicting unit', async () => {
  const node = await lateBy(200_000, { units: [rival] });
  node.systemctl(100_000, 'start', rival.name);
  node.systemctl(150_000, 'start', corosync);
  expect([(await node.run('up')).code, node.startsOf(pacemaker).length]).toEqual([0, 1]);
  expect(node.world.systemd.activeUnits([rival.name])).toEqual([]);
});

test.each(['boot', 'manual'] as const)('a conflicting unit holds a %s run while its job is queued', async trigger => {
  const slow = { name: 'slow.service', type: 'notify', starts: [{ takes: 20_000 }] } as const;
  const node = await lateBy(200_000, { units: [{ ...rival, wants: [slow.name], after: [slow.name] }, slow] });
  node.trigger = trigger;
  node.systemctl(195_000, 'start', rival.name);
  const { code, out, err } = await node.run('up');
  expect([code, node.startsOf(corosync)]).toEqual([3, []]);
  expect(out + err).toContain('systemctl stop maintenance.service && muster up');
});

test.each([2000, 5000])('a unit that has taken the job of pacemaker from the boot holds nothing at %i ms', async at => {
  const node = await lateBy(at, { units: [rival] });
  await node.world.systemd.stopAlone(pacemaker);
  node.systemctl(1000, 'start', rival.name);
  expect([(await node.run('up')).code, node.startsOf(pacemaker).length]).toEqual([0, 1]);
  expect(node.world.systemd.activeUnits([rival.name])).toEqual([rival.name]);
});

test('a unit that has taken the job of pacemaker from the boot holds no retry while it is queued', async () => {
  const slow = { name: 'slow.service', type: 'notify', starts: [{ takes: 20_000 }] } as const;
  const units = [{ ...rival, wants: [slow.name], after: [slow.name] }, slow];
  const node = await lateBy(2000, { daemons: { corosync: failsAtFirst }, units });
  await node.world.systemd.stopAlone(pacemaker);
  node.systemctl(1000, 'start', rival.name);
  expect((await node.run('up')).code).toBe(0);
});

test.each([
  { when: 'before', at: 9998, corosyncStarts: 0 },
  { when: 'after', at: 10_005, corosyncStarts: 1 },
])('a conflict $when the last check in front of the gate leaves no corosync alone', async ({ at, corosyncStarts }) => {
  const node = await lateBy(10_000, { file: waitsForData('bootWait: 1h'), units: [rival] });
  const { systemd } = node.world;
  node.at(9900, () => delayQueries(node, 10));
  // The job of pacemaker goes without a stop that counts, as after one that a later run has dismissed.
  node.at(at, () => void systemd.stopAlone(pacemaker));
  node.systemctl(at + 1, 'start', rival.name);
  const { code } = await node.run('up');
  await node.pass(5000);
  expect([code, systemd.activeUnits([corosync, pacemaker])]).toEqual([3, []]);
  expect(node.startsOf(corosync)).toHaveLength(corosyncStarts);
});
