/**
 * Keeps the list of waiting units in step with systemd's queue. muster writes it long before it parks, because a stop
 * of the cluster makes systemd drop these jobs or run them too early.
 */
import { clusterDaemonUnits, sbdUnits } from '../../../cluster/unit-names.ts';
import { logError } from '../../../lib/debug-log.ts';
import { isMusterUnit } from '../../../system/muster-units.ts';
import type { Ports } from '../../../system/ports.ts';
import { isUp, SystemdError } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader } from '../../../system/systemd/unit-graph.ts';
import type { WaitingJobGraph } from '../job-graph.ts';
import { readUnitsAfterBootTargets, toListEntry, type UnitQueuedBehindGate } from '../queued-units.ts';
import { mayBeBoundUnit, parkStoppedBoundUnits } from '../stops/bound-units.ts';
import {
  addStopMarkers,
  findDependencies,
  findPartsOfCluster,
  findRequirementsOfDaemons,
  findUnitsLackingMarkerDropIn,
  findUnitsPulledInByDaemons,
  findUnitsWithStoppedMarker,
  readUnitsWithStopMarker,
  removeStopMarkers,
  startStopMarker,
  writeStopMarkerDropIns,
} from '../stops/stop-markers.ts';
import {
  isUpOrStarting,
  parkUnitsThatLostTheirJob,
  parkUnrequestedUnits,
  restoreStopMarker,
} from '../stops/stopped-units.ts';
import { readUnitsBeingParked, settleStopsDuringParking } from '../stops/stops-during-parking.ts';
import { preventOneshotRerun } from './finished-oneshots.ts';
import type { HeldUnits } from './held-units.ts';
import { writeOrderDropIns } from './order-drop-ins.ts';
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
} from './pending-starts.ts';
import { readUnitsOfSharedMounts } from './shared-mounts.ts';
import { findStopWhenUnneededUnits, preventStopWhenUnneeded } from './stop-when-unneeded.ts';
import { findFailedTimerJobs, keepTimerJobs } from './timer-jobs.ts';
import { readActiveTriggers, readDelayedUnits } from './triggers.ts';

type WaitingPorts = Pick<Ports, 'clock' | 'files' | 'systemd'>;

interface ServicesOfFile {
  /** A stop also counts for these. */
  listDispensable(): readonly string[];
  /** The services that muster starts at boot, even if they are not enabled and so have no job. */
  listStarted(): readonly string[];
}

export class WaitingUnitTracker {
  readonly #ports: WaitingPorts;
  readonly #services: ServicesOfFile;
  readonly #isStoppable: (entry: ParkedUnit) => boolean;
  /** All units that have waited in this run. muster-unpark.service empties the saved list even if corosync then fails. */
  #units: ParkedUnit[] = [];
  /** The listed units that can run only while a waiting unit has its job. */
  #bound: string[] = [];
  /** The jobs behind the gate when muster last listed them. */
  #graph: WaitingJobGraph = new Map();
  /** True once the wait has lasted beyond its first seconds. */
  #hasWaited = false;
  #wasReloadRefused = false;

  constructor(ports: WaitingPorts, services: ServicesOfFile) {
    this.#ports = ports;
    this.#services = services;
    this.#isStoppable = entry => needsStopMarker(entry) || services.listDispensable().includes(entry.unit);
  }

