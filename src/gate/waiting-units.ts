/**
 * Keeps the list of waiting units in step with systemd's queue. muster writes it long before it parks, because a stop
 * of the cluster makes systemd drop these jobs or run them too early.
 */
import { clusterDaemons, sbds } from '../cluster/units.ts';
import { settleAll, within } from '../lib/async.ts';
import { logError } from '../lib/debug-log.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { Ports } from '../ports.ts';
import { isUp } from '../systemd/systemd.ts';
import { askOnce } from '../systemd/unit-graph.ts';
import { unitsBeyondTheBoot, type JobGraph, type QueuedUnit } from './behind-the-gate.ts';
import { mayBeBound, parkBoundUnits } from './bound-units.ts';
import { spareFinishedOneshots } from './finished-oneshots.ts';
import { findNeededUnits, keepNeeded } from './needed-units.ts';
import { findOwed, startOwed } from './owed.ts';
import {
  addToWaited,
  mergeLists,
  readParked,
  readWaited,
  replaceLines,
  writeList,
  writeParked,
  type ParkedUnit,
} from './parked-list.ts';
import { boundUnits } from './parking.ts';
import {
  endStandIns,
  linkStandIns,
  readWatched,
  startStandIn,
  watchUnits,
  withEndedStandIn,
  withoutLink,
} from './stand-ins.ts';
import { isUpOrStarting, parkStoppedJobs } from './stops.ts';
import { isOfMuster } from './units.ts';

type WaitingPorts = Pick<Ports, 'clock' | 'files' | 'systemd'>;

/** The units after the boot's targets wait at most this long for the parked ones. */
const catchUpLimit: Milliseconds = 30_000;

export class WaitingUnits {
  readonly #ports: WaitingPorts;
  /** All units that have waited in this run. muster-unpark.service empties the saved list even if corosync then fails. */
  #seen: ParkedUnit[] = [];
  /** The listed units that can run only while a waiting unit has its job. */
  #bound: string[] = [];
  /** True once the wait has lasted beyond its first seconds. */
  #hasWaited = false;

  constructor(ports: WaitingPorts) {
    this.#ports = ports;
  }

  get all(): readonly ParkedUnit[] {
    return this.#seen;
  }

