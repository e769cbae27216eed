/**
 * The units that go down with muster's own stop of a daemon wait for the next start. muster records that stop
 * beforehand, because it may take minutes, and a kill or a restart of muster may leave the rest to the next run.
 */
import { getResourceManagerUnit } from '../../../cluster/unit-names.ts';
import { untilAborted } from '../../../lib/async.ts';
import { logError } from '../../../lib/debug-log.ts';
import { isUp, isUpOrStarting, isUpWithoutJob, type Systemd, type UnitFacts } from '../../../system/systemd/systemd.ts';
import {
  createCachedUnitReader,
  findReachableUnits,
  listUnitsStoppedWith,
} from '../../../system/systemd/unit-graph.ts';
import { isBootRun, listConfiguredDaemons, type RunContext } from '../../context/run-context.ts';
import type { RollbackResult } from '../../stop/stop-in-order.ts';
import type { GateMonitor } from '../gate-monitor.ts';
import { isManagerRequested } from '../stops/daemon-changes.ts';
import { resumeFallback } from '../stops/last-start.ts';
import { isWatchable } from '../stops/stop-markers.ts';
import { tieToCluster } from '../stops/stopped-units.ts';
import { getServiceId, listServicesById } from '../unit-ids.ts';
import type { LateStartPreparer } from './late-start-preparer.ts';
import { mergeParkedLists, readRollbackList, writeRollbackList, type ParkedUnit } from './parked-list.ts';
import { findUnitsStillStopping, startParkedUnits, waitForStopJobs } from './pending-starts.ts';
import type { WaitingUnitTracker } from './waiting-units.ts';

interface OwnStop<Result> {
  /** Stops the units in turn, each through `request`. */
  readonly stopUnits: (request: Systemd['stop']) => Promise<Result>;
  readonly requestStop: Systemd['stop'];
}

interface StackStop extends OwnStop<RollbackResult> {
  readonly willRetry: boolean;
}

export class StackRollback {
  readonly #context: RunContext;
  readonly #waitingUnits: WaitingUnitTracker;
  readonly #monitor: GateMonitor;
  readonly #lateStart: LateStartPreparer;

  constructor(
    context: RunContext,
    waitingUnits: WaitingUnitTracker,
    monitor: GateMonitor,
    lateStart: LateStartPreparer,
  ) {
    this.#context = context;
    this.#waitingUnits = waitingUnits;
    this.#monitor = monitor;
    this.#lateStart = lateStart;
  }

  async perform({ willRetry, ...ownStop }: StackStop): Promise<RollbackResult> {
    const context = this.#context;
    // The fallback or a later run may have to make the retry.
    if (willRetry && isBootRun(context)) {
      const isListed = await this.#monitor.serialize(() => this.#waitingUnits.parkStack()).catch(logError);
      if (isListed) await resumeFallback(context).catch(logError);
    }
    return this.stopAndPark(ownStop, { includesCrash: true });
  }

