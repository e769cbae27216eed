import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { failsAtFirst, lateBy, startsOfAll, waitsForData, type Boot, type BootOptions } from '../support/boot.ts';

const agent: VirtualUnit = { name: 'agent.service', after: [pacemaker], starts: [{ takes: 2000 }] };
const web: VirtualUnit = { name: 'web.service', after: [agent.name] };
const agentWaits = {
  file: waitsForData('services: [corosync, pacemaker, { unit: agent, requires: [data] }]'),
  gated: [agent.name],
  enabled: [agent, web],
} satisfies BootOptions;

const dlm: VirtualUnit = { name: 'dlm.service', after: [corosync], starts: [{ takes: 5000 }] };
const dlmIsUnordered = (unit: VirtualUnit): BootOptions => ({
  file: waitsForData('services: [corosync, dlm, pacemaker]'),
  gated: [dlm.name],
  enabled: [dlm, unit],
});

function runSystemctl({ world }: Boot, command: string, user = 0): void {
  const { files } = world.host;
  files.put('/proc/77/comm', { text: 'systemctl\n' });
  files.put('/proc/77/cmdline', { text: `systemctl ${command} `.replaceAll(' ', '\0') });
  files.put('/proc/77/status', { text: `Uid:\t${user}\t${user}\n` });
}

/** Returns how the job of the boot has ended, which is what a waiting systemctl reports. */
async function runAndReadJobResult(node: Boot, unit: string): Promise<string> {
  const { ended } = await node.ports.systemd.follow(unit);
  expect((await node.run('up')).code).toBe(0);
  await node.pass(10_000);
  return (await ended).result;
}

test.each([
  { command: 'restart agent', user: 0, result: 'done' },
  { command: 'restart agent', user: 1000, result: 'canceled' },
  { command: 'restart --no-block agent', user: 0, result: 'canceled' },
  { command: 'try-restart agent', user: 0, result: 'canceled' },
  { command: 'start web', user: 0, result: 'canceled' },
  { command: 'start multi-user.target agent*', user: 0, result: 'canceled' },
])('the job of a service is $result beside "systemctl $command" of user $user', async ({ command, user, result }) => {
  const node = await lateBy(20_000, agentWaits);
  runSystemctl(node, command, user);
  expect(await runAndReadJobResult(node, agent.name)).toBe(result);
  expect(node.startsOf(agent.name).map(time => time < 20_000)).toEqual([result === 'done']);
});

test('a requested unit keeps its job, and follows the service that waits', async () => {
  const node = await lateBy(20_000, agentWaits);
  runSystemctl(node, 'start web');
  expect(await runAndReadJobResult(node, web.name)).toBe('done');
  expect(startsOfAll(node, [agent.name, web.name])).toEqual([[22_000], [22_000]]);
});

test('a request brings the service that its unit requires', async () => {
  const node = await lateBy(20_000, { ...agentWaits, enabled: [agent, { ...web, requires: [agent.name] }] });
  runSystemctl(node, 'start web');
  expect(await runAndReadJobResult(node, web.name)).toBe('done');
  expect(node.startsOf(web.name)).toEqual(node.startsOf(agent.name));
  expect(node.startsOf(web.name)[0]).toBeLessThan(20_000);
});

test('a requested unit that fails after bootWait starts again after the service', async () => {
  const node = await lateBy(200_000, { ...agentWaits, enabled: [agent, { ...web, type: 'oneshot', ...failsAtFirst }] });
  runSystemctl(node, 'start web');
  expect(await runAndReadJobResult(node, web.name)).toBe('failed');
  expect((await node.ports.systemd.unit(web.name)).activeState).not.toBe('failed');
});

test('a requested service follows a parked unit between it and the service before it', async () => {
  const last: VirtualUnit = { name: 'last.service', after: [web.name] };
  const node = await lateBy(20_000, {
    file: waitsForData('services: [corosync, pacemaker, { unit: agent, requires: [data] }, last]'),
    gated: [agent.name, last.name],
    enabled: [agent, web, last],
  });
  runSystemctl(node, 'start last');
  expect(await runAndReadJobResult(node, last.name)).toBe('done');
  expect(startsOfAll(node, [web.name, last.name])).toEqual([[22_000], [22_000]]);
});

test('a requested unit does not wait for a service that waits for it', async () => {
  const node = await lateBy(0, {
    ...agentWaits,
    file: `version: 1
prerequisites: { web: { unit: web } }
services: [corosync, pacemaker, { unit: agent, requires: [web] }]`,
  });
  runSystemctl(node, 'start web');
  expect(await runAndReadJobResult(node, web.name)).toBe('done');
  expect(node.startsOf(agent.name)[0]).toBeLessThan(20_000);
});

test('a requested unit follows the daemons if muster parks those too', async () => {
  const node = await lateBy(0, dlmIsUnordered({ ...web, after: [pacemaker] }));
  runSystemctl(node, 'start web');
  expect(await runAndReadJobResult(node, web.name)).toBe('done');
  const order = [corosync, dlm.name, pacemaker, web.name];
  expect(node.started().filter(unit => order.includes(unit))).toEqual(order);
});

test('the daemons keep their jobs if a requested unit pulls them in', async () => {
  const node = await lateBy(0, dlmIsUnordered({ ...web, requires: [pacemaker], after: [pacemaker] }));
  runSystemctl(node, 'start web');
  expect(await runAndReadJobResult(node, web.name)).toBe('done');
});
