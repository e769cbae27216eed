import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { keepClusterDown } from '../../../../src/start/gate/parking/park-jobs.ts';
import { readParkedUnits } from '../../../../src/start/gate/parking/parked-list.ts';
import { WaitingUnitTracker } from '../../../../src/start/gate/parking/waiting-units.ts';
import { ignoreStopsOfServices } from '../../../../src/start/gate/parking/watched-services.ts';
import { findDeliberatelyStoppedUnits } from '../../../../src/start/gate/stops/stopped-units.ts';
import { lateBy, waitsForData, type Boot } from '../support/boot.ts';

const shop = 'shop.service';
const optionalFirst = 'services: [{ unit: shop, required: false }, corosync, pacemaker]';

async function waitsForNextStart(node: Boot): Promise<boolean> {
  const { stopped } = await findDeliberatelyStoppedUnits(await readParkedUnits(node.ports), node.ports);
  return (await node.parked()).includes(`${shop} own`) && !stopped.has(shop);
}

test.each([0, 200_000])('a service whose job a stop of the cluster takes after %d ms waits again', async time => {
  const slow = { name: 'slow.service', after: [pacemaker], starts: [{ takes: 60_000 }] };
  const node = await lateBy(time, {
    file: waitsForData('services: [corosync, pacemaker, shop]'),
    enabled: [slow, { name: shop, requires: [pacemaker], after: [pacemaker, slow.name] }],
    gated: [shop],
  });
  node.systemctl(time + 10_000, 'stop', pacemaker, corosync);
  await node.run('up');
  await node.pass(10_000);
  const nextRun = new WaitingUnitTracker(node.ports, () => []);
  await nextRun.load();
  await nextRun.recordStops();
  expect(await waitsForNextStart(node)).toBe(true);
});

test('so does one that muster has stopped with the stack', async () => {
  const node = await lateBy(200_000, {
    file: waitsForData(`stack: { onFailure: stop }\n${optionalFirst}`),
    enabled: [{ name: shop, partOf: [corosync] }],
    gated: [shop],
    daemons: { pacemaker: { starts: [{ ends: { exitStatus: 1 } }] } },
  });
  await node.run('up');
  expect([node.startsOf(shop).length, await waitsForNextStart(node)]).toEqual([1, true]);
});

test('a stop no longer counts once the cluster depends on the service', async () => {
  const node = await lateBy(700_000, { file: waitsForData(optionalFirst), enabled: [{ name: shop }], gated: [shop] });
  node.systemctl(150_000, 'stop', shop);
  await node.run('up');
  expect(await waitsForNextStart(node)).toBe(false);
  await ignoreStopsOfServices([shop], node.ports);
  expect(await waitsForNextStart(node)).toBe(true);
});

test('a stop also counts for an optional service that the gate has listed', async () => {
  const node = await lateBy(700_000, { file: waitsForData(optionalFirst), enabled: [{ name: shop }], gated: [shop] });
  const parking = keepClusterDown(
    [shop, corosync, pacemaker].map(unit => ({ unit, evenIfHeld: false })),
    node.ports,
  );
  await Promise.all([parking, node.pass(1000)]);
  node.systemctl(30_000, 'stop', shop);
  await node.run('up');
  await node.run('up');
  expect(node.world.systemd.activeUnits([shop, pacemaker])).toEqual([pacemaker]);
});
