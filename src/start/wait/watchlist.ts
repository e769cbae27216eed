/**
 * Monitors all prerequisites. It begins to check each one once those in its `after` are done, and decides whether the
 * wait is over.
 */
import { getResourceManagerUnit } from '../../cluster/unit-names.ts';
import type { Prerequisite } from '../../config/config.ts';
import { withTimeout } from '../../lib/async.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Observation } from '../../prerequisites/condition.ts';
import { needsRunningPacemaker } from '../../prerequisites/spec.ts';
import { getClusterStackState, type RunContext } from '../context/run-context.ts';
import {
  checkGraceMs,
  computeEndOfFirstChecks,
  computeWaitStatus,
  decideWait,
  isBrokenOrLate,
  isStillAwaited,
  unblocksDependents,
  type PrerequisiteWaitStatus,
  type WaitDecision,
  type WaitStatusByPrerequisite,
} from './decide-wait.ts';
import { notCheckedYetObservation, PrerequisiteWatcher } from './watcher.ts';

/**
 * The cached state of a wait in which no required prerequisite is broken or late. It lets muster update only the
 * prerequisites that change.
 */
interface WaitCache {
  readonly awaited: ReadonlySet<string>;
  readonly deadlineAt: Milliseconds;
  readonly statuses: Map<string, PrerequisiteWaitStatus>;
  readonly open: Set<string>;
  /** For each prerequisite's name, the prerequisites that list it in their `after`. */
  readonly followers: ReadonlyMap<string, readonly { readonly watch: PrerequisiteWatcher }[]>;
  /** The position of each prerequisite in muster.yaml, so that events come in the order of the file. */
  readonly places: ReadonlyMap<PrerequisiteWatcher, number>;
}

export class PrerequisiteWatchlist {
  readonly #context: RunContext;
  #watches: ReadonlyMap<string, PrerequisiteWatcher>;
  #isWaiting = false;
  #cache: WaitCache | undefined;
  /** The prerequisites whose status may have changed since muster last decided whether the wait is over. */
  readonly #dirty = new Set<PrerequisiteWatcher>();

