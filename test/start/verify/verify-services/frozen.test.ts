/** The machine is frozen for ten minutes during the verification, as a paused virtual machine is. */
import { expect, test } from 'vitest';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { Milliseconds } from '../../../../src/lib/duration.ts';
import { stops, type Boot } from '../../gate/support/boot.ts';
import { bootWith, slowWeb } from '../../support/verifying.ts';

const frozenMs = 600_000;

const wasStopped = (node: Boot): boolean => stops(node).includes('stop pacemaker');

/** Keeps muster asleep for ten minutes from `from`. Returns the end of that time. */
function freeze({ world }: Boot, from: Milliseconds): Milliseconds {
  const { clock } = world.host;
  const sleep = clock.sleep.bind(clock);
  const until = from + frozenMs;
  clock.sleep = async (duration, signal) => {
    await sleep(duration, signal);
    if (clock.now() >= from && clock.now() < until) await sleep(until - clock.now(), signal);
  };
  return until;
}

/** Makes the first crm_mon from `from` on reach its time limit, because the machine freezes while it runs. */
function freezeInCheck(node: Boot, from: Milliseconds): void {
  const { clock, commands } = node.world.host;
  const run = commands.run.bind(commands);
  const until = freeze(node, from + 1000);
  commands.run = async (argv, options) => {
    const result = await run(argv, options);
    if (argv[0] !== 'crm_mon' || clock.now() < from || clock.now() >= until) return result;
    await clock.sleep(10_000, new AbortController().signal);
    return { ...result, exitCode: undefined, stdout: '', timedOut: true };
  };
}

test.each(['{ onFailure: stop }', '{ attempts: 2 }'])('pacemaker keeps its time to join, with %s', async stack => {
  const node = await bootWith(`stack: ${stack}`);
  node.world.cluster.joins = freeze(node, 5000) + 15_000;
  expect([(await node.run('up')).code, wasStopped(node)]).toEqual([0, false]);
});

test.each([
  ['an early', 5000],
  ['the last', 180_200],
])('%s check that the freeze has cut off is repeated', async (_, from) => {
  const node = await bootWith('stack: { onFailure: stop }');
  node.world.cluster.joins = from + 5000;
  freezeInCheck(node, from);
  expect([(await node.run('up')).code, wasStopped(node)]).toEqual([0, false]);
});

test('so is the check after settle', async () => {
  const node = await bootWith('stack: { onFailure: stop, settle: 30s }');
  freezeInCheck(node, 32_000);
  expect([(await node.run('up')).code, wasStopped(node)]).toEqual([0, false]);
});

test('a pacemaker that systemd restarts after the freeze has time to join again', async () => {
  const node = await bootWith(`services: [corosync, pacemaker, ${slowWeb}]`);
  const until = freeze(node, 20_000);
  node.at(until - 1500, () => node.world.systemd.kill(pacemaker, { signal: 9 }));
  expect((await node.run('up')).code).toBe(0);
});

test('a pacemaker that never joins fails after the rest of its time', async () => {
  const node = await bootWith('');
  node.world.cluster.joins = Infinity;
  freeze(node, 100_000);
  expect((await node.run('up')).code).toBe(1);
  expect((node.world.host.clock.now() - frozenMs) / 1000).toBeCloseTo(180, -1);
});

test('readyTimeout ends on a machine that stalls during every check', async () => {
  const node = await bootWith('');
  const { clock } = node.world.host;
  const sleep = clock.sleep.bind(clock);
  clock.sleep = async (duration, signal) => {
    await sleep(duration, signal);
    const stallLeft = 3000 - (clock.now() % 9000);
    if (clock.now() > 5000 && stallLeft > 0) await sleep(stallLeft, signal);
  };
  node.world.cluster.hangs = true;
  node.at(3_600_000, () => node.world.signal('SIGTERM'));
  expect((await node.run('up')).code).toBe(1);
});
