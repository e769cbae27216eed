import type { NodeFacts } from '../../advice/checks/node-facts.ts';
import { readUnitTimeouts } from '../../advice/file/delays.ts';
import type { Config } from '../../config/config.ts';
import { emptyUnitTimeouts, planRun } from '../../config/worst-case-plan.ts';
import { logErrorAndUse } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { createStateFileWriter } from '../../report/files/state-file.ts';
import { startLoginMessageUpdater } from '../../report/live/login-message.ts';
import { createSystemdStatusNotifier } from '../../report/live/systemd-status-line.ts';
import { listServiceUnits } from '../../start/context/run-context.ts';
import type { RunEventListener } from '../../start/events/run-event.ts';
import { applyRunEvent, initialRunState, type RunState } from '../../start/events/run-state.ts';
import type { Ports } from '../../system/ports.ts';
import type { CommandContext } from '../shared/command-context.ts';
import type { ProgressDisplay } from '../shared/progress.ts';

/**
 * Passes the events of a run to the progress display, the status line in `systemctl status`, and the state file that
 * `muster status` reads.
 */
export class RunEventOutputs {
  /** The current state of the run, computed from its events so far. */
  state: RunState = initialRunState;
  /**
   * systemd's timeouts for the cluster's units. muster computes from them how long the run can last, and so how long to
   * extend the start timeout of muster.service.
   */
  #unitTimeouts = emptyUnitTimeouts;
  readonly hasStatusLine: boolean;
  readonly sinks: readonly RunEventListener[];
  readonly #outputs: readonly { readonly sink: RunEventListener; close(): Promise<void> }[];

  constructor(
    context: Pick<CommandContext<{ dryRun?: true }>, 'system' | 'options' | 'notice' | 'runtime' | 'atBoot'>,
    config: Config,
    ports: Ports,
    progress: ProgressDisplay,
  ) {
    const { system, options, notice } = context;
    // Computes how long the run can last at most. The deadline is a parameter, because a reload of muster.yaml can
    // change it during the run.
    const computeLongestRun = (deadline: Milliseconds) =>
      planRun({ ...config, deadline }, this.#unitTimeouts).longest.total;
    // The notifier updates the status line of `systemctl status`, and tells systemd that muster is alive.
    const notifier =
      system.notify &&
      createSystemdStatusNotifier({ notify: system.notify, clock: ports.clock, longest: computeLongestRun });

    const { pid } = system.identity();
    // The state file shows this run to `muster status`. A failure to write it, or the saved report, does not fail the
    // run.
    const stateFile = options.dryRun
      ? undefined
      : createStateFileWriter({ ...ports, folder: context.runtime, pid, notice });
    const absence =
      context.atBoot && !options.dryRun ? startLoginMessageUpdater(listServiceUnits(config), ports) : undefined;

    const updateState: RunEventListener = event => (this.state = applyRunEvent(this.state, event));
    this.hasStatusLine = notifier !== undefined;
    this.#outputs = [progress, notifier, stateFile, absence].filter(output => output !== undefined);
    this.sinks = [updateState, ...this.#outputs.map(({ sink }) => sink)];
  }

  async loadUnitTimeouts(node: NodeFacts): Promise<void> {
    this.#unitTimeouts = await readUnitTimeouts(node).catch(logErrorAndUse(emptyUnitTimeouts));
  }

  close(): Promise<unknown> {
    return Promise.all(this.#outputs.map(output => output.close()));
  }
}
