/** muster stops the stack of a boot for another attempt. The fallback or a later run may have to make that attempt. */
import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { readParkedUnits } from '../../../../src/start/gate/parking/parked-list.ts';
import { fallbackUnit } from '../../../../src/system/muster-units.ts';
import { dataComes, lateBy, needs, waitsForData } from '../../gate/support/boot.ts';

const twoAttempts = (first = ''): string =>
  waitsForData(`stack: { attempts: 2 }\nservices: [${first}corosync, { unit: pacemaker, readyTimeout: 10s }]\n`);
const fallback = { name: fallbackUnit, type: 'simple' } as const;
const stopsSlowly = { pacemaker: { stopTakes: 5000 }, corosync: { stopTakes: 5000 } };

test.each([
  ['pacemaker stops', 14_000, []],
  ['muster waits again', 100_000, [needs.name]],
])('the fallback runs and finds the units of the stack while %s', async (_, time, others) => {
  const store = { name: 'store.service', type: 'simple', before: [corosync] } as const;
  const node = await lateBy(1000, {
    file: twoAttempts('store, '),
    units: [fallback],
    enabled: [needs, store],
    gated: [store.name],
    daemons: stopsSlowly,
  });
  node.world.cluster.joins = Infinity;
  node.at(9000, () => node.world.host.files.remove('/srv/data'));
  const parked: string[] = [];
  node.at(time, async () => {
    for (const { unit, wasQueued } of await readParkedUnits(node.ports)) if (!wasQueued) parked.push(unit);
  });
  await node.run('up');
  expect(new Set(parked)).toEqual(new Set([store.name, corosync, pacemaker, ...others]));
  expect(node.startsOf(fallbackUnit)[0]).toBeLessThan(time);
});

test('the next run starts a unit that has stopped with the stack', async () => {
  const node = await lateBy(1000, { file: twoAttempts(), enabled: [needs] });
  node.world.cluster.joins = Infinity;
  node.at(9000, () => node.world.host.files.remove('/srv/data'));
  node.at(50_000, () => void (node.world.cluster.joins = 2000));
  dataComes(node, 700_000);
  expect([(await node.run('up')).code, (await node.run('up')).code]).toEqual([124, 0]);
  expect(node.startsOf(needs.name)).toHaveLength(2);
});

test.each([13_000, 19_000])("muster's own start of the fallback overrules no conflict at %i ms", async time => {
  const maintenance = { name: 'maintenance.service', type: 'simple', conflicts: [pacemaker] } as const;
  const node = await lateBy(0, { file: twoAttempts(), units: [fallback, maintenance], daemons: stopsSlowly });
  node.world.cluster.joins = Infinity;
  node.systemctl(time, 'start', maintenance.name);
  expect([(await node.run('up')).code, node.startsOf(pacemaker).length]).toEqual([3, 1]);
});

test('the second attempt comes although the stop of corosync waits behind a slow unit', async () => {
  const user = {
    name: 'user.service',
    requires: [corosync],
    after: [corosync],
    stopTakes: 120_000,
    timeoutStop: 300_000,
  };
  const node = await lateBy(1000, { file: twoAttempts(), enabled: [user] });
  node.world.cluster.joins = Infinity;
  node.at(50_000, () => void (node.world.cluster.joins = 2000));
  expect([(await node.run('up')).code, node.startsOf(pacemaker).length]).toEqual([0, 2]);
});
