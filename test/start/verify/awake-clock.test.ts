import { expect, test } from 'vitest';
import type { Milliseconds } from '../../../src/lib/duration.ts';
import { AwakeClock } from '../../../src/start/verify/awake-clock.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';

interface Machine {
  readonly awake: AwakeClock;
  run(time: Milliseconds): Promise<void>;
  /** Lets the time pass without running a timer. */
  freeze(time: Milliseconds): void;
}

function createMachine(): Machine {
  const clock = createVirtualClock();
  let frozenMs = 0;
  const awake = new AwakeClock({ ...clock, now: () => clock.now() + frozenMs }, new AbortController().signal);
  return { awake, run: time => clock.advance(time), freeze: time => void (frozenMs += time) };
}

test('a late timer of a busy machine is no freeze', async () => {
  const machine = createMachine();
  machine.freeze(900);
  await machine.run(10_000);
  expect(machine.awake.now()).toBe(10_900);
});

test('a freeze counts before the next tick, and only once', async () => {
  const machine = createMachine();
  machine.freeze(600_000);
  expect(machine.awake.now()).toBe(2000);
  await machine.run(10_000);
  expect(machine.awake.now()).toBe(11_000);
});

test('only a check that ends at the limit is final', async () => {
  const machine = createMachine();
  const isFinal = machine.awake.beginCheck(5000);
  await machine.run(4999);
  expect(isFinal()).toBe(false);
  await machine.run(1);
  expect(isFinal()).toBe(true);
});

test.each([
  [5000, false],
  [7000, true],
])('a frozen check that has begun at %i ms of 5000 ms is final: %s', async (beganAt, expected) => {
  const machine = createMachine();
  await machine.run(beganAt);
  const isFinal = machine.awake.beginCheck(5000);
  machine.freeze(60_000);
  expect(isFinal()).toBe(expected);
});
