import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { runUntilEnd } from '../../support/verifying.ts';
import { lateBy, waitsForData, type Boot } from '../support/boot.ts';

const agent: VirtualUnit = { name: 'agent.service', after: [pacemaker], unitFileState: 'enabled' };
const listsAgent = waitsForData('services: [corosync, pacemaker, agent]');

/** The jobs are parked at 90 s, the file changes at 200 s, and the data come at 300 s. */
async function changeFile(from: string, to: string, unit: VirtualUnit, gated = [unit.name]): Promise<Boot> {
  const node = await lateBy(300_000, { file: from, enabled: [unit], gated });
  node.at(200_000, () => node.world.host.files.put('/etc/muster/muster.yaml', { text: to }));
  return node;
}

test.each<[string, Partial<VirtualUnit>, number]>([
  ['is enabled', {}, 1],
  ['requires pacemaker', { requires: [pacemaker] }, 1],
  ['is disabled', { unitFileState: 'disabled' }, 0],
])('a service that leaves the file and %s', async (_, facts, starts) => {
  const node = await changeFile(listsAgent, waitsForData(), { ...agent, ...facts });
  expect(await runUntilEnd(node)).toBe(0);
  expect(node.startsOf(agent.name)).toHaveLength(starts);
  expect(node.startsOf(corosync)[0]).toBeGreaterThanOrEqual(300_000);
});

test('a service that becomes a prerequisite starts without the cluster', async () => {
  const tunnel: VirtualUnit = { name: 'tunnel.service', unitFileState: 'enabled' };
  const from = waitsForData('services: [tunnel, corosync, pacemaker]');
  const node = await changeFile(from, 'version: 1\nprerequisites: [tunnel.service]', tunnel);
  expect([await runUntilEnd(node), node.startsOf(tunnel.name).length]).toEqual([0, 1]);
});

test('a parked unit that enters the file is listed as a service', async () => {
  const node = await changeFile(waitsForData(), listsAgent, agent, []);
  expect((await node.run('up')).code).toBe(124);
  const run = await node.begin('up');
  await node.pass(10_000);
  expect(await node.parked()).toContain(`${agent.name} own`);
  expect([(await run.end()).code, node.startsOf(agent.name).length]).toEqual([0, 1]);
});
