/**
 * Keeps the list of waiting units in step with systemd's queue. muster writes it long before it parks, because a stop
 * of the cluster makes systemd drop these jobs or run them too early.
 */
import { clusterDaemons, sbds } from '../cluster/units.ts';
import { settleAll, within } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { Ports } from '../ports.ts';
import { unitsBeyondTheBoot, type JobGraph, type QueuedUnit } from './behind-the-gate.ts';
import { mergeLists, readParked, writeList, writeParked, type ParkedUnit } from './parked-list.ts';
import { boundUnits, startOwed } from './parking.ts';
import { standInOf, stoppedWhileParked, watchedOf } from './stand-ins.ts';
import { isOfMuster } from './units.ts';

type WaitingPorts = Pick<Ports, 'clock' | 'files' | 'systemd'>;

/** A dependency that has gone down within this time may be why a unit has lost its job. */
const lately: Milliseconds = 5000;
/** The units after the boot's targets wait at most this long for the parked ones. */
const catchUpLimit: Milliseconds = 30_000;

export class WaitingUnits {
  readonly #ports: WaitingPorts;
  /** All units that have waited in this run. muster-unpark.service empties the saved list even if corosync then fails. */
  #seen: ParkedUnit[] = [];
  /** The units that have a job behind the gate, with the first job that this run has seen of each. */
  readonly #jobs = new Map<string, number>();
  /** The parked units with a stand-in. muster-unpark.service may take them off the saved list before muster has looked. */
  #watched: readonly string[] = [];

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
    this.#watched = [...new Set([...this.#watched, ...watchedOf(saved)])];
  }

  /** Lists the units whose jobs wait behind the gate. */
  async add(queued: readonly QueuedUnit[], graph: JobGraph): Promise<void> {
    const ports = this.#ports;
    const ofTheSite = queued.filter(({ unit }) => !isOfMuster(unit) && !sbds.includes(unit));
    const [beyond, bound] = await Promise.all([unitsBeyondTheBoot(graph, ports.systemd), boundUnits(queued, ports)]);
    const found = [...ofTheSite.map(asQueued), ...beyond];
    for (const { unit, id } of [...graph.values()].flat()) if (!this.#jobs.has(unit)) this.#jobs.set(unit, id);

    const saved = await readParked(ports);
    const lines = found.map(one => saved.find(({ unit }) => unit === one.unit) ?? one);
    const list = mergeLists(mergeLists(lines, bound), saved);
    this.#remember(list);
    if (list.length > saved.length) await writeList(list, ports);
  }

  /** Forgets the units that somebody has stopped one by one, so that they stay down. */
  async dropStopped(): Promise<void> {
    const jobless = await this.#withoutJobBesideDaemons();
    if (jobless.length === 0) return;

    // Read the list after the jobs, because another process that parks marks each unit before it takes its job.
    const saved = await readParked(this.#ports);
    const stopped: string[] = [];
    for (const unit of jobless) {
      this.#jobs.delete(unit);
      const isParked = saved.some(one => one.unit === unit && !one.wasQueued);
      if (!isParked && !(await this.#lacksDependency(unit, stopped))) stopped.push(unit);
    }
    await this.#forget(new Set(stopped));
  }

  /** Does the same for parked units. Call this before a start, because a later stop of the cluster reaches them all. */
  async dropStoppedWhileParked(): Promise<void> {
    const watched = this.#watched;
    this.#watched = [];
    if (watched.length > 0) await this.#forget(await stoppedWhileParked(watched, this.#ports.systemd));
  }

  /** Leaves all units that have waited to the next start of the cluster, no matter who makes it. */
  async leaveToNextStart(): Promise<void> {
    if (this.#seen.length > 0) await writeParked(mergeLists(await readParked(this.#ports), this.#seen), this.#ports);
  }

  /** Starts what still has to start, now that the cluster runs, and empties the saved list. */
  async start({ hasStoppedStack }: { readonly hasStoppedStack: boolean }, signal: AbortSignal): Promise<void> {
    await this.load();
    await this.dropStoppedWhileParked();
    const saved = await readParked(this.#ports);
    // With the cluster, systemd has also stopped the units that need it.
    const asOwed = (one: ParkedUnit) => (hasStoppedStack && one.role === 'needs' ? { ...one, wasQueued: false } : one);
    const all = mergeLists(saved, this.#seen).map(asOwed);
    const beyond = all.filter(({ role }) => role === 'beyond');
    const before = all.filter(one => !beyond.includes(one));
    await startOwed(before, this.#ports);
    await this.#letComeFirst(before, beyond, signal);
    await startOwed(beyond, this.#ports);
    if (this.#seen.length > 0) await writeParked([], this.#ports);
    for (const { unit } of all.filter(({ isWatched }) => isWatched))
      await this.#ports.systemd.stopAlone(standInOf(unit));
  }

  async #forget(units: ReadonlySet<string>): Promise<void> {
    if (units.size === 0) return;
    const stays = ({ unit }: ParkedUnit) => !units.has(unit);
    const watched = this.#seen.filter(one => one.isWatched && !stays(one));
    this.#seen = this.#seen.filter(stays);
    await writeList((await readParked(this.#ports)).filter(stays), this.#ports);
    for (const { unit } of watched) await this.#ports.systemd.stopAlone(standInOf(unit));
  }

  /** No order makes a failed web server wait for a parked mount any more, because remote-fs.target has been reached. */
  async #letComeFirst(first: readonly ParkedUnit[], then: readonly ParkedUnit[], signal: AbortSignal): Promise<void> {
    const { systemd, clock } = this.#ports;
    const statesOf = (units: readonly ParkedUnit[]) => systemd.list(units.map(({ unit }) => unit));
    if (!(await statesOf(then)).some(({ activeState }) => activeState === 'failed')) return;

    const starting = (await statesOf(first)).filter(({ job }) => job !== undefined);
    const ends = starting.map(async ({ name }) => (await systemd.follow(name)).ended);
    await within(settleAll(ends), catchUpLimit, clock, signal);
  }

  #remember(units: readonly ParkedUnit[]): void {
    this.#seen = mergeLists(
      units.map(one => ({ ...one, wasQueued: true })),
      this.#seen,
    );
  }

  /** Returns the units that have lost their job although the daemons still have theirs. One call shows both. */
  async #withoutJobBesideDaemons(): Promise<string[]> {
    const units = this.#seen.map(({ unit }) => unit).filter(unit => this.#jobs.has(unit));
    if (units.every(unit => clusterDaemons.includes(unit))) return [];

    const states = await this.#ports.systemd.list(units);
    const daemons = states.filter(({ name }) => clusterDaemons.includes(name));
    if (daemons.length === 0 || daemons.some(({ name, job }) => job?.id !== this.#jobs.get(name))) return [];
    return states
      .filter(({ job, activeState }) => job?.type !== 'start' && activeState === 'inactive')
      .map(({ name }) => name);
  }

  /** True if the unit may have lost its job to a dependency that went down or did not come, such as a disk of the late storage. */
  async #lacksDependency(unit: string, stopped: readonly string[]): Promise<boolean> {
    const { systemd, clock } = this.#ports;
    const { requires, bindsTo } = await systemd.unit(unit);
    const names = [...requires, ...bindsTo].filter(name => !stopped.includes(name));
    const needed = await Promise.all(names.map(name => systemd.unit(name)));
    return needed.some(({ job, activeState, inactiveExitAt, inactiveEnterAt }) => {
      if (activeState === 'failed' || job?.type === 'stop') return true;
      if (inactiveEnterAt > 0 && clock.now() < inactiveEnterAt + lately) return true;
      return activeState === 'inactive' && inactiveExitAt === 0 && job === undefined;
    });
  }
}

/** A unit that a daemon pulls in never starts without that daemon, whatever its own dependencies say. */
function asQueued(unit: QueuedUnit): ParkedUnit {
  const role = unit.comesWithDaemon && unit.role !== 'own' ? 'needs' : unit.role;
  return { ...unit, role, wasQueued: true };
}
