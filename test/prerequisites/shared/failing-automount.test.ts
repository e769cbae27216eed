import { expect, it } from 'vitest';
import { createCondition } from '../../../src/prerequisites/spec.ts';
import type { UnitDetails } from '../../../src/system/systemd/systemd.ts';
import { specOf } from '../support/explain.ts';
import { createWorld, leftovers, nothing, record, type World } from '../support/world.ts';

const command = ['ls', '/srv/auto/data'] as const;
const spec = specOf('command', { command, tryTimeout: 5000, exit: [0], contains: undefined });
const everySecond = { initial: 1000, factor: 1, every: 1000, jitter: false };

const failedNow = ({ clock }: World): Partial<UnitDetails> => ({
  activeState: 'failed',
  triggeredBy: ['srv-auto.automount'],
  inactiveEnterAt: clock.now(),
});

/** Returns how often the command runs in 25 s, if each run leaves the mount in the given state. */
async function countRuns(world: World, describeMount: () => Partial<UnitDetails>, exitCode = 2): Promise<number> {
  world.commands.answer(command, () => {
    world.systemd.setSilently('srv-auto.mount', describeMount());
    return { exitCode };
  });
  const recorder = await record(createCondition(spec, everySecond, world), world);
  await world.clock.advance(25_000);
  recorder.abort.abort();
  await world.clock.advance(0);
  expect(leftovers(world)).toEqual(nothing);
  return world.commands.calls.length;
}

it.each([2, 0])('a command that exits with %i and makes an automount fail runs every 10 s', async exitCode => {
  const world = createWorld();
  expect(await countRuns(world, () => failedNow(world), exitCode)).toBe(3);
});

it('an automount that failed before the command ran does not slow it', async () => {
  const world = createWorld();
  const earlier = failedNow(world);
  await world.clock.advance(1);
  expect(await countRuns(world, () => earlier)).toBe(26);
});

it('a failing mount without an automount does not slow the command', async () => {
  const world = createWorld();
  expect(await countRuns(world, () => ({ ...failedNow(world), triggeredBy: [] }))).toBe(26);
});

it.each([
  ['refuses the question', () => Promise.reject(new Error('Access denied'))],
  ['never answers', () => new Promise<never>(() => undefined)],
])('the command keeps running if systemd %s', async (_how, failedUnits) => {
  const world = createWorld();
  world.systemd.failedUnits = failedUnits;
  expect(await countRuns(world, () => failedNow(world))).toBe(26);
});
