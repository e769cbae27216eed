/**
 * Keeps the list of waiting units in step with systemd's queue. muster writes it long before it parks, because a stop
 * of the cluster makes systemd drop these jobs or run them too early.
 */
import { clusterDaemonUnits, sbdUnits } from '../../../cluster/unit-names.ts';
import { isMusterUnit } from '../../../system/muster-units.ts';
import type { Ports } from '../../../system/ports.ts';
import { isUp, isUpOrStarting } from '../../../system/systemd/systemd.ts';
import type { WaitingJobGraph } from '../job-graph.ts';
import { readUnitsAfterBootTargets, toListEntry, type UnitQueuedBehindGate } from '../queued-units.ts';
import { mayBeBoundUnit, parkStoppedBoundUnits } from '../stops/bound-units.ts';
import {
  addStopMarkers,
  findDependencies,
  findRequirementsOfDaemons,
  findUnitsWithStoppedMarker,
  readUnitsWithStopMarker,
  removeStopMarkers,
  startStopMarker,
} from '../stops/stop-markers.ts';
import { parkUnitsThatLostTheirJob, parkUnrequestedUnits, restoreStopMarker } from '../stops/stopped-units.ts';
import { readUnitsBeingParked, settleStopsDuringParking } from '../stops/stops-during-parking.ts';
import type { TargetOrders } from './target-orders.ts';
import { findRunningBoundUnits } from './park-jobs.ts';
import {
  isIndispensable,
  mergeParkedLists,
  readParkedUnits,
  readUnitsThatWaited,
  recordUnitsThatWaited,
  replaceParkedEntries,
  writeParkedList,
  writeParkedListAndUnparkFlag,
  type ParkedUnit,
} from './parked-list.ts';
import {
  findUnitsNeedingStart,
  findUnitsStillStopping,
  requestPendingStarts,
  waitForStartJobs,
  waitForStopJobs,
  waitForUnparking,
  type PendingStarts,
} from './pending-starts.ts';
import { findFailedTimerJobs } from './timer-jobs.ts';

type WaitingPorts = Pick<Ports, 'clock' | 'files' | 'systemd'>;

export class WaitingUnitTracker {
  readonly #ports: WaitingPorts;
  readonly #isStoppable: (entry: ParkedUnit) => boolean;
  /** All units that have waited in this run. muster-unpark.service empties the saved list even if corosync then fails. */
  #units: ParkedUnit[] = [];
  /** The listed units that can run only while a waiting unit has its job. */
  #bound: string[] = [];
  #graph: WaitingJobGraph = new Map();
  /** True once the wait has lasted beyond its first seconds. */
  #hasWaited = false;

  /** `listDispensable` returns the services of the file for which a stop counts too. */
  constructor(ports: WaitingPorts, listDispensable: () => readonly string[]) {
    this.#ports = ports;
    this.#isStoppable = entry => needsStopMarker(entry) || listDispensable().includes(entry.unit);
  }

  get all(): readonly ParkedUnit[] {
    return this.#units;
  }

