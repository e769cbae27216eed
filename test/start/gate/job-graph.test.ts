import { expect, test } from 'vitest';
import { corosync } from '../../../src/cluster/unit-names.ts';
import { jobWaitsForAnyUnit, readJobsBehindGate } from '../../../src/start/gate/job-graph.ts';
import { gateUnit } from '../../../src/system/muster-units.ts';
import { afterBoot, boot } from './support/boot.ts';

test('an open gate has no jobs behind it', async () => {
  const node = await boot();
  await node.world.systemd.stopAlone(gateUnit);
  await node.pass(0);
  expect((await readJobsBehindGate(node.world.systemd)).size).toBe(0);
});

test('a job waits for another one also through a boot target', async () => {
  const graph = await readJobsBehindGate((await boot({ enabled: [afterBoot] })).world.systemd);
  expect(jobWaitsForAnyUnit(graph, afterBoot.name, [corosync])).toBe(true);
  expect(jobWaitsForAnyUnit(graph, corosync, [afterBoot.name])).toBe(false);
});
