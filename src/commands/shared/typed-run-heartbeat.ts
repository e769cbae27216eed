/**
 * muster.service waits for the lock of a typed run. That run may freeze, as when its terminal takes no more output, so it
 * counts heartbeats in the text of the lock. It does so only on request, so that a run wakes for nothing but events.
 */
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { musterRunFolder } from '../../system/muster-units.ts';
import type { FileSystemPort } from '../../system/ports.ts';
import { parseProcessStat } from '../../system/process-stat.ts';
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

/** A number alone may name another process here, as that of a run in a pid namespace does. The start time tells them apart. */
export async function readProcessStart(pid: number | 'self', files: FileSystemPort): Promise<Milliseconds | undefined> {
  const stat = await files.read(`/proc/${pid}/stat`).catch(logError);
  return stat === undefined ? undefined : parseProcessStat(stat).startedAt;
}

interface LockHolder {
  readonly holder: string;
  readonly pid?: number;
  readonly processStart?: Milliseconds | undefined;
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

  /** True if the run has survived the kill, or no signal can reach it. */
  get hasGivenUp(): boolean {
    return this.#silentFor > silenceLimitMs;
  }

  /** Call this once in each interval. */
  async check(run: LockHolder | undefined): Promise<void> {
    if (run?.pid === undefined) return;
    const { system } = this.#context;
    const { pid, heartbeats, processStart } = run;
    const isReachable = processStart === undefined || processStart === (await readProcessStart(pid, system.host.files));
    if (heartbeats !== undefined && isReachable) system.requestHeartbeat(pid);
    const isSilent = heartbeats !== undefined && pid === this.#last?.pid && heartbeats === this.#last.heartbeats;
    const wasKilled = this.#silentFor >= silenceLimitMs;
    this.#last = run;
    this.#silentFor = isSilent ? this.#silentFor + this.#intervalMs : 0;
    if (!isReachable || wasKilled || this.#silentFor < silenceLimitMs) return;

    this.#context.notice('hung-run-killed', run);
    system.kill(pid);
  }
}
