import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { writeStopNote } from '../../../../src/start/gate/stops/stop-notes.ts';
import { fallbackUnit } from '../../../../src/system/muster-units.ts';
import { failsAtFirst, lateBy, waitsForData } from '../support/boot.ts';

const rival = { name: 'maintenance.service', conflicts: [pacemaker] };

test.each([
  { what: 'still runs', type: 'simple', code: 3 },
  { what: 'has ended', type: 'oneshot', code: 0 },
] as const)('a conflicting unit that was started on a parked node and $what gives $code', async ({ type, code }) => {
  const node = await lateBy(200_000, { units: [{ name: 'maintenance.service', type, conflicts: [pacemaker] }] });
  node.systemctl(100_000, 'start', 'maintenance.service');
  expect((await node.run('up')).code).toBe(code);
});

test.each([
  { command: 'systemctl start muster', trigger: 'boot', pulledIn: [fallbackUnit] },
  { command: 'muster up', trigger: 'manual', pulledIn: [] },
] as const)('a later `$command` overrules a conflicting unit', async ({ trigger, pulledIn }) => {
  const node = await lateBy(200_000, { units: [rival, { name: fallbackUnit }] });
  node.systemctl(100_000, 'start', rival.name);
  expect((await node.run('up')).code).toBe(3);
  node.systemctl(210_000, 'start', ...pulledIn);
  await node.pass(20_000);
  node.trigger = trigger;
  expect([(await node.run('up')).code, node.startsOf(pacemaker).length]).toEqual([0, 1]);
});

test.each(['boot', 'manual'] as const)('a conflict in a %s run outlasts a kill of the fallback', async trigger => {
  const node = await lateBy(200_000, { units: [rival, { name: fallbackUnit }] });
  node.trigger = trigger;
  node.world.systemd.restarts = unit => Promise.resolve(unit === fallbackUnit ? 1 : 0);
  node.systemctl(100_000, 'start', rival.name);
  node.systemctl(110_000, 'start', fallbackUnit);
  expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([3, []]);
});

test.each([
  { when: 'before', killedAt: 1000 },
  { when: 'after', killedAt: 110_000 },
])('a conflict in a typed run holds muster.service too, if the fallback is killed $when it', async ({ killedAt }) => {
  const node = await lateBy(200_000, { units: [rival, { name: fallbackUnit }] });
  node.world.systemd.restarts = unit => Promise.resolve(unit === fallbackUnit ? 1 : 0);
  await writeStopNote('watching', 1, node.ports.files);
  node.systemctl(killedAt, 'start', fallbackUnit);
  node.systemctl(100_000, 'start', rival.name);
  for (const trigger of ['manual', 'boot'] as const) {
    node.trigger = trigger;
    expect((await node.run('up')).code).toBe(3);
  }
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

test('a conflicting service that the file lists before the daemons holds nothing', async () => {
  const file = waitsForData('services: [maintenance, corosync, pacemaker]');
  const node = await lateBy(200_000, { file, units: [rival] });
  await node.run('up');
  expect(node.world.systemd.activeUnits([pacemaker])).toEqual([pacemaker]);
});
