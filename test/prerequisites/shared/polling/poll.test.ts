import { describe, expect, it } from 'vitest';
import type { Observation } from '../../../../src/prerequisites/condition.ts';
import {
  computePollDelay,
  createPollingCondition,
  type PolledCheck,
} from '../../../../src/prerequisites/shared/polling.ts';
import { createWorld, leftovers, nothing, polling, record, type World } from '../../support/world.ts';

const met: Observation = { status: 'met', reason: 'there' };
const unmet: Observation = { status: 'unmet', reason: 'not there' };

interface Checks {
  readonly times: number[];
  overlapping: number;
  running: number;
}

function counting(world: World, answer: (count: number) => Observation, takes = 0) {
  const checks: Checks = { times: [], overlapping: 0, running: 0 };
  const checkOnce = async (signal: AbortSignal): Promise<Observation> => {
    checks.times.push(world.clock.now());
    checks.running += 1;
    checks.overlapping = Math.max(checks.overlapping, checks.running);
    try {
      if (takes > 0) await world.clock.sleep(takes, signal);
      return answer(checks.times.length);
    } finally {
      checks.running -= 1;
    }
  };
  const poll: PolledCheck = { check: checkOnce, tryTimeout: 5000 };
  return { checks, poll };
}

describe('polling', () => {
  it('checks at once, then with backoff up to `every`', async () => {
    const world = createWorld();
    const { checks, poll } = counting(world, () => unmet);
    const { abort } = await record(createPollingCondition(poll, polling, world), world);
    await world.clock.advance(36_000);
    abort.abort();
    expect(checks.times).toEqual([0, 1000, 3000, 7000, 15_000, 25_000, 35_000]);
  });

  it('goes on at `every` while met, and quickly again when it is lost', async () => {
    const world = createWorld();
    const { checks, poll } = counting(world, count => (count === 2 || count === 3 ? met : unmet));
    const { abort } = await record(createPollingCondition(poll, polling, world), world);
    await world.clock.advance(25_000);
    abort.abort();
    expect(checks.times).toEqual([0, 1000, 11_000, 21_000, 22_000, 24_000]);
  });

  it('never begins a check before the last one has ended', async () => {
    const world = createWorld();
    const { checks, poll } = counting(world, () => unmet, 4000);
    const { abort } = await record(createPollingCondition(poll, polling, world), world);
    await world.clock.advance(20_000);
    abort.abort();
    expect([checks.overlapping, checks.times]).toEqual([1, [0, 5000, 11_000, 19_000]]);
  });

  it('abandons a check that hangs, and checks again', async () => {
    const world = createWorld();
    const { checks, poll } = counting(world, () => met, Infinity);
    const recorder = await record(createPollingCondition(poll, polling, world), world);
    await world.clock.advance(7000);
    expect(recorder.reported).toEqual([{ status: 'unknown', reason: 'no answer within 5s' }]);
    expect([checks.times, checks.running]).toEqual([[0, 7000], 1]);
    recorder.abort.abort();
    await world.clock.advance(0);
    expect(leftovers(world)).toEqual(nothing);
  });

  it('checks at once after an event, or as soon as the running check has ended', async () => {
    const world = createWorld();
    const { checks, poll } = counting(world, () => unmet, 500);
    let sendEvent = (): void => undefined;
    const { abort } = await record(
      createPollingCondition({ ...poll, subscribe: again => void (sendEvent = again) }, polling, world),
      world,
    );
    await world.clock.advance(100);
    sendEvent();
    await world.clock.advance(500);
    await world.clock.advance(10_000);
    const before = checks.times.length;
    sendEvent();
    await world.clock.advance(0);
    abort.abort();
    expect(checks.times.slice(0, 3)).toEqual([0, 500, 2000]);
    expect(checks.times.slice(before)).toEqual([10_600]);
  });

  it('has caught up once a check that began after the last event has reported', async () => {
    const world = createWorld();
    const { poll } = counting(world, look => (look < 3 ? met : unmet), 500);
    let sendEvent = (): void => undefined;
    const condition = createPollingCondition({ ...poll, subscribe: again => void (sendEvent = again) }, polling, world);
    const { abort, reported } = await record(condition, world);
    const caughtUp = async () => {
      await world.clock.run(condition.catchUp?.() ?? Promise.reject(new Error('catchUp is missing')));
      return [world.clock.now(), reported.at(-1)?.status];
    };
    await world.clock.advance(1000);
    expect(await caughtUp()).toEqual([1000, 'met']);
    sendEvent();
    await world.clock.advance(100);
    sendEvent();
    // Once more, while that is being looked at.
    world.clock.schedule(600, sendEvent);
    expect(await caughtUp()).toEqual([2500, 'unmet']);
    abort.abort();
  });

  it('waits for only one slow check while events keep coming', async () => {
    const world = createWorld();
    const { poll } = counting(world, () => met, 30_000);
    const condition = createPollingCondition(
      { ...poll, tryTimeout: 90_000, subscribe: () => undefined },
      polling,
      world,
    );
    const { abort } = await record(condition, world);
    for (const time of [30_100, 40_000, 70_000]) world.clock.schedule(time, () => void condition.recheck?.());
    await world.clock.advance(31_000);
    await world.clock.run(condition.catchUp?.() ?? Promise.reject(new Error('catchUp is missing')));
    abort.abort();
    expect(world.clock.now()).toBe(60_100);
  });

  it.each([
    [0, 1, 1000],
    [2, 1, 3000],
    [9, 1, 7500],
    [0, 0, 1000],
  ])('shortens the delay after try %i by jitter %f of at most a quarter', (tries, random, delay) =>
    expect(computePollDelay(tries, { ...polling, jitter: random > 0 }, () => random)).toBe(
      random > 0 && tries === 0 ? 750 : delay,
    ),
  );
});
