import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { dismissStopsUntil, readDismissedUntil } from '../../../../src/start/gate/stops/dismissed-stops.ts';
import { musterWaitingTarget } from '../../../../src/system/muster-units.ts';
import { boot, lateBy, waitsForData, type Boot } from '../support/boot.ts';

const file = waitsForData('deadline: 20s\n');

async function stopClusterAndStartTarget(node: Boot): Promise<void> {
  node.world.systemd.administrator.stop(corosync);
  await node.pass(500);
  node.world.systemd.administrator.start(musterWaitingTarget);
  await node.pass(500);
}

function countRestarts(node: Boot, restarts: number): void {
  node.world.systemd.restarts = () => Promise.resolve(restarts);
}

test('a dismissed stop never counts again', async () => {
  const { files } = (await boot()).ports;
  await dismissStopsUntil(2000, files);
  await dismissStopsUntil(1000, files);
  expect(await readDismissedUntil(files)).toBe(2000);
});

test('a stop between two runs still counts for the third', async () => {
  const node = await lateBy(60_000, { file });
  expect((await node.run('up')).code).toBe(124);
  await stopClusterAndStartTarget(node);
  for (const restarts of [1, 2]) {
    countRestarts(node, restarts);
    expect((await node.run('up')).code).toBe(3);
  }
  expect(node.startsOf(pacemaker)).toEqual([]);
});

test('a stop that a start of muster has overruled counts for no later run', async () => {
  const node = await lateBy(60_000, { file });
  await node.pass(1000);
  await stopClusterAndStartTarget(node);
  expect((await node.run('up')).code).toBe(124);
  countRestarts(node, 2);
  expect((await node.run('up')).code).toBe(0);
});

test('a stop before a typed `muster up` counts for no later run', async () => {
  const node = await lateBy(90_000, { file });
  await node.pass(1000);
  await stopClusterAndStartTarget(node);
  node.trigger = 'manual';
  await node.run('up');
  node.trigger = 'boot';
  countRestarts(node, 2);
  expect([(await node.run('up')).code, (await node.run('up')).code]).toEqual([124, 0]);
});

test('a stop while a typed `muster up` waits in vain counts when muster.service resumes', async () => {
  const node = await lateBy(30_000, { file });
  node.systemctl(10_000, 'stop', corosync);
  node.trigger = 'manual';
  expect((await node.run('up')).code).toBe(124);
  node.trigger = 'boot';
  expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([3, []]);
});
