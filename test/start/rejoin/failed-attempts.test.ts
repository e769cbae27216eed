/** A failed attempt of corosync leaves the marker of a crash, and another run begins before the next attempt. */
import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { rejoinGuardFolder } from '../../../src/start/rejoin/crash-records.ts';
import { sysinitTarget } from '../../../src/system/systemd/earlier-boots.ts';
import type { StartScript } from '../../harnesses/simulation/unit.ts';
import { boot, sync, type Boot, type BootOptions } from '../gate/support/boot.ts';

const file = `version: 1
rejoin: { afterUncleanShutdown: hold }
services: [{ unit: corosync, backoff: { initial: 1min, max: 1min } }, pacemaker]
`;
const fails: StartScript = { takes: 100, ends: { exitStatus: 8 } };
const works: StartScript = { takes: 100 };
const marker = `${rejoinGuardFolder}/running`;

/** Each start of corosync writes the marker, as muster-guard.service does. */
async function bootWithGuard(starts: StartScript[], options: BootOptions = {}): Promise<Boot> {
  const node = await boot({ file, ...options, daemons: { corosync: { starts, after: [sysinitTarget] } } });
  const mark = (): void => node.stores.put(marker, `run-${node.ports.clock.now()}\n`);
  const { signal } = new AbortController();
  node.world.systemd.watch(corosync, ({ activeState }) => activeState === 'activating' && mark(), signal);
  await node.pass(1000);
  return node;
}

async function interruptRun(node: Boot): Promise<void> {
  node.at(node.ports.clock.now() + 20_000, () => node.world.signal('SIGTERM'));
  expect((await node.run('up')).code).toBe(143);
}

async function typeUp(node: Boot): Promise<number> {
  node.trigger = 'manual';
  return (await node.run('up')).code;
}

async function systemctl(node: Boot, verb: 'start' | 'stop', ...units: string[]): Promise<void> {
  node.systemctl(node.ports.clock.now() + 1000, verb, ...units);
  await node.pass(5000);
}

test.each([
  ['boot', 'manual'],
  ['boot', 'boot'],
  ['manual', 'manual'],
] as const)('after a %s run, a new %s run starts the cluster', async (first, second) => {
  const node = await bootWithGuard([fails, works]);
  node.trigger = first;
  await interruptRun(node);
  node.trigger = second;
  expect([(await node.run('up')).code, node.world.isActive('pacemaker')]).toEqual([0, true]);
});

test('so does a run after the last attempt', async () => {
  const node = await bootWithGuard([fails, fails, fails, works]);
  expect([(await node.run('up')).code, await typeUp(node)]).toEqual([1, 0]);
});

test('an earlier run of the cluster that was stopped in order changes nothing', async () => {
  const node = await bootWithGuard([works, fails, works]);
  await node.run('up');
  await systemctl(node, 'stop', pacemaker, corosync);
  await node.stores.files.remove(marker);
  node.trigger = 'manual';
  await interruptRun(node);
  expect(await typeUp(node)).toBe(0);
});

test('a corosync that has come up and crashed holds the node, even after a further failed start', async () => {
  const node = await bootWithGuard([fails, { ...works, dies: { after: 1000, exitStatus: 1 } }, fails, works]);
  await interruptRun(node);
  await systemctl(node, 'start', corosync);
  await systemctl(node, 'start', corosync);
  expect(await typeUp(node)).toBe(3);
});

test('a failed start by hand does not release a held node', async () => {
  const node = await bootWithGuard([fails, works]);
  node.stores.put(marker, 'crashed\n');
  expect((await node.run('up')).code).toBe(3);
  await systemctl(node, 'start', corosync);
  expect(await typeUp(node)).toBe(3);
});

test('a start from before a soft-reboot does not count', async () => {
  const node = await bootWithGuard([fails, works]);
  await interruptRun(node);
  await systemctl(node, 'stop', sysinitTarget);
  await systemctl(node, 'start', sysinitTarget);
  expect(await typeUp(node)).toBe(3);
});

test.each(['boot', 'manual'] as const)(
  "muster's stop of a lone corosync does not hold the next %s run",
  async trigger => {
    const slow = { file: file.replace('pacemaker', 'sync, pacemaker'), enabled: [sync], gated: [sync.name] };
    const node = await bootWithGuard([fails, works], slow);
    expect([(await node.run('up')).code, node.world.isActive('corosync')]).toEqual([124, false]);
    node.trigger = trigger;
    expect([(await node.run('up')).code, node.world.isActive('pacemaker')]).toEqual([0, true]);
  },
);

test('the marker still holds the node if pacemaker has run too', async () => {
  const node = await bootWithGuard([fails, works]);
  await interruptRun(node);
  await systemctl(node, 'start', pacemaker);
  await systemctl(node, 'stop', pacemaker, corosync);
  expect(await typeUp(node)).toBe(3);
});

test('so it does if corosync is the whole cluster', async () => {
  const node = await bootWithGuard([fails, works], { file: file.replace(', pacemaker', '') });
  await systemctl(node, 'stop', pacemaker, corosync);
  node.trigger = 'manual';
  await interruptRun(node);
  await systemctl(node, 'start', corosync);
  await systemctl(node, 'stop', corosync);
  expect([await typeUp(node), node.startsOf(pacemaker)]).toEqual([3, []]);
});
