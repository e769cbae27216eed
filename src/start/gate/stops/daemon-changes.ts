/**
 * Detects that somebody stops a daemon that is running, and that a daemon starts anew. A daemon that is stopped gets a
 * job first, and one that dies gets none.
 */
import { findLastClusterDaemon, pacemaker } from '../../../cluster/unit-names.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { isAutoRestartPending, isUp, isUpWithoutJob, type UnitState } from '../../../system/systemd/systemd.ts';
import { listConfiguredDaemons, type RunContext } from '../../context/run-context.ts';

export class DaemonChangeTracker {
  readonly #context: RunContext;
  /** When each daemon got a job while it ran, if it has not begun to start again. That job may be a restart. */
  readonly #jobSeenAt = new Map<string, Milliseconds>();
  /** The daemons that have gone down, and that their own `Restart=` does not bring back. */
  readonly #ended = new Set<string>();
  #newStarts = 0;

  constructor(context: RunContext, signal: AbortSignal) {
    this.#context = context;
    for (const unit of listConfiguredDaemons(context.config)) this.#watch(unit, signal);
  }

  /** How often a daemon has started again, other than by its own `Restart=`. */
  get newStarts(): number {
    return this.#newStarts;
  }

  /** True if a daemon has gone down by itself, and stays down. */
  get hasDeadDaemon(): boolean {
    return [...this.#ended].some(unit => !this.#jobSeenAt.has(unit));
  }

  /** Returns when the daemon got a job while it ran, or undefined if it has started again since. */
  getTimeOfJob(unit: string): Milliseconds | undefined {
    return this.#jobSeenAt.get(unit);
  }

  /** Returns a daemon that was running, and that somebody has stopped or is stopping. */
  async find(): Promise<string | undefined> {
    if (this.#jobSeenAt.size === 0) return undefined;
    // Signals omit the type of a job.
    const states = await this.#context.ports.systemd.list([...this.#jobSeenAt.keys()]);
    const stopped = states.filter(isStoppedOrStopping).map(({ name }) => name);
    // The caller acts on this stop, so a start that cancels it has to count as a new one.
    for (const unit of stopped) this.#ended.add(unit);
    return stopped[0];
  }

  /** Call this when muster's own stop of the daemon has ended, so that it does not count. */
  forget(unit: string): void {
    this.#jobSeenAt.delete(unit);
    this.#ended.delete(unit);
  }

  #watch(unit: string, signal: AbortSignal): void {
    const { unitStates } = this.#context;
    let before = unitStates.get(unit);
    if (isUp(before) && before?.job) this.#jobSeenAt.set(unit, this.#context.ports.clock.now());

    const onChange = (state: UnitState): void => {
      this.#record(unit, before, state);
      before = state;
    };
    unitStates.onChange(unit, onChange, signal);
  }

  #record(unit: string, before: UnitState | undefined, state: UnitState): void {
    const hasNewJob = state.job !== undefined && state.job.id !== before?.job?.id;
    if (isUp(before) && hasNewJob) this.#jobSeenAt.set(unit, this.#context.ports.clock.now());
    if (isUp(before) && !isUp(state)) this.#ended.add(unit);
    if (isAutoRestartPending(state)) this.#ended.delete(unit);

    const hasStarted = state.activeState === 'activating' || isUpWithoutJob(state);
    if (!hasStarted) return;
    if (this.#ended.has(unit)) this.#newStarts += 1;
    this.forget(unit);
  }
}

function isStoppedOrStopping(state: UnitState): boolean {
  return state.job ? state.job.type === 'stop' : !isUp(state);
}

/** True if pacemaker runs or is about to start. On a node without it, corosync counts. */
export async function isManagerRequested({ config, ports }: RunContext): Promise<boolean> {
  const [state] = await ports.systemd.list([findLastClusterDaemon(listConfiguredDaemons(config)) ?? pacemaker]);
  return isUpWithoutJob(state) || state?.job?.type === 'start' || state?.job?.type === 'restart';
}
