import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { enablementSymlinkPath } from '../../../../src/start/gate/cluster-enabled.ts';
import { runUntilEnd } from '../../support/verifying.ts';
import { lateBy, waitsForData, type Boot } from '../support/boot.ts';

const agent: VirtualUnit = { name: 'agent.service', after: [pacemaker], unitFileState: 'enabled' };
const tunnel: VirtualUnit = { name: 'tunnel.service', unitFileState: 'enabled' };
const listsAgent = waitsForData('services: [corosync, pacemaker, agent]');

/** The jobs are parked at 90 s, the file changes at 200 s, and the data come at 300 s. */
async function changeFile(from: string, to: string, unit: VirtualUnit, gated = [unit.name]): Promise<Boot> {
  const node = await lateBy(300_000, { file: from, enabled: [unit], gated });
  writeFileLater(node, to);
  return node;
}

function writeFileLater(node: Boot, text: string): void {
  node.at(200_000, () => node.world.host.files.put('/etc/muster/muster.yaml', { text }));
}

test.each<[string, Partial<VirtualUnit>, number]>([
  ['is enabled', {}, 1],
  ['requires pacemaker', { requires: [pacemaker] }, 1],
  ['is generated', { unitFileState: 'generated' }, 1],
  ['is static', { unitFileState: 'static' }, 1],
])('a service that leaves the file and %s', async (_, facts, starts) => {
  const node = await changeFile(listsAgent, waitsForData(), { ...agent, ...facts });
  expect(await runUntilEnd(node)).toBe(0);
  expect(node.startsOf(agent.name)).toHaveLength(starts);
  expect(node.startsOf(corosync)[0]).toBeGreaterThanOrEqual(300_000);
});

test.each(['disabled', 'static'] as const)('a %s service that nothing pulls in stays down', async unitFileState => {
  const node = await lateBy(300_000, { file: listsAgent, units: [{ ...agent, unitFileState }], gated: [agent.name] });
  writeFileLater(node, waitsForData());
  expect([await runUntilEnd(node), node.startsOf(agent.name)]).toEqual([0, []]);
});

test.each(['agent', 'corosync, pcsd'])('the enabled daemons still start after a change to [%s]', async services => {
  const node = await changeFile(waitsForData(), waitsForData(`services: [${services}]`), agent, []);
  node.world.host.files.put(enablementSymlinkPath(corosync));
  await runUntilEnd(node);
  await node.pass(10_000);
  expect(node.startsOf(corosync)[0]).toBeGreaterThanOrEqual(300_000);
  expect(node.startsOf(pacemaker)).toHaveLength(1);
});

test('a stop of a daemon that has left the file counts', async () => {
  const node = await changeFile(waitsForData(), waitsForData('services: [corosync, pcsd]'), agent, []);
  node.world.host.files.put(enablementSymlinkPath(corosync));
  node.systemctl(250_000, 'stop', pacemaker);
  await runUntilEnd(node);
  await node.pass(10_000);
  expect(node.startsOf(pacemaker)).toEqual([]);
});

test.each<[string, Partial<VirtualUnit>]>([
  ['is enabled', {}],
  ['is generated', { unitFileState: 'generated' }],
  ['wants corosync', { wants: [corosync], before: [corosync] }],
])('a service that %s starts without the cluster once it is a prerequisite', async (_, facts) => {
  const from = waitsForData('services: [tunnel, corosync, pacemaker]');
  const to = 'version: 1\nprerequisites: [{ path: /srv/data }, tunnel.service]';
  const node = await changeFile(from, to, { ...tunnel, ...facts });
  expect([await runUntilEnd(node), node.startsOf(tunnel.name).length]).toEqual([0, 1]);
  expect(node.startsOf(corosync)[0]).toBeGreaterThanOrEqual(300_000);
});

test('so does a unit that has waited for a service after pacemaker', async () => {
  const proxy: VirtualUnit = { ...tunnel, name: 'proxy.service', after: [tunnel.name], wants: [tunnel.name] };
  const file = waitsForData('services: [corosync, pacemaker, tunnel]');
  const node = await lateBy(300_000, { file, enabled: [tunnel, proxy], gated: [tunnel.name] });
  writeFileLater(node, 'version: 1\nprerequisites: [tunnel.service, proxy.service]');
  expect([await runUntilEnd(node), node.startsOf(proxy.name).length]).toEqual([0, 1]);
});

test('a parked unit that enters the file is listed as a service', async () => {
  const node = await changeFile(waitsForData(), listsAgent, agent, []);
  expect((await node.run('up')).code).toBe(124);
  const run = await node.begin('up');
  await node.pass(10_000);
  expect(await node.parked()).toContain(`${agent.name} own`);
  expect([(await run.end()).code, node.startsOf(agent.name).length]).toEqual([0, 1]);
});
