/** Watches the prerequisites, keeps their latest observations for the judge, and reports changes as events. */
import type { Prerequisite } from '../config/config.ts';
import { withHint, type Condition, type Observation } from '../kinds/condition.ts';
import { ignoreAbort, untilAborted } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { isBoot, isRestarted, type RunContext } from './context.ts';
import { isOpen, isSettled, judge, type Judgement, type Standing, type Standpoint } from './judge.ts';
import { repeatAction, startPrerequisite } from './prompting.ts';

const notYet: Observation = { status: 'unknown', reason: 'not checked yet' };
/** A met prerequisite may show a new offset or count at each check, and a wait may last for hours. */
const detailsEvery: Milliseconds = 60_000;

/** One prerequisite: what was seen of it, and what of that has been reported. */
class Watch {
  readonly name: string;
  readonly prerequisite: Prerequisite;
  /** The latest observation, with the notes. */
  observation = notYet;
  watchedAt: Milliseconds | undefined;
  /** The standpoint that was reported last. */
  told: Standpoint['is'] = 'pending';
  /** A hushed prerequisite is still watched, but not reported. */
  hushed = false;
  /** A dry run has skipped it, because only a start would meet it. */
  needsStart = false;
  readonly #context: RunContext;
  readonly #condition: Condition;
  readonly #end = new AbortController();
  /** Why the start of its units failed. */
  readonly #notes = new Set<string>();
  #seen = { observation: notYet, at: -Infinity };
  #reported = { observation: notYet, at: -Infinity };
  #caughtUpAt = -Infinity;
  #metSince: Milliseconds | undefined;
  #firstMetAt: Milliseconds | undefined;
  /** The last reason why it was not met. */
  #lostBy = '';
  /** An optional unit that has failed. muster starts it again, but nothing waits for that. */
  #failure: Observation | undefined;

  constructor(context: RunContext, prerequisite: Prerequisite) {
    this.name = prerequisite.name;
    this.prerequisite = prerequisite;
    this.#context = context;
    const { spec, polling, required } = prerequisite;
    // An optional combination is given up when it is broken, so its failed part has to count as that.
    const startsAgain = isBoot(context) && (required || spec.kind === 'unit');
    this.#condition = context.probes.condition(spec, { ...polling, startsAgain });
  }

  get isLeftOut(): boolean {
    return this.#context.done.leftOut.has(this.name);
  }

  get isOver(): boolean {
    return this.#end.signal.aborted || this.isLeftOut;
  }

