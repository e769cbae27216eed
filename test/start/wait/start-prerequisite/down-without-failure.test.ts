/** The unit of a prerequisite with `start: true` is down, although it has not failed and nobody has stopped it. */
import { expect, test } from 'vitest';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { boot, lateBy, runRepeatedly } from '../../gate/support/boot.ts';
import { dataEntry, startsStore, store } from '../support/store.ts';

test('muster starts it again if it was bound to a service that has crashed', async () => {
  const starts = [{ dies: { after: 20_000, exitStatus: 1 } }, {}];
  const daemon: VirtualUnit = { name: 'daemon.service', restartAfter: 2000, starts };
  const units = [{ name: store, bindsTo: [daemon.name], after: [daemon.name] }, daemon];
  const node = await lateBy(60_000, { file: startsStore('', dataEntry), units });
  await node.run('up');
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(65_000);
});

test('muster mounts an idle automounted file system again', async () => {
  const [mount, trigger] = ['srv-shared.mount', 'srv-shared.automount'];
  const units: VirtualUnit[] = [
    { name: mount, triggeredBy: [trigger] },
    { name: trigger, initially: 'active' },
  ];
  const node = await lateBy(100_000, {
    file: startsStore('', dataEntry).replace('unit: store', `unit: ${mount}`),
    units,
  });
  // The end of x-systemd.idle-timeout queues the same stop job.
  node.systemctl(60_000, 'stop', mount);
  await node.run('up');
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(105_000);
});

test('muster asks again while a condition of the unit is unmet', async () => {
  const node = await boot({ file: startsStore(), units: [{ name: store, starts: [{ ends: 'condition-unmet' }, {}] }] });
  await runRepeatedly(node, 2);
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(10_000);
});

test.each(['masked', 'bad-setting'] as const)('muster starts a %s unit after its repair', async loadState => {
  const node = await boot({ file: startsStore(), units: [{ name: store, loadState }] });
  node.at(30_000, () => {
    node.world.systemd.write({ name: store });
    node.world.systemd.daemonReload();
  });
  await runRepeatedly(node, 3);
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(35_000);
});

test.each<[string, VirtualUnit, string[]]>([
  ['storage.target', { name: store, partOf: ['storage.target'] }, []],
  ['srv.automount', { name: 'srv.mount', triggeredBy: ['srv.automount'] }, ['srv.mount']],
])('a stop of %s is a request, and no retry undoes it', async (owner, unit, alsoStopped) => {
  const file = startsStore('', dataEntry).replace('unit: store', `unit: ${unit.name}`);
  const node = await lateBy(300_000, { file, units: [unit, { name: owner, initially: 'active' }] });
  node.systemctl(60_000, 'stop', owner, ...alsoStopped);
  await node.run('up');
  expect(node.startsOf(unit.name)).toHaveLength(1);
});
