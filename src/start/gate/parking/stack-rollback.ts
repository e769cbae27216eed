/**
 * The units that go down with muster's own stop of the stack wait for its next start. muster records that stop
 * beforehand, because it may take minutes, and a kill or a restart of muster may leave the rest to the next run.
 */
import { clusterDaemonUnits, getResourceManagerUnit } from '../../../cluster/unit-names.ts';
import { settleAllLoggingErrors, untilAborted, withTimeout } from '../../../lib/async.ts';
import { logError } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { isUpWithoutJob } from '../../../system/systemd/systemd.ts';
import { getClusterStackState, isBootRun, listConfiguredDaemons, type RunContext } from '../../context/run-context.ts';
import { findDependentsToRestart } from '../../stop/recover.ts';
import type { RollbackResult } from '../../stop/stop-in-order.ts';
import type { GateMonitor } from '../gate-monitor.ts';
import { isManagerRequested } from '../stops/daemon-changes.ts';
import { resumeFallback } from '../stops/last-start.ts';
import { isWatchable } from '../stops/stop-markers.ts';
import { isUpOrStarting } from '../stops/stopped-units.ts';
import { isIndispensable, readRollbackList, writeRollbackList, type ParkedUnit } from './parked-list.ts';
import { startParkedUnits } from './pending-starts.ts';
import type { WaitingUnitTracker } from './waiting-units.ts';

/** A unit that is still stopping can get no start job. By default, systemd kills it after 90 s. */
const dependentStopTimeoutMs: Milliseconds = 95_000;

export class StackRollback {
  readonly #context: RunContext;
  readonly #waitingUnits: WaitingUnitTracker;
  readonly #monitor: GateMonitor;

  constructor(context: RunContext, waitingUnits: WaitingUnitTracker, monitor: GateMonitor) {
    this.#context = context;
    this.#waitingUnits = waitingUnits;
    this.#monitor = monitor;
  }

  /** Wraps the `stop` of the `stack`. The fallback or a later run may have to make the retry that follows. */
  async wrap(
    stack: readonly string[],
    stop: () => Promise<RollbackResult>,
    { willRetry }: { readonly willRetry: boolean },
  ): Promise<RollbackResult> {
    if (this.#waitingUnits.all.length === 0) return stop();
    const context = this.#context;
    const running = await this.#monitor.serialize(() => this.#record(stack)).catch(logError);
    if (willRetry && isBootRun(context)) {
      const isListed = await this.#monitor.serialize(() => this.#waitingUnits.parkStack()).catch(logError);
      if (isListed) await resumeFallback(context).catch(logError);
    }

    const result = await stop();
    if (result.hasBegun) await this.#finish(running ?? []).catch(logError);
    else await writeRollbackList([], context.ports).catch(logError);
    return result;
  }

  /** Call this before the run looks at the daemons, or it would take the stop job of an earlier run for a person's. */
  async finishAfterEarlierRun(): Promise<void> {
    const { config, dryRun, ports, stop, emit } = this.#context;
    const running = dryRun ? [] : await readRollbackList(ports);
    if (running.length === 0) return;
    // Under a cluster that runs again, somebody may have stopped the same units on purpose.
    const [manager] = await ports.systemd.list([getResourceManagerUnit(config)]);
    if (isUpWithoutJob(manager)) return writeRollbackList([], ports);

    for (const unit of await this.#listStopping(listConfiguredDaemons(config).toReversed())) {
      emit({ type: 'service-observed', unit, status: 'unmet', reason: 'is still stopping for an earlier run' });
      await untilAborted(this.#waitForJob(unit), stop.signal);
    }
    await this.#waitingUnits.load();
    await this.#finish(running);
  }

  /** Saves the services and the unlisted units that the stop may reach, because no stop marker tells who stops those. */
  async #record(stack: readonly string[]): Promise<ParkedUnit[]> {
    const { config, ports } = this.#context;
    if (getClusterStackState(this.#context) === 'running') await this.#waitingUnits.parkStoppedUnits();
    const listed = this.#waitingUnits.all;
    const services = listed.filter(({ role }) => role === 'own');
    const states = await ports.systemd.list(services.map(({ unit }) => unit));
    const runningServices = states.filter(isUpOrStarting).map(({ name }) => name);
    const dependents = await findDependentsToRestart(config, stack, ports);
    const unlisted = dependents.filter(unit => isWatchable(unit) && !listed.some(entry => entry.unit === unit));

    const running: ParkedUnit[] = [
      ...services.filter(entry => isIndispensable(entry) || runningServices.includes(entry.unit)),
      ...unlisted.map(unit => ({ unit, role: 'needs', isLate: false, wasEnabled: true, isWatched: true }) as const),
    ];
    await writeRollbackList(running, ports);
    return running;
  }

  async #finish(running: readonly ParkedUnit[]): Promise<void> {
    const { config, ports, stop } = this.#context;
    // After `systemctl stop muster`, no further run does this.
    await this.#monitor.serialize(() => this.#waitingUnits.parkUnitsStoppedWithStack(running), stop.shutdown);
    this.#monitor.expireLateStart();
    // A run that repeats these steps must not undo a later stop.
    await writeRollbackList(running.filter(isIndispensable), ports);

    const others = this.#waitingUnits.all.map(({ unit }) => unit).filter(unit => !clusterDaemonUnits.includes(unit));
    const stops = (await this.#listStopping(others)).map(unit => this.#waitForJob(unit));
    await withTimeout(settleAllLoggingErrors(stops), dependentStopTimeoutMs, ports.clock, stop.signal);

    // Somebody's start of the cluster has come too early for muster-unpark.service to request these units.
    if (await isManagerRequested(this.#context)) {
      const isDue = ({ role, isLate }: ParkedUnit): boolean => role === 'needs' && !isLate;
      const daemons = listConfiguredDaemons(config);
      await this.#monitor.serialize(() => startParkedUnits({ isDue, daemons }, ports, stop.signal));
    }
    await writeRollbackList([], ports);
  }

  async #listStopping(units: readonly string[]): Promise<string[]> {
    const states = await this.#context.ports.systemd.list(units);
    return states.filter(({ job }) => job?.type === 'stop').map(({ name }) => name);
  }

  async #waitForJob(unit: string): Promise<void> {
    const job = await this.#context.ports.systemd.follow(unit);
    await job.ended;
  }
}
