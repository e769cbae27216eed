/**
 * A start after a wait takes new requests, which know nothing of the boot. Stop markers and drop-ins make them keep the
 * order, and leave each dependency as it is: finished, running or stopped. Each step here may reload systemd.
 */
import { clusterDaemonUnits } from '../../../cluster/unit-names.ts';
import type { Config } from '../../../config/config.ts';
import { logError } from '../../../lib/debug-log.ts';
import { isUpOrStarting, SystemdError } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader } from '../../../system/systemd/unit-graph.ts';
import type { RunContext } from '../../context/run-context.ts';
import { isStartedByMusterAtBoot } from '../queued-units.ts';
import { mayBeBoundUnit } from '../stops/bound-units.ts';
import {
  findDependencies,
  findPartsOfCluster,
  findUnitsLackingMarkerDropIn,
  findUnitsPulledInByDaemons,
  readUnitsWithStopMarker,
  writeStopMarkerDropIns,
} from '../stops/stop-markers.ts';
import { listServicesById, recordUnitIdsOfFile } from '../unit-ids.ts';
import { preventOneshotRerun } from './finished-oneshots.ts';
import { writeOrderDropIns } from './order-drop-ins.ts';
import { reloadUnlessHarmful } from './safe-reload.ts';
import { readUnitsOfSharedMounts } from './shared-mounts.ts';
import { findStopWhenUnneededUnits, preventStopWhenUnneeded } from './stop-when-unneeded.ts';
import { keepTimerJobs } from './timer-jobs.ts';
import { readActiveTriggers, readDelayedUnits } from './triggers.ts';
import type { WaitingUnitTracker } from './waiting-units.ts';

export class LateStartPreparer {
  readonly #context: RunContext;
  readonly #waiting: WaitingUnitTracker;
  #isPrepared = false;
  #watchesForStops = false;
  #missedReload: 'refused' | 'postponed' | undefined;
  /** The file whose units the fallback knows. A reload replaces the one of the run. */
  #recordedConfig: Config | undefined;

  constructor(context: RunContext, waiting: WaitingUnitTracker) {
    this.#context = context;
    this.#waiting = waiting;
  }

  /** True while a reload would harm a unit. Each `prepare` then asks again. */
  get hasPostponedReload(): boolean {
    return this.#missedReload === 'postponed';
  }

