/** Helpers that limit a wait by a time or a signal, and that keep runs of a task from overlapping. */
import { logError } from './debug-log.ts';
import type { Milliseconds } from './duration.ts';

export const timedOut: unique symbol = Symbol('timed out');

interface Sleeper {
  sleep(duration: Milliseconds, signal: AbortSignal): Promise<void>;
}

/** One reason serves all timers, because each new error would cost a stack trace. */
const settled = new Error('settled');

/**
 * Resolves like `promise`, or with `timedOut` if `timeoutMs` passes first. Rejects if `signal` aborts first. Leaves no
 * timer and no listener behind.
 */
export async function withTimeout<T>(
  promise: Promise<T>,
  timeoutMs: Milliseconds,
  clock: Sleeper,
  signal: AbortSignal,
): Promise<T | typeof timedOut> {
  // After a timeout or abort nobody awaits `promise`, so a later rejection would be unhandled and end the process.
  promise.catch(logError);
  signal.throwIfAborted();

  const timer = new AbortController();
  const aborted = Promise.withResolvers<never>();
  const onAbort = () => aborted.reject(signal.reason as Error);
  signal.addEventListener('abort', onAbort, { once: true });

  const never = () => new Promise<never>(() => undefined);
  const timeout = Number.isFinite(timeoutMs)
    ? clock.sleep(timeoutMs, timer.signal).then<typeof timedOut>(() => timedOut, never)
    : never();

  try {
    return await Promise.race([promise, aborted.promise, timeout]);
  } finally {
    signal.removeEventListener('abort', onAbort);
    timer.abort(settled);
  }
}

/** Like `withTimeout`, but `timeoutMs` counts from the latest progress, so that slow work is not taken for a hang. */
export async function withStallTimeout<T>(
  promise: Promise<T>,
  { limit: timeoutMs, progressAt }: { readonly limit: Milliseconds; readonly progressAt: () => Milliseconds },
  clock: Sleeper & { now(): Milliseconds },
  signal: AbortSignal,
): Promise<T | typeof timedOut> {
  for (let remaining = timeoutMs; remaining > 0; remaining = Math.floor(progressAt() + timeoutMs - clock.now())) {
    const result = await withTimeout(promise, remaining, clock, signal);
    if (result !== timedOut) return result;
  }
  return timedOut;
}

export interface CoalescedTask {
  (): void;
  /** Resolves once the wrapped function has served the triggers so far. Later ones may never stop, so they do not count. */
  served(): Promise<void>;
}

/**
 * Returns a trigger that calls `work`, but never twice at once. Triggers during a call cause one more call afterwards,
 * because the running call may have read outdated data.
 */
export function coalesceCalls(work: () => Promise<void>): CoalescedTask {
  const state = { running: false, wanted: false };
  let current = Promise.resolve();
  let latestCall = Promise.withResolvers<undefined>();

  const run = async (): Promise<void> => {
    state.running = true;
    try {
      while (state.wanted) {
        state.wanted = false;
        const { resolve } = latestCall;
        await work();
        resolve(undefined);
      }
    } finally {
      state.running = false;
    }
  };

  const trigger = () => {
    if (!state.wanted) latestCall = Promise.withResolvers();
    state.wanted = true;
    if (!state.running) current = run();
  };
  return Object.assign(trigger, { served: () => Promise.race([current, latestCall.promise]) });
}

/**
 * Triggers one more call of a function wrapped by `coalesceCalls`, and waits until it has ended. Does nothing if `work` is
 * undefined.
 */
export async function rerunAndWait(work: CoalescedTask | undefined): Promise<void> {
  work?.();
  await work?.served();
}

/**
 * Settles like `promise`, or rejects with the reason of the signal at once on abort. The result of the promise is then
 * ignored.
 */
export function untilAborted<Value>(promise: Promise<Value>, signal: AbortSignal): Promise<Value> {
  return new Promise((resolve, reject) => {
    const onAbort = (): void => reject(signal.reason as Error);
    promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort));
    if (signal.aborted) onAbort();
    else signal.addEventListener('abort', onAbort, { once: true });
  });
}

/** Waits for all promises. One that rejects goes to the debug log, and gives undefined. */
export function settleAllLoggingErrors<Value>(promises: readonly Promise<Value>[]): Promise<(Value | undefined)[]> {
  return Promise.all(promises.map(promise => promise.catch(logError)));
}

/** Returns a handler for `catch` that swallows any error once `signal` has aborted, and rethrows it otherwise. */
export function ignoreAbort(signal: AbortSignal): (error: unknown) => undefined {
  return error => {
    if (!signal.aborted) throw error;
    if (error !== signal.reason) logError(error);
    return undefined;
  };
}

/** Returns a signal for a `using` declaration. It aborts at the end of the block, or earlier with one of `signals`. */
export function createAbortScope(...signals: AbortSignal[]): Disposable & { readonly signal: AbortSignal } {
  const own = new AbortController();
  const signal = signals.length === 0 ? own.signal : AbortSignal.any([...signals, own.signal]);
  return { signal, [Symbol.dispose]: () => own.abort() };
}
