import { expect, test } from 'vitest';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import { writeStopNote } from '../../../../src/start/gate/stops/stop-notes.ts';
import { fallbackUnit, musterBootTarget, musterServiceUnit } from '../../../../src/system/muster-units.ts';
import { lateBy, waitsForData, type Boot } from '../support/boot.ts';

const rival = { name: 'maintenance.service', conflicts: [pacemaker] };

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
  expect(node.world.systemd.activeUnits([rival.name])).toEqual([]);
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

async function restartMuster(node: Boot): Promise<void> {
  for (const verb of ['stop', 'start'] as const) {
    node.world.systemd.administrator[verb](musterServiceUnit);
    await node.pass(1000);
  }
}

test.each([
  { what: '`systemctl restart muster` overrules', restarts: 0, code: 0, active: pacemaker },
  { what: 'an automatic restart does not overrule', restarts: 1, code: 3, active: rival.name },
])('$what a conflict during the wait', async ({ restarts, code, active }) => {
  const node = await lateBy(200_000, { units: [rival] });
  node.world.systemd.restarts = unit => Promise.resolve(unit === musterServiceUnit ? restarts : 0);
  node.systemctl(100_000, 'start', rival.name);
  node.at(110_000, () => node.world.signal('SIGTERM'));
  await node.run('up');
  await restartMuster(node);
  expect([(await node.run('up')).code, node.world.systemd.activeUnits([pacemaker, rival.name])]).toEqual([
    code,
    [active],
  ]);
});

test('a restart after the deadline overrules nothing, even if the count of restarts is cleared', async () => {
  const node = await lateBy(200_000, { file: waitsForData('deadline: 150s'), units: [rival] });
  node.systemctl(100_000, 'start', rival.name);
  expect((await node.run('up')).code).toBe(124);
  await restartMuster(node);
  expect((await node.run('up')).code).toBe(3);
});

test('`systemctl restart muster` stops a unit that has stopped the running cluster', async () => {
  const node = await lateBy(0, { units: [rival, { name: fallbackUnit }] });
  await node.run('up');
  node.systemctl(10_000, 'start', rival.name);
  await node.pass(20_000);
  await restartMuster(node);
  expect((await node.run('up')).code).toBe(0);
  expect(node.world.systemd.activeUnits([pacemaker, rival.name])).toEqual([pacemaker]);
});

test('a repeated boot, as after `systemctl rescue`, is no start by hand', async () => {
  const node = await lateBy(0, { units: [rival, { name: fallbackUnit }] });
  await node.run('up');
  node.systemctl(10_000, 'start', rival.name);
  node.systemctl(11_000, 'stop', musterBootTarget);
  node.systemctl(12_000, 'start', musterBootTarget, fallbackUnit);
  await node.pass(20_000);
  await restartMuster(node);
  expect((await node.run('up')).code).toBe(0);
  expect(node.world.systemd.activeUnits([rival.name])).toEqual([rival.name]);
});

test('a conflict outlasts a kill of the fallback whose count of restarts is cleared', async () => {
  const node = await lateBy(200_000, { units: [rival, { name: fallbackUnit }] });
  node.systemctl(100_000, 'start', rival.name);
  node.systemctl(110_000, 'start', fallbackUnit);
  node.at(120_000, async () => {
    const { activeEnterAt } = await node.ports.systemd.unit(fallbackUnit);
    await writeStopNote('restarted', activeEnterAt * 1000, node.ports.files);
  });
  expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([3, []]);
});
