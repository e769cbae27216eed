import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { lateBy, startsOfAll, waitsForData, type Boot, type BootOptions } from '../support/boot.ts';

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
  { command: 'start web', user: 0, result: 'done' },
  { command: 'start multi-user.target agent*', user: 0, result: 'canceled' },
])('the job of a service is $result beside "systemctl $command" of user $user', async ({ command, user, result }) => {
  const node = await lateBy(20_000, agentWaits);
  runSystemctl(node, command, user);
  expect(await runAndReadJobResult(node, agent.name)).toBe(result);
  expect(node.startsOf(agent.name).map(time => time < 20_000)).toEqual([result === 'done']);
});

test('a requested unit starts once, after the services and units that it is ordered after', async () => {
  const last: VirtualUnit = { name: 'last.service', after: [web.name] };
  const node = await lateBy(20_000, {
    file: waitsForData('services: [corosync, pacemaker, { unit: agent, requires: [data] }, last]'),
    gated: [agent.name, last.name],
    enabled: [agent, web, last],
  });
  runSystemctl(node, 'start last');
  expect(await runAndReadJobResult(node, last.name)).toBe('done');
  const order = [pacemaker, agent.name, web.name, last.name];
  expect(node.started().filter(unit => order.includes(unit))).toEqual(order);
});

test('a service keeps waiting if a requested unit only wants it', async () => {
  const node = await lateBy(20_000, {
    ...agentWaits,
    enabled: [agent, { ...web, after: [pacemaker], wants: [agent.name] }],
  });
  runSystemctl(node, 'start web');
  expect(await runAndReadJobResult(node, web.name)).toBe('done');
  expect(startsOfAll(node, [agent.name])).toEqual([[22_000]]);
});

test('a unit after a requested service is parked, and still starts', async () => {
  const node = await lateBy(20_000, agentWaits);
  runSystemctl(node, 'start agent');
  expect(await runAndReadJobResult(node, web.name)).toBe('canceled');
  expect(node.started().filter(unit => unit === agent.name || unit === web.name)).toEqual([agent.name, web.name]);
});

test('a requested unit follows the daemons, although muster would park those', async () => {
  const node = await lateBy(0, dlmIsUnordered({ ...web, after: [pacemaker] }));
  runSystemctl(node, 'start web');
  expect(await runAndReadJobResult(node, web.name)).toBe('done');
  const order = [corosync, pacemaker, web.name];
  expect(node.started().filter(unit => order.includes(unit))).toEqual(order);
});