  get all(): readonly ParkedUnit[] {
    return this.#units;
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
    const watched = await this.#addMarkers([...found, ...bound].filter(this.#isStoppable), [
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
    if (this.#hasWaited) await this.#recordWait();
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

  /**
   * Keeps the dependencies of the waiting units as they are: finished, running or stopped. It may reload systemd. Returns
   * false if no unit waits yet.
   */
  async prepareLateStart({ isStarting }: { readonly isStarting: boolean }): Promise<boolean> {
    const ports = this.#ports;
    if (this.#units.every(({ role }) => role === 'beyond')) return false;
    await this.recordStops();
    if (isStarting) {
      if (await preventOneshotRerun(this.#names, ports)) await this.#reload();
      return true;
    }

    if (this.#graph.size > 0) await this.#addBeyondUnits(await readUnitsOfSharedMounts(ports));
    await this.watchTriggeredUnits();
    const watched = await this.#completeMarkers();
    await this.prepareParking();
    // That step may have reloaded systemd already.
    await this.#loadMarkerDropIns(watched);
    return true;
  }

  /** Makes each later stop of a dependency count. It may reload systemd. */
  async watchForStops(): Promise<void> {
    await this.recordStops();
    await this.#loadMarkerDropIns(await this.#completeMarkers());
  }

  /** Call this when a service begins its own wait, because a boot without a wait has given its dependencies no markers. */
  async watchDependenciesOfUnqueuedServices(): Promise<void> {
    if (this.#units.length === 0) return;
    const dependencies = await this.#findDependenciesOfUnqueuedServices();
    const watched = await readUnitsWithStopMarker(this.#units, this.#ports);
    if (dependencies.some(unit => !watched.includes(unit))) await this.watchForStops();
  }

  /** Call this before any parking, because a socket, path or timer then starts its unit without the parked ones. */
  async watchTriggeredUnits(): Promise<void> {
    if (this.#graph.size === 0) return;
    const { systemd } = this.#ports;
    const delayed = await readDelayedUnits(this.#units, systemd);
    // These stay off the list until they have failed, because only their timers may start them.
    const jobs = await keepTimerJobs(delayed, systemd);
    await this.#addMarkers([], [...jobs, ...(await findDependencies(jobs, systemd))]);
    await this.#addBeyondUnits(await readActiveTriggers(delayed, systemd));
  }

  /** Keeps what the queued jobs ensure: the order, one run of each oneshot, and the needed units. It may reload systemd. */
  async prepareParking(): Promise<void> {
    const ports = this.#ports;
    const parkable = this.#units.filter(({ role }) => role !== 'beyond').map(({ unit }) => unit);
    const hasNewOrder = await writeOrderDropIns(this.#units, this.#graph, ports);
    const hasNewCondition = await preventOneshotRerun(this.#names, ports);
    const hasNewWant = await preventStopWhenUnneeded(await findStopWhenUnneededUnits(parkable, ports), ports);
    if (hasNewOrder || hasNewCondition || hasNewWant) await this.#reload();
  }

  /** Call this when the drop-ins begin to matter: before parking, and before a late start. */
  async repeatRefusedReload(): Promise<void> {
    if (!this.#wasReloadRefused) return;
    await this.#reload();
    await this.recordStoppedBoundUnits();
  }

  /** Lists the daemons and the services that they need as parked again. Returns false if no boot has listed them. */
  async parkStack(): Promise<boolean> {
    if (!this.#names.some(unit => clusterDaemonUnits.includes(unit))) return false;
    await this.#saveEntries((await this.#readAll()).filter(isIndispensable).map(markParked));
    return true;
  }

  /**
   * Call this only after the stop of the stack, because a stop that reaches a parked unit keeps it down. A second stop of
   * a `requested` unit may be muster's own, so it does not count.
   */
  async parkUnitsStoppedWithStack(reached: readonly ParkedUnit[], requested: readonly string[]): Promise<void> {
    const { systemd } = this.#ports;
    const dispensable = reached.filter(entry => !isIndispensable(entry));
    const states = await systemd.list(dispensable.map(({ unit }) => unit));
    const running = states.filter(isUpOrStarting).map(({ name }) => name);
    const stopped = dispensable.filter(({ unit }) => !running.includes(unit));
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

  /** Starts what still has to start, now that these `daemons` run, and empties the saved list. */
  async start(daemons: readonly string[], held: HeldUnits, signal: AbortSignal): Promise<void> {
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
      requestPendingStarts({ due, listed: all, daemons, isAfterServices: true }, ports, signal);
    const parked = all.filter(({ role, wasQueued }) => role !== 'own' && !wasQueued);
    const stopping = await findUnitsStillStopping(parked, ports.systemd);
    const first = await request(beforeTargets);
    await held.release();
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

  get #names(): string[] {
    return listNames(this.#units);
  }

  /** systemd refuses a reload beyond its rate limit, or if /run is nearly full. That must not delay the boot or the cluster. */
  async #reload(): Promise<void> {
    try {
      await this.#ports.systemd.reload();
      this.#wasReloadRefused = false;
    } catch (error) {
      logError(error);
      this.#wasReloadRefused ||= error instanceof SystemdError && !error.isTransient;
    }
  }

  async #readAll(): Promise<ParkedUnit[]> {
    return mergeParkedLists(await readParkedUnits(this.#ports), this.#units);
  }

  async #saveEntries(entries: readonly ParkedUnit[]): Promise<void> {
    if (entries.length === 0) return;
    this.#units = replaceParkedEntries(this.#units, entries.map(markQueued));
    await writeParkedList(replaceParkedEntries(await this.#readAll(), entries), this.#ports);
  }

  /** Returns all units that have a stop marker. */
  async #completeMarkers(): Promise<string[]> {
    await this.#watchFurtherDependencies();
    await this.#recordWait();
    const watched = await readUnitsWithStopMarker(this.#units, this.#ports);
    const bound = this.#units.filter(mayBeBoundUnit).map(({ unit }) => unit);
    await writeStopMarkerDropIns(watched, bound, this.#ports);
    return watched;
  }

  async #loadMarkerDropIns(watched: readonly string[]): Promise<void> {
    const awaitingReload = await findUnitsLackingMarkerDropIn(watched, createCachedUnitReader(this.#ports.systemd));
    if (awaitingReload.length > 0) await this.#reload();
    // After parking, a reload stops the bound units.
    await this.recordStoppedBoundUnits();
  }

  /** These units have no job behind the gate, but they may fail because the cluster is late. */
  async #addBeyondUnits(units: readonly ParkedUnit[]): Promise<void> {
    const found = units.filter(({ unit }) => !this.#graph.has(unit));
    if (found.length === 0) return;
    const watched = await this.#addMarkers(found);
    const entries = found.map(entry => ({ ...entry, isWatched: watched.includes(entry.unit) }));
    this.#units = mergeParkedLists(this.#units, entries);
    await writeParkedList(await this.#readAll(), this.#ports);
  }

  /** These units get their stop markers only now, so that a boot without a wait does not search for them. */
  async #watchFurtherDependencies(): Promise<void> {
    const waiting = this.#names;
    const daemons = waiting.filter(unit => clusterDaemonUnits.includes(unit));
    const pulledIn = await findUnitsPulledInByDaemons(daemons, this.#ports.systemd);
    const others = pulledIn.filter(unit => !waiting.includes(unit));
    const parts = await findPartsOfCluster(waiting, this.#ports.systemd);
    const ofUnqueued = await this.#findDependenciesOfUnqueuedServices();
    // The fallback gives markers to the units that it lists, but not to their dependencies.
    const watched = this.#units.filter(({ isWatched }) => isWatched);
    await this.#addMarkers(watched, [...others, ...parts, ...ofUnqueued]);
  }

  /** Returns only the running ones. An upgrade or a conflict of the boot must not count as the stop of an idle one. */
  async #findDependenciesOfUnqueuedServices(): Promise<string[]> {
    const { systemd } = this.#ports;
    const waiting = [...this.#names, ...clusterDaemonUnits];
    const unqueued = this.#services.listStarted().filter(unit => !waiting.includes(unit));
    const dependencies = (await findDependencies(unqueued, systemd)).filter(unit => !waiting.includes(unit));
    if (dependencies.length === 0) return [];
    return (await systemd.list(dependencies)).filter(isUpOrStarting).map(({ name }) => name);
  }

  async #recordWait(): Promise<void> {
    this.#hasWaited = true;
    if (this.#units.some(entry => needsStopMarker(entry) || entry.isWatched))
      await recordUnitsThatWaited(this.#units, this.#ports);
  }

  /** Gives these units and their dependencies a stop marker. Returns all units that have one. */
  async #addMarkers(entries: readonly ParkedUnit[], requirements: readonly string[] = []): Promise<string[]> {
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

  /** Gives a stop marker to each parked unit that is down and has none, because another process has listed it. */
  async #addMissingMarkers(saved: readonly ParkedUnit[]): Promise<void> {
    const entries = saved.filter(entry => this.#isStoppable(entry) && !entry.wasQueued && !entry.isWatched);
    if (entries.length === 0) return;
    const states = await this.#ports.systemd.list(entries.map(({ unit }) => unit));
    const running = states.filter(isUpOrStarting).map(({ name }) => name);
    const known = await readUnitsWithStopMarker(saved, this.#ports);
    const down = entries.filter(({ unit }) => !running.includes(unit) && !known.includes(unit));
    const watched = await this.#addMarkers(down);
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