  /** Does all steps once, as soon as a unit waits. If the cluster `isStarting` already, only the oneshots still matter. */
  async prepare({ isStarting }: { readonly isStarting: boolean }): Promise<void> {
    const { config, ports } = this.#context;
    if (config !== this.#recordedConfig) await recordUnitIdsOfFile(this.#context);
    this.#recordedConfig = config;
    if (isStarting || this.hasPostponedReload) await this.repeatMissedReload();
    if (this.#isPrepared || this.#waiting.all.every(({ role }) => role === 'beyond')) return;

    await this.#waiting.recordStops();
    if (!isStarting) await this.#prepareWait();
    else if (await preventOneshotRerun(this.#waiting.names, ports)) await this.#reload();
    this.#isPrepared = true;
  }

  /** Makes the next `prepare` do its work again. */
  expire(): void {
    this.#isPrepared = false;
  }

  /** The rest of `prepare` comes later, because it judges mounts and triggers that are still on their way. */
  async watchForStopsOnce(): Promise<void> {
    if (this.hasPostponedReload) await this.repeatMissedReload();
    if (this.#watchesForStops) return;
    await this.#watchForStops();
    this.#watchesForStops = true;
  }

  /** Call this when a service begins its own wait, because a boot without a wait has given its dependencies no markers. */
  async watchDependenciesOfUnqueuedServices(): Promise<void> {
    if (this.#waiting.all.length === 0) return;
    const dependencies = await this.#findDependenciesOfUnqueuedServices();
    const watched = await readUnitsWithStopMarker(this.#waiting.all, this.#context.ports);
    if (dependencies.some(unit => !watched.includes(unit))) await this.#watchForStops();
  }

  /** After parking, a socket, path or timer starts its unit without the parked ones. `prepare` includes this step. */
  async watchTriggeredUnits(): Promise<void> {
    const { systemd } = this.#context.ports;
    if (this.#waiting.graph.size === 0) return;
    const delayed = await readDelayedUnits(this.#waiting.all, systemd);
    // These stay off the list until they have failed, because only their timers may start them.
    const jobs = await keepTimerJobs(delayed, systemd);
    await this.#waiting.addMarkers([], [...jobs, ...(await findDependencies(jobs, systemd))]);
    await this.#waiting.addUnitsThatMayFail(await readActiveTriggers(delayed, systemd));
  }

  /** Keeps what the queued jobs ensure: the order, one run of each oneshot, and the needed units. */
  async prepareParking(): Promise<void> {
    const { ports } = this.#context;
    const { all, names, graph } = this.#waiting;
    const parkable = all.filter(({ role }) => role !== 'beyond').map(({ unit }) => unit);
    const hasNewOrder = await writeOrderDropIns(all, graph, ports);
    const hasNewCondition = await preventOneshotRerun(names, ports);
    const hasNewWant = await preventStopWhenUnneeded(await findStopWhenUnneededUnits(parkable, ports), ports);
    if (hasNewOrder || hasNewCondition || hasNewWant) await this.#reload();
  }

  /** A refused reload is repeated only when the drop-ins begin to matter: before parking, and before a late start. */
  async repeatMissedReload(): Promise<void> {
    if (this.#missedReload === undefined) return;
    await this.#reload();
    if (!this.hasPostponedReload) await this.#waiting.recordStoppedBoundUnits();
  }

  async #prepareWait(): Promise<void> {
    const waiting = this.#waiting;
    if (waiting.graph.size > 0) await waiting.addUnitsThatMayFail(await readUnitsOfSharedMounts(this.#context.ports));
    await this.watchTriggeredUnits();
    const watched = await this.#completeMarkers();
    await this.prepareParking();
    // That step may have reloaded systemd already.
    await this.#loadMarkerDropIns(watched);
  }

  /** Makes each later stop of a dependency count. */
  async #watchForStops(): Promise<void> {
    await this.#waiting.recordStops();
    await this.#loadMarkerDropIns(await this.#completeMarkers());
  }

  /** Returns all units that have a stop marker. */
  async #completeMarkers(): Promise<string[]> {
    const { ports } = this.#context;
    await this.#watchFurtherDependencies();
    await this.#waiting.recordWait();
    const watched = await readUnitsWithStopMarker(this.#waiting.all, ports);
    const bound = this.#waiting.all.filter(mayBeBoundUnit).map(({ unit }) => unit);
    await writeStopMarkerDropIns(watched, bound, ports);
    return watched;
  }

  async #loadMarkerDropIns(watched: readonly string[]): Promise<void> {
    const readUnit = createCachedUnitReader(this.#context.ports.systemd);
    const awaitingReload = await findUnitsLackingMarkerDropIn(watched, readUnit);
    if (awaitingReload.length > 0) await this.#reload();
    // After parking, a reload stops the bound units.
    await this.#waiting.recordStoppedBoundUnits();
  }

  /** These units get their stop markers only now, so that a boot without a wait does not search for them. */
  async #watchFurtherDependencies(): Promise<void> {
    const { systemd } = this.#context.ports;
    const { all, names } = this.#waiting;
    const daemons = names.filter(unit => clusterDaemonUnits.includes(unit));
    const pulledIn = await findUnitsPulledInByDaemons(daemons, systemd);
    const others = pulledIn.filter(unit => !names.includes(unit));
    const parts = await findPartsOfCluster(names, systemd);
    const ofUnqueued = await this.#findDependenciesOfUnqueuedServices();
    // The fallback gives markers to the units that it lists, but not to their dependencies.
    const watched = all.filter(({ isWatched }) => isWatched);
    await this.#waiting.addMarkers(watched, [...others, ...parts, ...ofUnqueued]);
  }

  /** Returns only the running ones. An upgrade or a conflict of the boot must not count as the stop of an idle one. */
  async #findDependenciesOfUnqueuedServices(): Promise<string[]> {
    const { systemd } = this.#context.ports;
    const waiting = [...this.#waiting.names, ...clusterDaemonUnits];
    const services = listServicesById(this.#context).filter(isStartedByMusterAtBoot);
    const unqueued = services.map(({ unit }) => unit).filter(unit => !waiting.includes(unit));
    const dependencies = (await findDependencies(unqueued, systemd)).filter(unit => !waiting.includes(unit));
    if (dependencies.length === 0) return [];
    return (await systemd.list(dependencies)).filter(isUpOrStarting).map(({ name }) => name);
  }

  /** systemd refuses a reload beyond its rate limit, or if /run is nearly full. That must not delay the boot or the cluster. */
  async #reload(): Promise<void> {
    try {
      const hasReloaded = await reloadUnlessHarmful(this.#context.ports);
      this.#missedReload = hasReloaded ? undefined : 'postponed';
    } catch (error) {
      logError(error);
      // An unanswered reload may still be under way, so the polls must not ask for another one.
      const isRefused = error instanceof SystemdError && !error.isTransient;
      if (isRefused || this.hasPostponedReload) this.#missedReload = 'refused';
    }
  }
}
