/** Something changes after a daemon has passed its check, while muster still waits for another service. */
import { expect, test } from 'vitest';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import { needs, reportOf } from '../../gate/support/boot.ts';
import { bootWith, withSlowWeb } from '../../support/verifying.ts';

test('a node that has lost its quorum is not ready with requireQuorum', async () => {
  const node = await bootWith('stack: { requireQuorum: true }');
  node.world.cluster.joins = 25_000;
  node.at(10_000, () => void (node.world.cluster.quorate = false));
  expect((await node.run('up')).code).toBe(1);
});

test('the node is ready once that quorum is back', async () => {
  const node = await bootWith('stack: { requireQuorum: true }');
  node.world.cluster.joins = 25_000;
  node.at(10_000, () => void (node.world.cluster.quorate = false));
  node.at(90_000, () => void (node.world.cluster.quorate = true));
  expect((await node.run('up')).code).toBe(0);
  expect(node.world.host.clock.now()).toBeGreaterThanOrEqual(90_000);
});

test('a node that has become unclean is not ready', async () => {
  const node = await bootWith(withSlowWeb);
  node.at(20_000, () => void (node.world.cluster.unclean = true));
  expect((await node.run('up')).code).toBe(1);
});

test('the report has the standby of the end', async () => {
  const node = await bootWith(withSlowWeb);
  node.world.cluster.standby = true;
  node.at(20_000, () => void (node.world.cluster.standby = false));
  await node.run('up');
  expect(JSON.parse(await reportOf(node))).toMatchObject({ outcome: 'ready', cluster: { standby: false } });
});

test('a node is held, and not ready, while the stop of pacemaker waits for another unit', async () => {
  const node = await bootWith('', { enabled: [{ ...needs, stopTakes: 60_000 }] });
  node.world.cluster.joins = 25_000;
  node.systemctl(10_000, 'stop', pacemaker);
  expect((await node.run('up')).code).toBe(3);
});
