/** The clock of rehearsals, with the controls that tests need. */
import * as plain from '../../../src/commands/rehearse/virtual/clock.ts';
import type { Milliseconds } from '../../../src/lib/duration.ts';

export interface VirtualClock extends plain.VirtualClock {
  /** Goes on by `duration`, firing all that falls due on the way; ends when nothing is left to do at that instant. */
  advance(duration: Milliseconds): Promise<void>;
  /** Goes on till `promise` settles, and settles the same way. Throws when no timer is left that could settle it. */
  run<Value>(promise: Promise<Value>, limits?: RunLimits): Promise<Value>;
  /** Goes on till no timer is left. */
  runUntilIdle(limits?: RunLimits): Promise<void>;
  /** How many timers are set. Zero at the end of everything that cleans up after itself. */
  pending(): number;
}

export interface RunLimits {
  /** Virtual time that may pass before it is taken for an endless loop. Default 15 days. */
  readonly atMost?: Milliseconds;
  /** What is being waited for, for the message of a deadlock. */
  readonly describe?: () => string;
}

export function createVirtualClock(startedAt = new Date('2025-01-01T00:00:00Z')): VirtualClock {
  return withControls(plain.createVirtualClock(startedAt));
}

export function withControls(clock: plain.VirtualClock): VirtualClock {
  let running = false;
  /** The timer that takes the clock to the end of an advance. */
  const arrive = () => undefined;

  /** Two drivers at once would each see the other's instant as drained. */
  async function drive<Value>(body: () => Promise<Value>): Promise<Value> {
    if (running) throw new Error('virtual clock: it is already being driven; await the first advance or run');
    running = true;
    try {
      return await body();
    } finally {
      running = false;
    }
  }

  async function reach(isOver: () => boolean, { atMost, describe }: RunLimits = {}): Promise<void> {
    if (await drive(() => clock.advanceUntil(isOver, atMost))) return;
    throw new Error(
      `virtual clock: ${plain.describeClockDeadlock(clock.now(), clock.timers)}${describe ? `: ${describe()}` : ''}`,
    );
  }

  return {
    ...clock,
    advance: duration =>
      drive(async () => {
        clock.schedule(duration, arrive);
        await clock.advanceUntil(() => false, duration);
      }),
    async run(promise, limits) {
      let settled = false;
      void Promise.allSettled([promise]).then(() => (settled = true));
      await reach(() => settled, limits);
      return promise;
    },
    runUntilIdle: limits => reach(() => clock.timers.length === 0, limits),
    pending: () => clock.timers.filter(({ fire }) => fire !== arrive).length,
  };
}
