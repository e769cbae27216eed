/**
 * muster.service waits for the lock of a typed run. That run may freeze, as when its terminal takes no more output, so it
 * counts heartbeats in the text of the lock. It does so only on request, so that a run wakes for nothing but events.
 */
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { musterRunFolder } from '../../system/muster-units.ts';
import type { CommandContext } from './command-context.ts';
import type { HostSystemAccess } from './process.ts';

/** The fallback gives muster.service the same time. */
const silenceLimitMs: Milliseconds = 120_000;

/** Returns the function that ends this. */
export function answerHeartbeatRequests(write: (count: number) => void, system: HostSystemAccess): () => void {
  let count = 0;
  const answer = async (): Promise<void> => {
    // A run whose file calls hang cannot work either.
    await system.host.files.type(musterRunFolder).catch(logError);
    count += 1;
    write(count);
  };
  return system.onHeartbeatRequest(() => void answer());
}

interface LockHolder {
  readonly holder: string;
  readonly pid?: number;
  readonly heartbeats?: number | undefined;
}

/** Kills the holder of the lock once its heartbeats have stopped. A version without heartbeats is left alone. */
export class TypedRunWatch {
  readonly #context: Pick<CommandContext, 'system' | 'notice'>;
  readonly #intervalMs: Milliseconds;
  #last: LockHolder | undefined;
  /** This adds up intervals, because time in which the whole machine stands still must not count. */
  #silentFor: Milliseconds = 0;

  constructor(context: Pick<CommandContext, 'system' | 'notice'>, intervalMs: Milliseconds) {
    this.#context = context;
    this.#intervalMs = intervalMs;
  }

  get hasSurvivedKill(): boolean {
    return this.#silentFor > silenceLimitMs;
  }

  /** Call this once in each interval. */
  check(run: LockHolder | undefined): void {
    if (run?.pid === undefined) return;
    const { pid, heartbeats } = run;
    if (heartbeats !== undefined) this.#context.system.requestHeartbeat(pid);
    const isSilent = heartbeats !== undefined && pid === this.#last?.pid && heartbeats === this.#last.heartbeats;
    const wasKilled = this.#silentFor >= silenceLimitMs;
    this.#last = run;
    this.#silentFor = isSilent ? this.#silentFor + this.#intervalMs : 0;
    if (wasKilled || this.#silentFor < silenceLimitMs) return;

    this.#context.notice('hung-run-killed', run);
    this.#context.system.kill(pid);
  }
}