  standing(awaited: boolean, mustStart: boolean): Standing {
    const { name, required, after, timeout, stable } = this.prerequisite;
    const times = { watchedAt: this.watchedAt, metSince: this.#metSince, firstMetAt: this.#firstMetAt };
    const { status } = this.observation;
    const looked = this.#seen.at !== -Infinity;
    const waiting = { awaited, leftOut: this.isLeftOut, isCutShort: mustStart && awaited && !required };
    return { name, required, after, timeout, stable, status, looked, ...waiting, ...times };
  }

  /** Starts its units, if it has any, and watches it. `unproved` is an earlier prerequisite with `needsStart`. */
  begin(unproved: string | undefined, isAwaited: () => boolean): void {
    const { signal } = this.#end;
    const watch = () => signal.aborted || this.#condition.watch((seen, at) => this.#observe(seen, at), signal);
    this.watchedAt = this.#context.ports.clock.now();
    this.#context.emit({ type: 'prerequisite-watched', name: this.name });
    const { starts = [], actions = [] } = this.#condition;
    if (starts.length + actions.length === 0 && unproved === undefined) watch();
    // Watch only once systemd has the job, because an earlier failure of the unit is no reason to give up.
    else this.#start(unproved, isAwaited, signal).then(watch).catch(ignoreAbort(signal));
  }

  async #start(unproved: string | undefined, isAwaited: () => boolean, signal: AbortSignal): Promise<void> {
    const note = (text: string) => {
      this.#notes.add(text);
      if (this.observation.status !== 'met' && !signal.aborted) this.#observe(this.#seen.observation, this.#seen.at);
    };
    const prompted = { note, isAwaited, signal };
    const { dryRun } = this.#context;
    const { starts = [], actions = [] } = this.#condition;
    if (actions.length > 0 && !dryRun) {
      const isMet = (await this.#condition.look(signal)).status === 'met';
      for (const action of actions) repeatAction(this.#context, action, prompted, isMet).catch(ignoreAbort(signal));
    }
    const started = await Promise.all(starts.map(unit => startPrerequisite(this.#context, unit, prompted)));
    const wouldStart = started.includes('would-start') || (dryRun && actions.length > 0);
    const follows = unproved && `comes after ${unproved}, so it is not waited for either`;
    const why = wouldStart ? 'would be started by muster, so it is not waited for' : follows;
    if (why === undefined) return;
    // A dry run starts nothing. So it checks once, and skips the prerequisite unless it is met or broken anyway.
    const { status, reason } = await this.#condition.look(signal);
    if (signal.aborted || status === 'met' || status === 'broken') return;
    this.needsStart = true;
    this.leaveOut({ reason: `${why}: ${reason}` });
    this.#context.wakeup.poke();
  }

  /** Further starts of an optional unit that has failed must not open the wait for it again. */
  #unlessGivenUp(seen: Observation): Observation {
    if (this.prerequisite.required || !isBoot(this.#context) || !this.#condition.starts?.length) return seen;
    if (seen.status === 'met') this.#failure = undefined;
    else if (seen.status === 'broken' || seen.why === 'started-again') this.#failure = { ...seen, status: 'broken' };
    return this.#failure ?? seen;
  }

  #observe(observed: Observation, at = this.#context.ports.clock.now()): void {
    const { ports, done, wakeup } = this.#context;
    const seen = this.#unlessGivenUp(observed);
    // Until it requests a service, a restarted run waits for what is broken, because an administrator may repair it.
    const mayBeMended = this.prerequisite.required && isRestarted(this.#context) && done.isUntouched;
    const status = seen.status === 'broken' && mayBeMended ? 'unmet' : seen.status;
    const isNews = status !== this.observation.status || this.#seen.at === -Infinity;
    this.#seen = { observation: { ...seen, status }, at };
    if (status === 'met') {
      this.#metSince ??= ports.clock.now();
      this.#firstMetAt ??= this.#metSince;
      this.observation = seen;
    } else {
      this.#metSince = undefined;
      this.#lostBy = [seen.reason, ...this.#notes].join('; ');
      this.observation = { ...seen, status, reason: this.#lostBy };
    }
    this.tellObservation();
    // A new reason alone does not matter to the judge, and many polled prerequisites bring one all the time.
    if (isNews) wakeup.poke();
  }

  tellObservation(): void {
    const { status, reason, hint } = this.observation;
    const { observation: last, at } = this.#reported;
    const now = this.#context.ports.clock.now();
    if (this.hushed || (status === last.status && reason === last.reason && hint === last.hint)) return;
    if (status === 'met' && last.status === 'met' && now - at < detailsEvery) return;
    this.#reported = { observation: this.observation, at: now };
    this.#context.emit({ type: 'prerequisite-observed', name: this.name, status, reason, ...withHint(hint) });
  }

  tellStandpoint(point: Standpoint | undefined): void {
    const { name, told: before } = this;
    if (!point || point.is === before) return;
    const { emit } = this.#context;
    const { status, reason } = this.observation;
    this.told = point.is;
    // With `stable`, a lost prerequisite may be back already, but it must stay met for that time again.
    const lostBy = status === 'met' ? `for a moment: ${this.#lostBy}` : reason;
    if (before === 'holds') emit({ type: 'prerequisite-lost', name, reason: lostBy });
    if (point.is === 'holds') emit({ type: 'prerequisite-met', name });
    if (point.is === 'broken') emit({ type: 'prerequisite-broken', name, reason });
    if (point.is === 'late') emit({ type: 'prerequisite-late', name, limit: point.limit });
  }

  /** A check after `since` counts as fresh, because slow checks would otherwise repeat endlessly. */
  needsRefresh(since: Milliseconds): boolean {
    if (this.isLeftOut || this.observation.status !== 'met') return false;
    if (this.#condition.catchUp && this.#caughtUpAt < since) return true;
    return this.#isOld() && this.#seen.at < since;
  }

  async refresh(): Promise<void> {
    const { ports, stop } = this.#context;
    const { catchUp } = this.#condition;
    this.#caughtUpAt = ports.clock.now();
    if (catchUp) await untilAborted(catchUp(), stop.signal);
    if (this.#isOld()) this.#observe(await this.#condition.look(stop.signal));
  }

  #isOld(): boolean {
    const { freshFor } = this.#condition;
    // A single check cannot prove that something is `stable`.
    const isSingle = this.prerequisite.stable > 0 && this.#seen.at <= (this.#metSince ?? 0);
    return freshFor !== undefined && (this.#context.ports.clock.now() - this.#seen.at > freshFor || isSingle);
  }

  async lookOnce(turn: Promise<void>): Promise<void> {
    const { emit, stop } = this.#context;
    if (this.watchedAt === undefined) emit({ type: 'prerequisite-watched', name: this.name });
    // This includes a prerequisite whose watch has ended during its first check.
    if (this.#seen.at === -Infinity) {
      await turn;
      this.#observe(await this.#condition.look(stop.signal));
    }
    const reason = 'not waited for, because the cluster is already running';
    if (this.observation.status === 'met') this.tellStandpoint({ is: 'holds' });
    else emit({ type: 'prerequisite-skipped', name: this.name, reason });
  }

  leaveOut(left: { readonly reason: string; readonly by?: string }): void {
    this.#context.done.leftOut.set(this.name, left);
    Watch.end([this]);
    this.#context.emit({ type: 'prerequisite-skipped', name: this.name, ...left });
  }

  /** All share one reason, because it is slow to construct an Error for each of a thousand watches. */
  static end(watches: Iterable<Watch>): void {
    const reason = new Error('nothing waits for it');
    for (const watch of watches) watch.#end.abort(reason);
  }
}

export class Watchlist {
  readonly #context: RunContext;
  #watches: ReadonlyMap<string, Watch>;
  #isWaiting = false;

  constructor(context: RunContext) {
    this.#context = context;
    this.#watches = new Map(context.config.prerequisites.map(each => [each.name, new Watch(context, each)]));
  }

  /** Begins the watches whose turn has come, judges the `awaited` prerequisites, and reports what has changed. */
  judge(deadlineAt: Milliseconds, awaited: ReadonlySet<string>, { mustStart = false } = {}): Judgement {
    const { ports, config } = this.#context;
    const standings = () => Array.from(this.#watches, ([name, watch]) => watch.standing(awaited.has(name), mustStart));
    const judgeNow = () => judge(standings(), ports.clock.now(), deadlineAt, config.onUnmet);
    for (const watch of this.#where(({ name, hushed }) => hushed && awaited.has(name))) {
      watch.hushed = false;
      watch.tellObservation();
    }
    let judgement = judgeNow();
    const isPast = (name: string) => isSettled(this.#watches.get(name)?.prerequisite, judgement.standpoints.get(name));
    const due = this.#where(one => one.watchedAt === undefined && !one.isOver && one.prerequisite.after.every(isPast));
    for (const watch of due) {
      const unproved = watch.prerequisite.after.find(name => this.#watches.get(name)?.needsStart);
      watch.begin(unproved, () => this.#isWaiting);
    }
    if (due.length > 0) judgement = judgeNow();
    this.#isWaiting = judgement.verdict.is === 'waiting';
    for (const [name, watch] of this.#watches) {
      if (!watch.hushed && !watch.isOver) watch.tellStandpoint(judgement.standpoints.get(name));
    }
    return judgement;
  }

  /**
   * The last check before a start, in parallel: repeats observations that are older than their `freshFor`, and lets
   * conditions with a `catchUp` catch up. Returns true if there were any. The caller must judge again then.
   */
  async refresh(since: Milliseconds, awaited: ReadonlySet<string>): Promise<boolean> {
    const again = this.#where(watch => awaited.has(watch.name) && watch.needsRefresh(since));
    await Promise.all(again.map(watch => watch.refresh()));
    return again.length > 0;
  }

  /** For a stack that is up already: ends all watches but the `awaited` ones with one check. Returns the unmet ones. */
  async lookOnce(awaited: ReadonlySet<string>): Promise<string[]> {
    const others = this.#where(watch => !awaited.has(watch.name) && !watch.isLeftOut);
    Watch.end(others);
    // The services go first, because their start must not wait and their verification takes longest.
    const turn = this.#context.ports.clock.sleep(0, this.#context.stop.signal);
    await Promise.all([turn, ...others.map(watch => watch.lookOnce(turn))]);
    return others.filter(({ observation }) => observation.status !== 'met').map(({ name }) => name);
  }

  /** Reports nothing of these until they are awaited again. */
  hush(names: ReadonlySet<string>): void {
    for (const [name, watch] of this.#watches) watch.hushed ||= names.has(name);
  }

  /** Ends all other watches. A reported prerequisite that is still open counts as skipped. */
  keepOnly(names: ReadonlySet<string>): void {
    const others = this.#where(watch => !names.has(watch.name) && !watch.isOver);
    Watch.end(others);
    const reason = 'not waited for, because the service that requires it is already running';
    for (const { name, hushed, told } of others) {
      if (!hushed && isOpen(told)) this.#context.emit({ type: 'prerequisite-skipped', name, reason });
    }
  }

  /** Obeys `muster skip`, unless the prerequisite is unknown, left out already, or met at this moment. */
  skip(name: string, by: string): void {
    const watch = this.#watches.get(name);
    if (watch?.isLeftOut === false && watch.told !== 'holds')
      watch.leaveOut({ reason: `muster skip was run by ${by}`, by });
  }

  /** Unchanged prerequisites keep their watch and their times. The other watches end. */
  replace(prerequisites: readonly Prerequisite[]): void {
    const watches = new Map<string, Watch>();
    for (const each of prerequisites) {
      const old = this.#watches.get(each.name);
      const watch = old && sameContent(old.prerequisite, each) ? old : new Watch(this.#context, each);
      const left = this.#context.done.leftOut.get(each.name);
      if (left && watch !== old) watch.leaveOut(left);
      watches.set(each.name, watch);
    }
    Watch.end(this.#where(watch => watch !== watches.get(watch.name)));
    this.#watches = watches;
  }

  /** Ends all watches without reporting anything. */
  abandon(): void {
    Watch.end(this.#watches.values());
  }

  observationOf(name: string): Observation {
    return this.#watches.get(name)?.observation ?? notYet;
  }

  #where(test: (watch: Watch) => boolean): Watch[] {
    return [...this.#watches.values()].filter(test);
  }
}

/** Compares parts of two files. Both come from the same reader, so they are plain data with keys in the same order. */
export const sameContent = (one: unknown, other: unknown): boolean => JSON.stringify(one) === JSON.stringify(other);