  /** Takes over what parking, an earlier attempt or the fallback has listed. */
  async load(): Promise<void> {
    const saved = await readParked(this.#ports);
    this.#remember(saved);
    await this.reviewBoundUnits();
    await this.#watchRemaining(saved);
  }

  /** Lists the units whose jobs wait behind the gate. */
  async add(queued: readonly QueuedUnit[], graph: JobGraph): Promise<void> {
    const ports = this.#ports;
    const ofTheSite = queued.filter(({ unit }) => !isOfMuster(unit) && !sbds.includes(unit));
    const [beyond, bound] = await Promise.all([unitsBeyondTheBoot(graph, ports.systemd), boundUnits(queued, ports)]);
    const found = [...ofTheSite.map(asQueued), ...beyond];
    const watched = await this.#watch([...found, ...bound].filter(isWatchedWhileWaiting));

    const saved = await readParked(ports);
    const lines = found.map((line): ParkedUnit => {
      const known = saved.find(({ unit }) => unit === line.unit) ?? line;
      const isWatched = isWatchedWhileWaiting(line) && watched.includes(line.unit);
      return isWatched ? { ...known, isWatched, wasQueued: true } : known;
    });
    const list = mergeLists(mergeLists(lines, bound), saved);
    this.#bound = queued.flatMap(({ boundBy }) => boundBy).filter(unit => list.some(line => line.unit === unit));
    this.#remember(list);
    const isSaved = ({ unit, isWatched = false, wasQueued = false }: ParkedUnit): boolean =>
      saved.some(old => old.unit === unit && old.isWatched === isWatched && old.wasQueued === wasQueued);
    if (list.every(isSaved)) return;
    await writeList(list, ports);
    if (this.#hasWaited) await this.#noteWait();
  }

  /** Notes which units have lost their job to a stop. Call this soon after it, so that their next stop shows too. */
  async reviewStops({ hasStoppedStack = false, isOpening = false } = {}): Promise<void> {
    await this.reviewBoundUnits({ isOpening });
    if (!this.#seen.some(({ isWatched }) => isWatched)) return;
    await this.#replace(await parkStoppedJobs(await this.#readAll(), this.#ports, { hasStoppedStack }));
  }

  /** Notes which units with BindsTo= have gone down. That changes no job, so call this at each look at the gate. */
  async reviewBoundUnits({ isOpening = false } = {}): Promise<void> {
    if (!this.#seen.some(mayBeBound)) return;
    await this.#replace(await parkBoundUnits(await this.#readAll(), this.#ports, { isOpening }));
  }

  /** A bound unit that somebody has started again will stop with the jobs too, so its next stop has to be judged. */
  async noteRestartedBoundUnits(): Promise<void> {
    const judged = this.#seen.filter(
      ({ unit, role, isWatched }) => role === 'needs' && isWatched && this.#bound.includes(unit),
    );
    if (judged.length === 0) return;
    const states = await this.#ports.systemd.list(judged.map(({ unit }) => unit));
    const running = judged.filter((_, place) => isUp(states[place]));
    await this.#replace(running.map(line => ({ ...line, isWatched: false, wasQueued: false })));
  }

  /**
   * Keeps the dependencies of the waiting units as they are: finished, running or stopped. It may reload systemd. Returns
   * false if no unit waits yet.
   */
  async prepareLateStart({ isStarting }: { readonly isStarting: boolean }): Promise<boolean> {
    const ports = this.#ports;
    const names = this.#seen.map(({ unit }) => unit);
    const parkable = this.#seen.filter(({ role }) => role !== 'beyond').map(({ unit }) => unit);
    if (parkable.length === 0) return false;
    await this.reviewStops();
    if (isStarting) {
      await spareFinishedOneshots(names, ports);
      return true;
    }

    await this.#noteWait();
    const watched = await readWatched(this.#seen, ports);
    const bound = this.#seen.filter(mayBeBound).map(({ unit }) => unit);
    await linkStandIns(watched, bound, ports);
    await spareFinishedOneshots(names, ports);
    await keepNeeded(await findNeededUnits(parkable, ports), ports);
    // One of the two steps above may have reloaded systemd already.
    if ((await withoutLink(watched, askOnce(ports.systemd))).length > 0) await ports.systemd.reload().catch(logError);
    // After parking, a reload stops the bound units.
    await this.reviewBoundUnits();
    return true;
  }

  /** Leaves all units that have waited to the next start of the cluster, no matter who makes it. */
  async leaveToNextStart(): Promise<void> {
    if (this.#seen.length === 0) return;
    await this.reviewStops();
    await writeParked(await this.#readAll(), this.#ports);
  }

  /** Starts what still has to start, now that the cluster runs, and empties the saved list. */
  async start({ hasStoppedStack }: { readonly hasStoppedStack: boolean }, signal: AbortSignal): Promise<void> {
    const ports = this.#ports;
    await this.load();
    if (this.#seen.length === 0) return;
    await this.reviewStops({ hasStoppedStack });
    // With the cluster, systemd has also stopped the units that need it.
    const asOwed = (line: ParkedUnit) =>
      hasStoppedStack && line.role === 'needs' ? { ...line, wasQueued: false } : line;
    const all = (await this.#readAll()).map(asOwed);
    const beyond = all.filter(({ role }) => role === 'beyond');
    const before = all.filter(({ role }) => role !== 'beyond');
    await startOwed(before, all, ports, signal);
    if ((await findOwed(beyond, ports.systemd)).length > 0) {
      const daemons = (await ports.systemd.list(clusterDaemons)).filter(isUp).map(({ name }) => name);
      await this.#letComeFirst(before, signal);
      // Somebody may have stopped the cluster meanwhile, and a request could start it again.
      if (!(await ports.systemd.list(daemons)).every(isUpOrStarting)) return this.leaveToNextStart();
    }
    await startOwed(beyond, all, ports, signal);
    await writeParked([], ports);
    // After a wait, `muster status` needs the stand-ins to tell a stopped unit from one that did not come up.
    if (all.some(isWatchedWhileWaiting) && (await readWaited(ports)).length === 0) await endStandIns(all, ports);
  }

  async #readAll(): Promise<ParkedUnit[]> {
    return mergeLists(await readParked(this.#ports), this.#seen);
  }

  async #replace(lines: readonly ParkedUnit[]): Promise<void> {
    if (lines.length === 0) return;
    this.#seen = replaceLines(
      this.#seen,
      lines.map(line => ({ ...line, wasQueued: true })),
    );
    await writeList(replaceLines(await this.#readAll(), lines), this.#ports);
  }

  async #noteWait(): Promise<void> {
    this.#hasWaited = true;
    if (this.#seen.some(isWatchedWhileWaiting)) await addToWaited(this.#seen, this.#ports);
  }

  /** Gives these units and their dependencies a stand-in. Returns all units that have one. */
  async #watch(lines: readonly ParkedUnit[]): Promise<string[]> {
    if (lines.length === 0) return [];
    const { systemd } = this.#ports;
    const known = await readWatched(this.#seen, this.#ports);
    // Before the link is made, a start of a unit does not bring its stand-in back.
    const startedAgain = (await systemd.list(await withEndedStandIn(known, systemd))).filter(isUpOrStarting);
    await Promise.all(startedAgain.map(({ name }) => startStandIn(name, systemd)));
    const units = lines.map(({ unit }) => unit);
    return watchUnits(units, known, this.#ports);
  }

  /** Watches what others have listed, once it is down. */
  async #watchRemaining(saved: readonly ParkedUnit[]): Promise<void> {
    const lines = saved.filter(line => isWatchedWhileWaiting(line) && !line.wasQueued && !line.isWatched);
    if (lines.length === 0) return;
    const states = await this.#ports.systemd.list(lines.map(({ unit }) => unit));
    const running = states.filter(isUpOrStarting).map(({ name }) => name);
    const known = await readWatched(saved, this.#ports);
    const down = lines.filter(({ unit }) => !running.includes(unit) && !known.includes(unit));
    const watched = await this.#watch(down);
    const added = down.map(({ unit }) => unit).filter(unit => watched.includes(unit));
    if (added.length === 0) return;

    const mark = (line: ParkedUnit): ParkedUnit => (added.includes(line.unit) ? { ...line, isWatched: true } : line);
    this.#seen = this.#seen.map(mark);
    await writeList((await readParked(this.#ports)).map(mark), this.#ports);
  }

  /** No order makes a failed web server wait for a parked mount any more, because remote-fs.target has been reached. */
  async #letComeFirst(first: readonly ParkedUnit[], signal: AbortSignal): Promise<void> {
    const { systemd, clock } = this.#ports;
    const starting = (await systemd.list(first.map(({ unit }) => unit))).filter(({ job }) => job !== undefined);
    const ends = starting.map(async ({ name }) => (await systemd.follow(name)).ended);
    await within(settleAll(ends), catchUpLimit, clock, signal);
  }

  #remember(units: readonly ParkedUnit[]): void {
    this.#seen = mergeLists(
      units.map(one => ({ ...one, wasQueued: true })),
      this.#seen,
    );
  }
}

/** muster starts its own services whatever happens, and muster-waiting.target shows a stop of a daemon. */
function isWatchedWhileWaiting({ unit, role }: ParkedUnit): boolean {
  return role !== 'own' && !clusterDaemons.includes(unit);
}

/** A unit that a daemon pulls in never starts without that daemon, whatever its own dependencies say. */
function asQueued(unit: QueuedUnit): ParkedUnit {
  const role = unit.comesWithDaemon && unit.role !== 'own' ? 'needs' : unit.role;
  return { ...unit, role, wasQueued: true };
}
