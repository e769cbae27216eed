/**
 * Publishes the result of `muster up` to all nodes, as transient node attributes in pacemaker. A failure to publish
 * never fails the run.
 */
import { publishedNodeAttributeNames } from '../../cluster/pacemaker/node-overview.ts';
import { pacemaker, pcsd, qdevice } from '../../cluster/unit-names.ts';
import { createAbortScope, timedOut, withTimeout } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { epochMsToIsoTime } from '../../lib/iso-time.ts';
import type { CommandResult, Ports } from '../../system/ports.ts';
import { isUp } from '../../system/systemd/systemd.ts';
import { emitWarning, type RunContext, type RunSettings } from '../context/run-context.ts';
import type { RunPlanPrerequisite, RunEvent, RunOutcome } from '../events/run-event.ts';
import { applyRunEvent, initialRunState, type RunState } from '../events/run-state.ts';

/**
 * The pause between two tries of attrd_updater. It is short because the attributes should be set before pacemaker
 * places resources. pacemaker accepts them about 1.2 s after its start.
 */
const retryIntervalMs: Milliseconds = 250;
const startTimeoutMs: Milliseconds = 60_000;
const endTimeoutMs: Milliseconds = 5000;
const timeout: Milliseconds = 5000;

type Published = RunOutcome | 'starting';

export class NodeAttributePublisher {
  readonly #ports: Ports;
  readonly #describeWait: RunSettings['describeWait'];
  readonly #finished: AbortSignal;
  #state = initialRunState;
  #starting: AbortController | undefined;
  #writing: Promise<unknown> | undefined;

  constructor({ ports, describeWait }: Pick<RunSettings, 'ports' | 'describeWait'>, finished: AbortSignal) {
    this.#ports = ports;
    this.#describeWait = describeWait;
    this.#finished = finished;
  }

  /**
   * Call this with every event of the run. When pacemaker becomes active, it sets the node attribute `muster-outcome`
   * to `starting`.
   */
  handleEvent(event: RunEvent): void {
    this.#state = applyRunEvent(this.#state, event);
    if (event.type !== 'service-active' || event.unit !== pacemaker) return;
    this.#starting?.abort();
    this.#starting = new AbortController();
    this.#writing = this.#publish('starting', startTimeoutMs, this.#starting.signal);
  }

  /**
   * Writes the run's outcome to pacemaker's node attributes if pacemaker runs, and gives up after 5 s. Call it once, at
   * the end of the run.
   */
  async publishOutcome(context: RunContext, outcome: RunOutcome): Promise<void> {
    const { unitStates, stop } = context;
    this.#starting?.abort();
    await this.#writing;
    if (outcome === 'interrupted' || stop.signal.aborted || !isUp(unitStates.get(pacemaker))) return;

    const reason = await this.#publish(outcome, endTimeoutMs, stop.signal);
    if (reason === undefined) return;
    const message = `the result of this run could not be published, so muster status --cluster and location rules do not know it: ${reason}`;
    const remedy = 'make sure that this works: attrd_updater -n muster-outcome -Q; then: muster up';
    emitWarning(context, 'not-published', message, remedy);
  }

  /**
   * Tries until all node attributes are written, unless attrd_updater cannot be run at all. Resolves with the reason of
   * a failure.
   */
  async #publish(outcome: Published, timeoutMs: Milliseconds, signal: AbortSignal): Promise<string | undefined> {
    using trying = createAbortScope(signal, this.#finished);
    const retryUntilWritten = async () => {
      for (;;) {
        const failed = await this.#write(outcome, trying.signal);
        if (!failed) return undefined;
        if (failed.spawnError !== undefined) return `attrd_updater cannot be run (${failed.spawnError})`;
        await this.#ports.clock.sleep(retryIntervalMs, trying.signal);
      }
    };

    const reason = await withTimeout(retryUntilWritten(), timeoutMs, this.#ports.clock, signal).catch(logError);
    return reason === timedOut ? "pacemaker's attribute daemon did not accept them within 5s" : reason;
  }

  /** Writes the attributes, and resolves with the first command that failed. */
  async #write(outcome: Published, signal: AbortSignal): Promise<CommandResult | undefined> {
    const unmet = listUnmetPrerequisites(this.#state);
    const isDegraded = unmet.some(isNeededByNode) || (outcome === 'degraded' && hasOwnServiceFailed(this.#state));
    const waited = outcome === 'starting' ? undefined : this.#describeWait?.(this.#state);
    const values = {
      // Location rules use the degraded attribute to keep resources off this node, so it is written first.
      [publishedNodeAttributeNames.degraded]: isDegraded ? '1' : '0',
      [publishedNodeAttributeNames.unmet]: unmet.map(({ name }) => name).join(','),
      [publishedNodeAttributeNames.outcome]: outcome,
      [publishedNodeAttributeNames.time]: epochMsToIsoTime(this.#ports.clock.wallTime().getTime()),
      ...(waited !== undefined && { [publishedNodeAttributeNames.waited]: waited }),
    };

    for (const [name, value] of Object.entries(values)) {
      // If no prerequisite is unmet, delete the attribute that lists them instead of writing an empty value.
      const change = value === '' ? ['--delete'] : ['--update', value];
      const result = await this.#ports.commands.run(['attrd_updater', '--name', name, ...change], { timeout, signal });
      if (result.exitCode !== 0) return result;
    }
    return undefined;
  }
}

/** The state also has rows for prerequisites that a reload has removed from the file, and those do not count. */
function listUnmetPrerequisites({ run, prerequisites }: RunState): RunPlanPrerequisite[] {
  return (run?.prerequisites ?? []).filter(({ name }) => prerequisites.get(name)?.status !== 'met');
}

/**
 * A later service's prerequisite may depend on a resource that location rules keep off a degraded node. A running
 * corosync has already read a valid configuration.
 */
function isNeededByNode({ requiredBy, kind }: RunPlanPrerequisite): boolean {
  return requiredBy.length === 0 && kind !== 'corosync-config';
}

/** No resource needs pcsd or the quorum device. They also tend to fail on all nodes at once, which would stop it. */
function hasOwnServiceFailed({ services }: RunState): boolean {
  return services.rows().some(({ unit, status }) => status === 'failed' && unit !== qdevice && unit !== pcsd);
}
