import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { dismissStopsUntil, readDismissedUntil } from '../../../../src/start/gate/stops/dismissed-stops.ts';
import { readStopNote } from '../../../../src/start/gate/stops/stop-notes.ts';
import { musterWaitingTarget, oldDismissedStopPath } from '../../../../src/system/muster-units.ts';
import { boot, failsAtFirst, lateBy, waitsForData, type Boot } from '../support/boot.ts';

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

test('a stop that version 0.4.0 has dismissed does not count either', async () => {
  const { files } = (await boot()).ports;
  await files.write(oldDismissedStopPath, '3000000\n');
  await dismissStopsUntil(2000, files);
  expect(await readDismissedUntil(files)).toBe(3000);
});

test('a dismissal ends the parking of a killed fallback of 0.4.0', async () => {
  const { files } = (await boot()).ports;
  await files.write(oldDismissedStopPath, 'Infinity\n');
  await dismissStopsUntil(2000, files);
  expect(await readDismissedUntil(files, { mayBeParking: true })).toBe(2000);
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

test.each([
  { when: 'waits', time: 10_000 },
  { when: 'starts corosync', time: 15_100 },
])('a stop while a typed `muster up` $when holds that run and muster.service', async ({ time }) => {
  const node = await lateBy(15_000, { file });
  node.systemctl(time, 'stop', pacemaker, corosync);
  node.trigger = 'manual';
  expect((await node.run('up')).code).toBe(3);
  node.trigger = 'boot';
  expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([3, []]);
});

test('a repair during a typed `muster up` does not hold muster.service', async () => {
  const store = { name: 'store.service', type: 'simple' } as const;
  const node = await lateBy(30_000, {
    file,
    enabled: [store],
    daemons: { pacemaker: { requires: [corosync, store.name] } },
  });
  node.systemctl(10_000, 'stop', store.name);
  node.systemctl(12_000, 'start', store.name);
  node.trigger = 'manual';
  expect((await node.run('up')).code).toBe(124);
  node.trigger = 'boot';
  expect((await node.run('up')).code).toBe(0);
});

test('muster dismisses its own stop before its next attempt, so that a later stop outlasts a kill', async () => {
  const services = 'services: [corosync, { unit: pacemaker, attempts: 1 }]\nstack: { attempts: 2 }\n';
  const node = await lateBy(5000, { file: waitsForData(services), daemons: { pacemaker: failsAtFirst } });
  expect((await node.run('up')).code).toBe(0);
  expect(node.startsOf(corosync)).toHaveLength(2);
  expect(await readDismissedUntil(node.ports.files)).toBeGreaterThan(5000);
  expect(await readStopNote('stopping', node.ports.files)).toBeUndefined();
});
