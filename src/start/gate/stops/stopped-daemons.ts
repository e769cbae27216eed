/** Detects that somebody stops a daemon that is running. Such a daemon gets a job first, and one that dies gets none. */
import { isUp, isUpWithoutJob, type UnitState } from '../../../system/systemd/systemd.ts';
import { listConfiguredDaemons, type RunContext } from '../../context/run-context.ts';

export class StoppedDaemonTracker {
  readonly #context: RunContext;
  /** The daemons that had a job while they ran, and have not come back. */
  readonly #daemons = new Set<string>();

  constructor(context: RunContext, signal: AbortSignal) {
    this.#context = context;
    for (const unit of listConfiguredDaemons(context.config)) this.#watch(unit, signal);
  }

  has(unit: string): boolean {
    return this.#daemons.has(unit);
  }

  /** Call this when muster's own stop of the daemon has ended. */
  forget(unit: string): void {
    this.#daemons.delete(unit);
  }

  /** Returns a daemon that somebody has stopped or is stopping, and not restarting. */
  async find(): Promise<string | undefined> {
    if (this.#daemons.size === 0) return undefined;
    // Signals omit the type of a job.
    const states = await this.#context.ports.systemd.list([...this.#daemons]);
    return states.find(isStoppedOrStopping)?.name;
  }

  #watch(unit: string, signal: AbortSignal): void {
    const { unitStates } = this.#context;
    let before = unitStates.get(unit);
    if (isUp(before) && before?.job) this.#daemons.add(unit);

    const onChange = (state: UnitState): void => {
      const hasNewJob = state.job !== undefined && state.job.id !== before?.job?.id;
      if (isUp(before) && hasNewJob) this.#daemons.add(unit);
      if (isUpWithoutJob(state)) this.#daemons.delete(unit);
      before = state;
    };
    unitStates.onChange(unit, onChange, signal);
  }
}

function isStoppedOrStopping(state: UnitState): boolean {
  return state.job ? state.job.type === 'stop' : !isUp(state);
}