  get names(): string[] {
    return listNames(this.#units);
  }

  /** The jobs behind the gate when muster last listed them. */
  get graph(): WaitingJobGraph {
    return this.#graph;
  }

  /** Loads the units that parking, an earlier invocation or the fallback has listed, and updates their stop markers. */
  async load(): Promise<void> {
    const saved = await readParkedUnits(this.#ports);
    this.#remember(saved);
    await this.recordStoppedBoundUnits();
    await this.#addMissingMarkers(saved);
  }

  /** Lists the units whose jobs wait behind the gate. */
  async add(queued: readonly UnitQueuedBehindGate[], graph: WaitingJobGraph): Promise<void> {
    const ports = this.#ports;
    this.#graph = graph;
    const siteUnits = queued.filter(({ unit }) => !isMusterUnit(unit) && !sbdUnits.includes(unit));
    const daemons = queued.map(({ unit }) => unit).filter(unit => clusterDaemonUnits.includes(unit));
    const services = queued
      .filter(({ unit, role }) => role === 'own' && !daemons.includes(unit))
      .map(({ unit }) => unit);
    const [afterTargets, bound, ofDaemons, ofServices] = await Promise.all([
      readUnitsAfterBootTargets(graph, ports.systemd),
      findRunningBoundUnits(queued, ports),
      findRequirementsOfDaemons(daemons, ports.systemd),
      findDependencies(services, ports.systemd),
    ]);
    const found = [...siteUnits.map(toListEntry).map(markQueued), ...afterTargets];
    const watched = await this.addMarkers([...found, ...bound].filter(this.#isStoppable), [
      ...ofDaemons,
      ...ofServices,
    ]);

    const saved = await readParkedUnits(ports);
    const entries = found.map((entry): ParkedUnit => {
      const known = saved.find(({ unit }) => unit === entry.unit) ?? entry;
      const isWatched = this.#isStoppable(entry) && watched.includes(entry.unit);
      return isWatched ? { ...known, isWatched, wasQueued: true } : known;
    });
    const list = mergeParkedLists(mergeParkedLists(entries, bound), saved);
    this.#bound = queued.flatMap(({ boundBy }) => boundBy).filter(unit => list.some(entry => entry.unit === unit));
    this.#remember(list);
    const isSaved = ({ unit, isWatched = false, wasQueued = false }: ParkedUnit): boolean =>
      saved.some(old => old.unit === unit && old.isWatched === isWatched && old.wasQueued === wasQueued);
    if (list.every(isSaved)) return;
    await writeParkedList(list, ports);
    if (this.#hasWaited) await this.recordWait();
  }

  /** Lists units that have lost their job without a stop, or replaces their entries. */
  async addParked(entries: readonly ParkedUnit[]): Promise<void> {
    if (entries.length === 0) return;
    const list = mergeParkedLists(replaceParkedEntries(await this.#readAll(), entries), entries);
    await writeParkedListAndUnparkFlag(list, this.#ports);
    await this.load();
  }

  /** These units have no job behind the gate, but they may fail because the cluster is late. */
  async addUnitsThatMayFail(units: readonly ParkedUnit[]): Promise<void> {
    const found = units.filter(({ unit }) => !this.#graph.has(unit));
    if (found.length === 0) return;
    const watched = await this.addMarkers(found);
    const entries = found.map(entry => ({ ...entry, isWatched: watched.includes(entry.unit) }));
    this.#units = mergeParkedLists(this.#units, entries);
    await writeParkedList(await this.#readAll(), this.#ports);
  }

  async recordWait(): Promise<void> {
    this.#hasWaited = true;
    if (this.#units.some(entry => needsStopMarker(entry) || entry.isWatched))
      await recordUnitsThatWaited(this.#units, this.#ports);
  }

  /** Gives these units and their dependencies a stop marker. Returns all units that have one. */
  async addMarkers(entries: readonly ParkedUnit[], requirements: readonly string[] = []): Promise<string[]> {
    if (entries.length === 0 && requirements.length === 0) return [];
    const { systemd } = this.#ports;
    const known = await readUnitsWithStopMarker(this.#units, this.#ports);
    // Until its drop-in is loaded, a start of a unit does not start its stop marker again.
    const stopped = await findUnitsWithStoppedMarker(known, systemd);
    const startedAgain = (await systemd.list(stopped)).filter(isUpOrStarting);
    await Promise.all(startedAgain.map(({ name }) => startStopMarker(name, systemd)));
    const waiting = entries.map(({ unit }) => unit);
    return addStopMarkers({ waiting, requirements }, known, this.#ports);
  }

  /**
   * Records which units have lost their job to a stop. Call this soon after that stop, so that their markers can record
   * the next one.
   */
  async recordStops({ isOpening = false } = {}): Promise<void> {
    await this.recordStoppedBoundUnits({ isOpening });
    if (!this.#units.some(({ isWatched }) => isWatched)) return;
    const listed = await this.#readAll();
    const parked = await parkUnitsThatLostTheirJob(listed, this.#ports);
    await this.#saveEntries(parked);
    await settleStopsDuringParking(await readUnitsBeingParked(this.#ports), this.#ports);
  }

  /** Records which bound units have gone down. That changes no job, so it is safe at each poll of the gate. */
  async recordStoppedBoundUnits({ isOpening = false } = {}): Promise<void> {
    if (!this.#units.some(mayBeBoundUnit)) return;
    const listed = await this.#readAll();
    const parked = await parkStoppedBoundUnits(listed, this.#ports, { isOpening });
    await this.#saveEntries(parked);
  }

  /**
   * A bound unit that somebody has started again will stop with the jobs too, so muster must classify its next stop.
   */
  async recordRestartedBoundUnits(): Promise<void> {
    const recordedAsDown = this.#units.filter(
      ({ unit, role, isWatched }) => role === 'needs' && isWatched && this.#bound.includes(unit),
    );
    if (recordedAsDown.length === 0) return;
    const states = await this.#ports.systemd.list(recordedAsDown.map(({ unit }) => unit));
    const running = recordedAsDown.filter((_, index) => isUp(states[index]));
    await this.#saveEntries(running.map(entry => ({ ...entry, isWatched: false, wasQueued: false })));
  }

  /** Lists the daemons and the services that they need as parked again. Returns false if no boot has listed them. */
  async parkStack(): Promise<boolean> {
    if (!this.names.some(unit => clusterDaemonUnits.includes(unit))) return false;
    await this.#saveEntries((await this.#readAll()).filter(isIndispensable).map(markParked));
    return true;
  }

  /**
   * Call this only after the stop of the stack, because a stop that reaches a parked unit keeps it down. A second stop of
   * a `requested` unit may be muster's own, so it does not count.
   */
  async parkUnitsStoppedWithStack(reached: readonly ParkedUnit[], requested: readonly string[]): Promise<void> {
    const { systemd } = this.#ports;
    const others = reached.filter(({ unit }) => !clusterDaemonUnits.includes(unit));
    const states = await systemd.list(others.map(({ unit }) => unit));
    const running = states.filter(isUpOrStarting).map(({ name }) => name);
    const stopped = others.filter(({ unit }) => !running.includes(unit));
    for (const { unit } of stopped.filter(({ isWatched }) => isWatched)) {
      if (requested.includes(unit)) await startStopMarker(unit, systemd);
      else await restoreStopMarker(unit, systemd);
    }

    this.#units = mergeParkedLists(this.#units, stopped);
    await this.#saveEntries(stopped.map(markParked));
    await writeParkedListAndUnparkFlag(await this.#readAll(), this.#ports);
  }

  /** Leaves all units that have waited to the next start of the cluster, no matter who makes it. */
  async leaveToNextStart(): Promise<void> {
    if (this.#units.length === 0) return;
    await this.recordStops();
    await this.#saveEntries(await parkUnrequestedUnits(await readParkedUnits(this.#ports), this.#ports.systemd));
    await writeParkedListAndUnparkFlag(await this.#readAll(), this.#ports);
  }

  /** Starts what still has to start, now that the daemons run, and empties the saved list. */
  async start(
    options: Pick<PendingStarts, 'daemons' | 'findLeftOut'>,
    targetOrders: TargetOrders,
    signal: AbortSignal,
  ): Promise<void> {
    const ports = this.#ports;
    await this.load();
    if (this.#units.length === 0) return;
    if (this.#units.some(({ role }) => role !== 'own')) await waitForUnparking(ports, signal);
    await this.recordStops();
    const waiting = await this.#readAll();
    const all = [...waiting, ...(await findFailedTimerJobs(waiting, ports))];
    const afterTargets = all.filter(({ role }) => role === 'beyond');
    const beforeTargets = all.filter(({ role }) => role !== 'beyond');
    const request = (due: readonly ParkedUnit[]) =>
      requestPendingStarts({ ...options, due, listed: all, isAfterServices: true }, ports, signal);
    const parked = all.filter(({ role, wasQueued }) => role !== 'own' && !wasQueued);
    const stopping = await findUnitsStillStopping(parked, ports.systemd);
    const first = await request(beforeTargets);
    await targetOrders.release();
    await waitForStopJobs(stopping, ports, signal);
    const pendingAfterTargets = await findUnitsNeedingStart(afterTargets, ports);
    if (pendingAfterTargets.length > 0) await waitForStartJobs(listNames(beforeTargets), ports, signal);
    const second = await request(mergeParkedLists(stopping, afterTargets));

    // A unit without a request stays parked, or its own stop could later be taken for that of the cluster.
    const withoutCluster = [...first.withoutCluster, ...second.withoutCluster];
    this.#units = replaceParkedEntries(this.#units, [...first.stopped, ...second.stopped, ...withoutCluster]);
    if (withoutCluster.length > 0) return writeParkedListAndUnparkFlag(this.#units, ports);
    await writeParkedListAndUnparkFlag([], ports);

    // After a wait, `muster status` needs the stop markers to tell a stopped unit from one that did not come up.
    const waited = await readUnitsThatWaited(ports);
    if (waited.length === 0) await removeStopMarkers(all, ports);
  }

  async #readAll(): Promise<ParkedUnit[]> {
    return mergeParkedLists(await readParkedUnits(this.#ports), this.#units);
  }

  async #saveEntries(entries: readonly ParkedUnit[]): Promise<void> {
    if (entries.length === 0) return;
    this.#units = replaceParkedEntries(this.#units, entries.map(markQueued));
    await writeParkedList(replaceParkedEntries(await this.#readAll(), entries), this.#ports);
  }

  /** Gives a stop marker to each parked unit that is down and has none, because another process has listed it. */
  async #addMissingMarkers(saved: readonly ParkedUnit[]): Promise<void> {
    const unmarked = saved.filter(({ wasQueued, isWatched }) => !wasQueued && !isWatched);
    // A daemon that has left the file needs one too, because muster no longer takes its stop for one of the cluster.
    const entries = unmarked.filter(entry => entry.role !== 'own' || this.#isStoppable(entry));
    if (entries.length === 0) return;
    const states = await this.#ports.systemd.list(entries.map(({ unit }) => unit));
    const running = states.filter(isUpOrStarting).map(({ name }) => name);
    const known = await readUnitsWithStopMarker(saved, this.#ports);
    const down = entries.filter(({ unit }) => !running.includes(unit) && !known.includes(unit));
    const watched = await this.addMarkers(down);
    const added = down.map(({ unit }) => unit).filter(unit => watched.includes(unit));
    if (added.length === 0) return;

    const markWatched = (entry: ParkedUnit): ParkedUnit =>
      added.includes(entry.unit) ? { ...entry, isWatched: true } : entry;
    this.#units = this.#units.map(markWatched);
    await writeParkedList((await readParkedUnits(this.#ports)).map(markWatched), this.#ports);
  }

  #remember(units: readonly ParkedUnit[]): void {
    this.#units = mergeParkedLists(units.map(markQueued), this.#units);
  }
}

/**
 * False for the services of muster.yaml, because muster always starts those that the cluster needs. For the daemons,
 * muster-waiting.target records a stop.
 */
function needsStopMarker({ unit, role }: ParkedUnit): boolean {
  return role !== 'own' && !clusterDaemonUnits.includes(unit);
}

function listNames(entries: readonly ParkedUnit[]): string[] {
  return entries.map(({ unit }) => unit);
}

function markQueued(entry: ParkedUnit): ParkedUnit {
  return { ...entry, wasQueued: true };
}

function markParked(entry: ParkedUnit): ParkedUnit {
  return { ...entry, wasQueued: false };
}
