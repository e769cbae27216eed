import { expect, test, vi } from 'vitest';
import { cibPath } from '../../../../src/cluster/pacemaker/cib.ts';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { Milliseconds } from '../../../../src/lib/duration.ts';
import { cib, primitive } from '../../../advice/support/cib.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import {
  afterBoot,
  lateBy,
  multiUser,
  startsOfAll,
  waitsForData,
  type Boot,
  type BootOptions,
} from '../support/boot.ts';

const agent: VirtualUnit = { name: 'agent.service', after: [pacemaker], starts: [{ takes: 2000 }] };
const file = waitsForData('services: [corosync, pacemaker, { unit: agent, requires: [data] }]');

function agentWaitsUntil(time: Milliseconds, { enabled = [], ...options }: BootOptions = {}): Promise<Boot> {
  return lateBy(time, { file, gated: [agent.name], enabled: [agent, afterBoot, ...enabled], ...options });
}

async function runAndListStarts(node: Boot, units: readonly string[]): Promise<string[]> {
  expect((await node.run('up')).code).toBe(0);
  await node.pass(10_000);
  return node.started().filter(unit => units.includes(unit));
}

test.each([20_000, 60_000])('a unit after multi-user.target follows a service that waits for %i ms', async time => {
  const order = [multiUser, agent.name, afterBoot.name];
  expect(await runAndListStarts(await agentWaitsUntil(time), order)).toEqual(order);
});

test('that unit waits no longer than bootWait', async () => {
  const node = await agentWaitsUntil(200_000);
  await node.run('up');
  expect(node.startsOf(afterBoot.name)).toEqual([expect.closeTo(90_000, -3)]);
});

test('that unit also follows a unit that waits with the service', async () => {
  const behind: VirtualUnit = { name: 'behind.service', after: [agent.name], starts: [{ takes: 5000 }] };
  const order = [agent.name, behind.name, afterBoot.name];
  expect(await runAndListStarts(await agentWaitsUntil(20_000, { enabled: [behind] }), order)).toEqual(order);
});

test('a parked unit after multi-user.target follows the other parked units', async () => {
  const slow: VirtualUnit = { name: 'slow.service', after: [agent.name], starts: [{ takes: 5000 }] };
  const last: VirtualUnit = { name: 'last.service', after: [multiUser, agent.name] };
  const node = await agentWaitsUntil(20_000, { enabled: [slow, last] });
  await runAndListStarts(node, []);
  expect(startsOfAll(node, [slow.name, last.name])).toEqual([[27_000], [27_000]]);
});

test('a parked unit that somebody has stopped does not prolong that wait', async () => {
  const behind: VirtualUnit = { name: 'behind.service', after: [agent.name] };
  const node = await agentWaitsUntil(20_000, { enabled: [behind] });
  node.systemctl(10_000, 'stop', behind.name);
  await runAndListStarts(node, []);
  expect(startsOfAll(node, [behind.name, afterBoot.name])).toEqual([[], [22_000]]);
});

test('a unit that the service waits for does not wait', async () => {
  const node = await agentWaitsUntil(0, {
    file: `version: 1
prerequisites: { late: { unit: after-boot } }
services: [corosync, pacemaker, { unit: agent, requires: [late] }]`,
  });
  await node.run('up');
  expect(node.startsOf(agent.name)[0]).toBeLessThan(20_000);
});

test('a unit that a resource is ordered after does not wait', async () => {
  const node = await agentWaitsUntil(60_000, { units: [{ name: 'web.service', after: [afterBoot.name] }] });
  node.world.host.files.put(cibPath, { text: cib(primitive('web', 'systemd:web')) });
  const order = [afterBoot.name, agent.name];
  expect(await runAndListStarts(node, order)).toEqual(order);
});

test('the cluster starts if systemd refuses the unit that keeps the order', async () => {
  const node = await agentWaitsUntil(20_000);
  vi.spyOn(node.world.systemd, 'holdJobs').mockResolvedValue({ error: 'AccessDenied', message: 'no' });
  const order = [pacemaker, afterBoot.name, agent.name];
  expect(await runAndListStarts(node, order)).toEqual(order);
});

const remoteFs = 'remote-fs.target';
const webAfter = (earlier: string): VirtualUnit[] => [
  { name: remoteFs, after: [earlier] },
  { name: 'web.service', after: [remoteFs] },
];

test('a unit that delays multi-user.target does not wait while a service may wait long', async () => {
  const order = ['web.service', multiUser, agent.name, afterBoot.name];
  const node = await agentWaitsUntil(60_000, { enabled: webAfter(agent.name) });
  expect(await runAndListStarts(node, order)).toEqual(order);
});

test.each(['agent', '{ unit: agent, requires: [data] }'])(
  'such a unit follows only the service between the daemons, and not %s',
  async service => {
    const dlm: VirtualUnit = { name: 'dlm.service', after: [corosync], starts: [{ takes: 5000 }] };
    const node = await lateBy(0, {
      file: waitsForData(`services: [corosync, dlm, pacemaker, ${service}]`),
      gated: [dlm.name, agent.name],
      enabled: [dlm, agent, ...webAfter(dlm.name)],
    });
    const order = [dlm.name, 'web.service', agent.name];
    expect(await runAndListStarts(node, order)).toEqual(order);
  },
);
