import { expect, test } from 'vitest';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { boot, type Boot } from '../../gate/support/boot.ts';

const drbd: VirtualUnit = {
  name: 'drbd.service',
  type: 'oneshot',
  remainAfterExit: true,
  timeoutStart: Infinity,
  starts: [{ takes: 400_000 }],
};

const bootWith = (entry: string): Promise<Boot> =>
  boot({ file: `version: 1\nservices: [${entry}, corosync, pacemaker]`, enabled: [drbd], gated: [drbd.name] });

test('at boot, the next run goes on waiting for a service without a time limit', async () => {
  const node = await bootWith('drbd');
  expect([(await node.run('up')).code, (await node.run('up')).code]).toEqual([124, 0]);
  expect([node.startsOf(drbd.name), node.startsOf(pacemaker).length]).toEqual([[400_000], 1]);
});

test('a startTimeout still fails the run', async () => {
  const node = await bootWith('{ unit: drbd, startTimeout: 1min }');
  expect((await node.run('up')).code).toBe(1);
});

test('a typed run fails after five minutes', async () => {
  const node = await bootWith('drbd');
  node.trigger = 'manual';
  const { code, err } = await node.run('up');
  expect([code, err]).toEqual([1, expect.stringContaining('still starting after 5min, and has no time limit')]);
});