  constructor(context: RunContext) {
    this.#context = context;
    this.#watches = new Map(
      context.config.prerequisites.map(prerequisite => [prerequisite.name, this.#createWatch(prerequisite)]),
    );
    this.#repeatEarlierSkips();
  }

  /** `corosync -t` is the slowest check of a plain boot, so it runs while muster still reads systemd's jobs. */
  startImplicitChecks(): void {
    for (const watch of this.#filter(({ prerequisite, isOver }) => prerequisite.implicit && !isOver))
      watch.startChecks();
  }

  /**
   * Decides whether the wait for the `awaited` prerequisites is over, and reports changes. Also begins to check
   * prerequisites whose `after` entries are done.
   */
  decide(deadlineAt: Milliseconds, awaited: ReadonlySet<string>, { mustStart = false } = {}): WaitDecision {
    const cache = this.#cache;
    const isSameWait = cache?.awaited === awaited && cache.deadlineAt === deadlineAt;
    const continues = isSameWait && !mustStart && this.#context.ports.clock.now() < deadlineAt;
    const incremental = continues ? this.#decideIncrementally(cache) : undefined;
    return incremental ?? this.#decideAll(deadlineAt, awaited, mustStart);
  }

  #decideAll(deadlineAt: Milliseconds, awaited: ReadonlySet<string>, mustStart: boolean): WaitDecision {
    const { ports, config } = this.#context;
    const snapshots = () => Array.from(this.#watches, ([name, watch]) => watch.snapshot(awaited.has(name), mustStart));
    const decideNow = () => decideWait(snapshots(), ports.clock.now(), deadlineAt, config.onUnmet);
    for (const watch of this.#filter(({ name, isMuted }) => isMuted && awaited.has(name))) {
      watch.isMuted = false;
      watch.reportObservation();
    }

    this.#dirty.clear();
    let decision = decideNow();
    const all = [...this.#watches.values()];
    const begun = this.#beginDue(all, decision.statuses);
    if (begun.length > 0) {
      const before = decision.statuses;
      decision = decideNow();
      // A prerequisite's timeout may have passed since the first `decideNow` call. Mark those whose status has changed,
      // so that the next decision begins to check the prerequisites that come `after` them.
      for (const watch of all)
        if (before.get(watch.name)?.is !== decision.statuses.get(watch.name)?.is) this.#dirty.add(watch);
    }

    const { verdict, statuses } = decision;
    this.#isWaiting = verdict.is === 'waiting';
    const canCache = this.#isWaiting && !hasRequiredFailed(all, statuses);
    this.#cache = canCache ? createWaitCache(all, awaited, deadlineAt, statuses) : undefined;
    this.#report(all, statuses);
    return decision;
  }

  /**
   * Evaluates only the prerequisites that may have changed, because a long chain of `after` would otherwise evaluate
   * all of them once per link. Returns undefined if the wait may be over.
   */
  #decideIncrementally({
    awaited,
    deadlineAt,
    statuses,
    open,
    followers,
    places,
  }: WaitCache): WaitDecision | undefined {
    const inOrder = (watches: readonly PrerequisiteWatcher[]) =>
      [...new Set(watches)].sort((first, second) => (places.get(first) ?? 0) - (places.get(second) ?? 0));
    const update = (watch: PrerequisiteWatcher) => {
      const isAwaited = awaited.has(watch.name);
      const status = computeWaitStatus(watch.snapshot(isAwaited, false), this.#context.ports.clock.now(), deadlineAt);
      statuses.set(watch.name, status);
      if (isAwaited && isStillAwaited(status.is)) open.add(watch.name);
      else open.delete(watch.name);
    };

    const dirty = [...this.#dirty].filter(watch => places.has(watch));
    this.#dirty.clear();
    dirty.forEach(update);

    const next = dirty.flatMap(({ name }) => followers.get(name) ?? []).map(({ watch }) => watch);
    const begun = this.#beginDue(inOrder(next), statuses);
    begun.forEach(update);

    const changed = inOrder([...dirty, ...begun]);
    if (open.size === 0 || hasRequiredFailed(changed, statuses)) return undefined;

    this.#report(changed, statuses);
    const limits = changed
      .map(({ name }) => statuses.get(name))
      .map(status => (status && 'until' in status ? status.until : Infinity));
    return { verdict: { is: 'waiting', wakeAt: Math.min(deadlineAt, ...limits) }, statuses };
  }

  /** Begins to check the prerequisites whose `after` entries are all done, and returns them. */
  #beginDue(candidates: readonly PrerequisiteWatcher[], statuses: WaitStatusByPrerequisite): PrerequisiteWatcher[] {
    const isDone = (name: string) => unblocksDependents(this.#watches.get(name)?.prerequisite, statuses.get(name));
    const canBeChecked = ({ after, spec }: Prerequisite): boolean =>
      after.every(isDone) && (!needsRunningPacemaker(spec) || hasClusterStarted(this.#context));
    const due = candidates.filter(
      watch => watch.watchedAt === undefined && !watch.isOver && canBeChecked(watch.prerequisite),
    );
    for (const watch of due) {
      const earlier = watch.prerequisite.after.flatMap(name => this.#watches.get(name) ?? []);
      watch.begin(earlier, () => this.#isWaiting);
      this.#dirty.add(watch);
    }
    return due;
  }

  #report(watches: readonly PrerequisiteWatcher[], statuses: WaitStatusByPrerequisite): void {
    for (const watch of watches) {
      const status = statuses.get(watch.name);
      if (!watch.isMuted && !watch.isOver) watch.reportStatus(status);
      // A `waiting` or `settling` prerequisite changes its status when its time is up, even without a new check result.
      // So evaluate it again at the next decision.
      if (status && 'until' in status) this.#dirty.add(watch);
    }
  }

  #createWatch(prerequisite: Prerequisite): PrerequisiteWatcher {
    return new PrerequisiteWatcher(this.#context, prerequisite, watch => this.#dirty.add(watch));
  }

  /**
   * Just before a start, repeats the checks that may be outdated: the met ones of `awaited`, and the unmet ones of
   * `wanted`. Returns true if it checked any, and the caller must then decide again.
   */
  async refresh(since: Milliseconds, awaited: ReadonlySet<string>, wanted?: ReadonlySet<string>): Promise<boolean> {
    const { ports, stop } = this.#context;
    const again = this.#filter(watch => awaited.has(watch.name) && watch.needsRefresh(since));
    const unmet = this.#filter(watch => wanted?.has(watch.name) === true && watch.mayBeMetSince(since));
    await Promise.all([
      ...again.map(watch => watch.refresh()),
      ...unmet.map(watch => withTimeout(watch.recheck(), checkGraceMs, ports.clock, stop.signal)),
    ]);
    return again.length + unmet.length > 0;
  }

  /**
   * Checks the prerequisites only once, because the cluster is already up, and returns the unmet ones. It leaves out
   * the `awaited` ones, which later services need and muster continues to watch.
   */
  async checkOnce(awaited: ReadonlySet<string>, skipReason: string): Promise<string[]> {
    const others = this.#filter(watch => !awaited.has(watch.name) && !watch.isSkipped);
    PrerequisiteWatcher.end(others);
    // Delay these checks by one turn of the event loop, so that the services are started and verified first.
    const nextTick = this.#context.ports.clock.sleep(0, this.#context.stop.signal);
    await Promise.all([nextTick, ...others.map(watch => watch.checkOnce(nextTick, skipReason))]);
    return others.filter(({ observation }) => observation.status !== 'met').map(({ name }) => name);
  }

  /** Stops reporting changes of these prerequisites until muster waits for them again. Their checks continue. */
  mute(names: ReadonlySet<string>): void {
    for (const [name, watch] of this.#watches) watch.isMuted ||= names.has(name);
    this.#cache = undefined;
  }

  /**
   * Stops checking all prerequisites except `names`. Reports as skipped those that were last shown as still waiting.
   */
  keepOnly(names: ReadonlySet<string>): void {
    const others = this.#filter(watch => !names.has(watch.name) && !watch.isOver);
    PrerequisiteWatcher.end(others);
    const reason = 'not waited for, because the service that requires it is already running';
    for (const { name, isMuted, reportedStatus } of others) {
      if (!isMuted && isStillAwaited(reportedStatus))
        this.#context.emit({ type: 'prerequisite-skipped', name, reason });
    }
  }

  /** Obeys `muster skip`, unless the prerequisite is unknown, left out already, or met at this moment. */
  skip(name: string, by: string): void {
    const watch = this.#watches.get(name);
    if (watch?.isSkipped !== false || watch.reportedStatus === 'holds') return;
    watch.skip({ reason: `muster skip was run by ${by}`, by });
    this.#context.progress.earlierRuns.record('skipped', `${name}\t${by}`);
  }

  /** The administrator does not choose when a run of the boot ends, so a skip also counts in the next one. */
  #repeatEarlierSkips(): void {
    for (const record of this.#context.progress.earlierRuns.list('skipped')) {
      const [name = '', by = ''] = record.split('\t');
      this.skip(name, by);
    }
  }

  /**
   * Applies the prerequisites of a reloaded muster.yaml. Unchanged ones keep their check results and timers. The old
   * checks of changed or removed ones end.
   */
  replace(prerequisites: readonly Prerequisite[]): void {
    const watches = new Map<string, PrerequisiteWatcher>();
    for (const prerequisite of prerequisites) {
      const old = this.#watches.get(prerequisite.name);
      const watch = old && isEqualAsJson(old.prerequisite, prerequisite) ? old : this.#createWatch(prerequisite);
      const skip = this.#context.progress.skippedPrerequisites.get(prerequisite.name);
      if (skip && watch !== old) watch.skip(skip);
      watches.set(prerequisite.name, watch);
    }
    PrerequisiteWatcher.end(this.#filter(watch => watch !== watches.get(watch.name)));
    this.#watches = watches;
    this.#cache = undefined;
  }

  /** Stops checking all prerequisites, without reporting anything. */
  stopAll(): void {
    PrerequisiteWatcher.end(this.#watches.values());
  }

  /** Resolves once this prerequisite has a result that is newer than the call. */
  async recheck(name: string): Promise<void> {
    await this.#watches.get(name)?.recheck();
  }

  getObservation(name: string): Observation {
    return this.#watches.get(name)?.observation ?? notCheckedYetObservation;
  }

  /** Returns those of the `names` that are met or skipped. Unlike `decide`, it begins no check and reports nothing. */
  listMet(names: ReadonlySet<string>): ReadonlySet<string> {
    const now = this.#context.ports.clock.now();
    const isMet = (watch: PrerequisiteWatcher): boolean =>
      ['holds', 'skipped'].includes(computeWaitStatus(watch.snapshot(false, false), now, Infinity).is);
    return new Set(this.#filter(watch => names.has(watch.name) && isMet(watch)).map(({ name }) => name));
  }

  findEndOfFirstChecks(names: ReadonlySet<string>): Milliseconds {
    return computeEndOfFirstChecks(
      this.#filter(({ name }) => names.has(name)).map(watch => watch.snapshot(false, false)),
    );
  }

  #filter(test: (watch: PrerequisiteWatcher) => boolean): PrerequisiteWatcher[] {
    return [...this.#watches.values()].filter(test);
  }
}

/**
 * A check of a resource before the cluster has started would only cost processes and use up the `timeout`. This stays
 * true while systemd restarts pacemaker, because nothing would begin the check afterwards.
 */
function hasClusterStarted(context: RunContext): boolean {
  return (
    getClusterStackState(context) === 'running' || context.progress.handled.has(getResourceManagerUnit(context.config))
  );
}

function hasRequiredFailed(watches: readonly PrerequisiteWatcher[], statuses: WaitStatusByPrerequisite): boolean {
  return watches.some(({ name, prerequisite }) => prerequisite.required && isBrokenOrLate(statuses.get(name)?.is));
}

function createWaitCache(
  all: readonly PrerequisiteWatcher[],
  awaited: ReadonlySet<string>,
  deadlineAt: Milliseconds,
  statuses: WaitStatusByPrerequisite,
): WaitCache {
  const links = all.flatMap(watch => watch.prerequisite.after.map(earlier => ({ earlier, watch })));
  return {
    awaited,
    deadlineAt,
    statuses: new Map(statuses),
    open: new Set([...awaited].filter(name => isStillAwaited(statuses.get(name)?.is))),
    followers: Map.groupBy(links, ({ earlier }) => earlier),
    places: new Map(all.map((watch, place) => [watch, place])),
  };
}

/**
 * True if two parsed parts of muster.yaml are equal. Comparing their JSON is enough, because the parser always gives
 * plain data with keys in the same order.
 */
export const isEqualAsJson = (first: unknown, second: unknown): boolean =>
  JSON.stringify(first) === JSON.stringify(second);
