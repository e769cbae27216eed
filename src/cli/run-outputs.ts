import type { Config } from '../config/config.ts';
import { noneKnown, planRun } from '../config/plan.ts';
import { unitsOf } from '../engine/context.ts';
import type { EventSink } from '../engine/event.ts';
import { apply, initialState, type RunState } from '../engine/state.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { Ports } from '../ports.ts';
import { followAbsence } from '../report/live/absence.ts';
import { createStatusNotifier } from '../report/live/service-status.ts';
import { createStateFile } from '../report/state-file.ts';
import type { Call } from './context.ts';
import type { ProgressOutput } from './progress.ts';

/** Everything that listens to the events of a run: its state, its progress, systemd and the state file. */
export class RunOutputs {
  /** The state of the run, folded from its events so far. */
  state: RunState = initialState;
  /** The time limits of the units, which the status line needs. They are set when the findings are known. */
  limits = noneKnown;
  readonly hasStatusLine: boolean;
  readonly sinks: readonly EventSink[];
  readonly #outputs: readonly { readonly sink: EventSink; close(): Promise<void> }[];

  constructor(call: Call<{ dryRun?: boolean }>, config: Config, ports: Ports, progress: ProgressOutput) {
    const { system, options, notice } = call;
    // Only the prerequisites and the deadline change when the file is read again.
    const longest = (deadline: Milliseconds) => planRun({ ...config, deadline }, this.limits).longest.total;
    // The notifier updates the status line of `systemctl status`, and tells systemd that muster is alive.
    const notifier = system.notify && createStatusNotifier({ notify: system.notify, clock: ports.clock, longest });

    const { pid } = system.identity();
    // A failure of the state file or the history does not fail the run.
    const stateFile = options.dryRun ? undefined : createStateFile({ ...ports, folder: call.runtime, pid, notice });
    const absence = call.atBoot && !options.dryRun ? followAbsence(unitsOf(config), ports) : undefined;

    const fold: EventSink = event => (this.state = apply(this.state, event));
    this.hasStatusLine = notifier !== undefined;
    this.#outputs = [progress, notifier, stateFile, absence].filter(output => output !== undefined);
    this.sinks = [fold, ...this.#outputs.map(({ sink }) => sink)];
  }

  close(): Promise<unknown> {
    return Promise.all(this.#outputs.map(output => output.close()));
  }
}