  /** With `includesCrash`, this also parks the units that have gone down when pacemaker crashed. */
  async stopAndPark<Result>(
    { stopUnits, requestStop }: OwnStop<Result>,
    { includesCrash = false } = {},
  ): Promise<Result> {
    if (this.#waitingUnits.all.length === 0) return stopUnits(requestStop);
    const context = this.#context;
    const requested: string[] = [];
    let recorded: ParkedUnit[] = [];
    const result = await stopUnits(async unit => {
      const entries = await this.#listUnitsGoingDown(unit, includesCrash && requested.length === 0);
      requested.push(getServiceId(context, unit));
      recorded = mergeParkedLists(recorded, entries);
      await writeRollbackList(recorded, context.ports).catch(logError);
      return requestStop(unit);
    });
    if (recorded.length > 0) await this.#finish(recorded, requested).catch(logError);
    return result;
  }

  /** Call this before the run looks at the daemons, or it would take the stop job of an earlier run for a person's. */
  async finishAfterEarlierRun(): Promise<void> {
    const { config, dryRun, ports } = this.#context;
    const recorded = dryRun ? [] : await readRollbackList(ports);
    if (recorded.length === 0) return;
    const manager = await ports.systemd.unit(getResourceManagerUnit(config));
    let unfinished = recorded;
    if (isUpWithoutJob(manager)) unfinished = await this.#keepThoseDownBeforeStartOf(manager, recorded);
    else await this.#waitForStopOfDaemons();
    if (unfinished.length === 0) return writeRollbackList([], ports);
    await this.#waitingUnits.load();
    await this.#finish(unfinished);
  }

  /** Somebody may have stopped a unit on purpose if it has gone down under the new pacemaker. */
  async #keepThoseDownBeforeStartOf(manager: UnitFacts, recorded: readonly ParkedUnit[]): Promise<ParkedUnit[]> {
    const units = await Promise.all(recorded.map(({ unit }) => this.#context.ports.systemd.unit(unit)));
    const down = units.filter(
      unit => !isUpOrStarting(unit) && Math.max(unit.activeExitAt, unit.inactiveExitAt) < manager.inactiveExitAt,
    );
    return recorded.filter(({ unit }) => down.some(({ name }) => name === unit));
  }

  async #waitForStopOfDaemons(): Promise<void> {
    const { config, ports, stop, emit } = this.#context;
    const daemons = await ports.systemd.list(listConfiguredDaemons(config).toReversed());
    for (const { name } of daemons.filter(({ job }) => job?.type === 'stop')) {
      emit({ type: 'service-observed', unit: name, status: 'unmet', reason: 'is still stopping for an earlier run' });
      const job = await ports.systemd.follow(name);
      await untilAborted(job.ended, stop.signal);
    }
  }

  /** If systemd does not answer, this returns all waiting units that need the cluster, so that none stays down. */
  async #listUnitsGoingDown(unit: string, includesCrash: boolean): Promise<ParkedUnit[]> {
    try {
      const lost = includesCrash ? await this.#findUnitsLostAtCrash() : [];
      const reached = [...lost, ...(await this.#readUnitsStoppedWith(unit)).filter(isUpOrStarting)];
      this.#noteServices(reached);
      return reached.flatMap(facts => this.#toListEntry(facts) ?? []);
    } catch (error) {
      logError(error);
      return this.#waitingUnits.all.filter(({ role }) => role === 'needs');
    }
  }

  /** Returns the units that systemd already stops or has stopped, if pacemaker has gone down by itself. */
  async #findUnitsLostAtCrash(): Promise<UnitFacts[]> {
    const { config, ports } = this.#context;
    const manager = await ports.systemd.unit(getResourceManagerUnit(config));
    if (isUp(manager) || manager.activeExitAt === 0) return [];
    const dependents = await this.#readUnitsStoppedWith(manager.id);
    return dependents.filter(({ job, activeExitAt }) => job?.type === 'stop' || activeExitAt >= manager.activeExitAt);
  }

  async #readUnitsStoppedWith(unit: string): Promise<UnitFacts[]> {
    const readUnit = createCachedUnitReader(this.#context.ports.systemd);
    const reached = await findReachableUnits([(await readUnit(unit)).id], readUnit, listUnitsStoppedWith);
    return Promise.all([...reached].map(readUnit));
  }

  /** If somebody's start cancels the stop of pacemaker, the next run would take these services for lost under the cluster. */
  #noteServices(reached: readonly UnitFacts[]): void {
    const context = this.#context;
    for (const { unit } of context.config.services) {
      const isReached = reached.some(({ id }) => id === getServiceId(context, unit));
      if (isReached) context.progress.earlierRuns.record('rolled-back', unit);
    }
  }

  /** A unit without an order has not waited at boot. It counts if it is enabled, because any other may be a resource. */
  #toListEntry({ name, unitFileState, refuseManualStart }: UnitFacts): ParkedUnit | undefined {
    const listed = this.#waitingUnits.all.find(({ unit }) => unit === name);
    if (listed) return tieToCluster(listed);
    const isService = listServicesById(this.#context).some(({ unit }) => unit === name);
    if (isService || unitFileState !== 'enabled' || refuseManualStart || !isWatchable(name)) return undefined;
    return { unit: name, role: 'needs', isLate: false, wasEnabled: true, isWatched: true };
  }

  async #finish(recorded: readonly ParkedUnit[], requested: readonly string[] = []): Promise<void> {
    const { ports, stop } = this.#context;
    // After `systemctl stop muster`, no further run does this.
    const park = (): Promise<void> => this.#waitingUnits.parkUnitsStoppedWithStack(recorded, requested);
    await this.#monitor.serialize(park, stop.shutdown);
    this.#lateStart.expire();
    await writeRollbackList([], ports);
    if (await isManagerRequested(this.#context)) await this.#followNewStart(recorded);
  }

  /** Somebody's start of the cluster has come too early for muster-unpark.service to request these units. */
  async #followNewStart(recorded: readonly ParkedUnit[]): Promise<void> {
    const { config, ports, stop } = this.#context;
    const isDue = ({ role, isLate }: ParkedUnit): boolean => role === 'needs' && !isLate;
    await waitForStopJobs(await findUnitsStillStopping(recorded.filter(isDue), ports.systemd), ports, stop.signal);
    const daemons = listConfiguredDaemons(config);
    await this.#monitor.serialize(() => startParkedUnits({ isDue, daemons }, ports, stop.signal));
  }
}
