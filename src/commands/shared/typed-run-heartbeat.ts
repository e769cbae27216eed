/**
 * muster.service waits for the lock of a typed run. That run may freeze, as when its terminal takes no more output, so it
 * sends heartbeats of its own.
 */
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { runHeartbeatLoop } from '../../start/gate/heartbeat.ts';
import { musterRunFolder } from '../../system/muster-units.ts';
import type { Ports } from '../../system/ports.ts';
import type { CommandContext } from './command-context.ts';

const path = `${musterRunFolder}/typed-life`;
/** The fallback gives muster.service the same time. */
const silenceLimitMs: Milliseconds = 120_000;

export function sendTypedRunHeartbeats(pid: number, ports: Ports, signal: AbortSignal): Promise<void> {
  let count = 0;
  // After a failed write, as on a full /run, the old heartbeat would look like a hang.
  const remove = () => ports.files.remove(path).catch(logError);
  const write = () => void ports.files.write(path, `${pid} ${++count}\n`).catch(remove);
  write();
  return runHeartbeatLoop(write, ports, signal);
}

/** Kills the holder of the lock once its heartbeats have stopped. One that has sent none is left alone. */
export class TypedRunWatch {
  readonly #context: Pick<CommandContext, 'system' | 'notice'>;
  readonly #files: Ports['files'];
  readonly #intervalMs: Milliseconds;
  #lastHeartbeat: string | undefined;
  /** This adds up intervals, because time in which the whole machine stands still must not count. */
  #silentFor: Milliseconds = 0;

  constructor(context: Pick<CommandContext, 'system' | 'notice'>, { files }: Ports, intervalMs: Milliseconds) {
    this.#context = context;
    this.#files = files;
    this.#intervalMs = intervalMs;
  }

  get hasSurvivedKill(): boolean {
    return this.#silentFor > silenceLimitMs;
  }

  /** Call this once in each interval. */
  async check(run: { readonly pid?: number; readonly holder: string } | undefined): Promise<void> {
    if (run?.pid === undefined) return;
    const heartbeat = await this.#files.read(path).catch(logError);
    const isSilent = heartbeat === this.#lastHeartbeat && heartbeat?.startsWith(`${run.pid} `) === true;
    const wasKilled = this.#silentFor >= silenceLimitMs;
    this.#lastHeartbeat = heartbeat;
    this.#silentFor = isSilent ? this.#silentFor + this.#intervalMs : 0;
    if (wasKilled || this.#silentFor < silenceLimitMs) return;

    this.#context.notice('hung-run-killed', run);
    this.#context.system.kill(run.pid);
  }
}
