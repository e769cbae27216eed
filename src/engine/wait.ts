/**
 * The waits for prerequisites. Each is a loop that asks the judge and then sleeps until something changes. All must be
 * met at the same moment, so a prerequisite that is lost meanwhile is waited for again.
 *
 * The gate is the last point before muster requests the cluster. gate.ts tells whether systemd's jobs keep it shut.
 */
import { behindTheCluster, corosync } from '../cluster/units.ts';
import type { Config, Prerequisite, Service } from '../config/config.ts';
import { behindTheGate, servicesBehindTheCluster } from '../config/plan.ts';
import { describeSpec } from '../kinds/spec.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { mostNamed } from '../lib/text.ts';
import { isUp, type UnitState } from '../systemd/systemd.ts';
import { whyNotLoaded } from '../systemd/failures.ts';
import type { BootQueue } from './boot-queue.ts';
import { isRestarted, stackOf, type RunContext, type RunSettings, type StackState } from './context.ts';
import { failedBy, type Ending } from './ending.ts';
import type { RunPlan } from './event.ts';
import { PeerFollower } from './follow-peers.ts';
import { blockedEnding, type Gate } from './gate.ts';
import { isOpen, isUnmet, type WaitStatuses, type Unmet } from './decide-wait.ts';
import type { HeldByStop } from './stop-orders.ts';
import type { Verification } from './verify.ts';
import { sameContent, Watchlist } from './watchlist.ts';

/** `go`: all are met and nothing is queued ahead. A state of the stack means that somebody else has started it. */
type Waited = 'go' | Exclude<StackState, 'down'> | Ending;

/** The waits of one attempt of the stack. They decide nothing about a prerequisite: judge.ts does. */
export class Waits {
  readonly watchlist: Watchlist;
  readonly queue: BootQueue;
  /** The prerequisites that the run went on without: optional or skipped ones. */
  missing = new Set<string>();
  readonly #context: RunContext;
  readonly #peers: PeerFollower;
  /** Set when the gate is passed for the first time. */
  #passed: { readonly gate: Gate; readonly missing: readonly string[] } | undefined;
  /** The deadline is for all waits at the gate together, without the pause after a crash. */
  #spent: Milliseconds = 0;
  /** The names that the current wait has reported last. */
  #told = '';

  constructor(context: RunContext, queue: BootQueue) {
    this.#context = context;
    this.queue = queue;
    this.watchlist = new Watchlist(context);
    this.#peers = new PeerFollower(context);
  }

  /** Waits until every required prerequisite is met at the same moment, and the gate is open. */
  async atTheGate(gate: Gate, heldByStop?: HeldByStop): Promise<Waited> {
    const { ports, orders, progress } = this.#context;
    const began = Math.max(ports.clock.now(), progress.pausedUntil);
    orders.accept(this.#passed ? ['skip'] : ['skip', 'reload']);
    try {
      for (;;) {
        this.queue.startWaiting();
        const waited = await this.#untilOpen(gate, began + this.#context.config.deadline - this.#spent, heldByStop);
        if (waited !== 'reloaded') return waited;
      }
    } finally {
      orders.accept([]);
      this.#peers.watchIf(false);
      this.#spent += ports.clock.now() - began;
    }
  }

  /** Another attempt of corosync has to pass the gate again. Returns an ending if it must not be made. */
  async beforeRetry(): Promise<Ending | undefined> {
    if (!this.#passed) return undefined;
    this.missing = new Set(this.#passed.missing);
    const waited = await this.atTheGate(this.#passed.gate);
    if (typeof waited === 'object') return waited;
    this.queue.startAgain();
    return undefined;
  }

  async #untilOpen(gate: Gate, deadlineAt: Milliseconds, heldByStop?: HeldByStop): Promise<Waited | 'reloaded'> {
    const context = this.#context;
    const { config, ports, unitStates, progress, emit } = context;
    const isFirst = !this.#passed;
    const behind = behindTheGate(config);
    const ofTheGate = config.prerequisites.filter(({ name }) => !behind.has(name));
    const all = new Set(ofTheGate.map(({ name }) => name));
    // The failed start has cost time, so a retry does not wait for an optional prerequisite that was lost meanwhile.
    const awaited = isFirst ? all : new Set(ofTheGate.filter(({ required }) => required).map(({ name }) => name));
    // In a chain, the last one stays open longest, so each search below ends at its first step.
    const lastFirst = ofTheGate.filter(({ name }) => awaited.has(name)).toReversed();
    const optional = lastFirst.filter(({ required }) => !required);
    // Only the first wait is staggered.
    let startAt = isFirst ? undefined : 0;
    let wokenAt = ports.clock.now();
    let toldJobs = '';
    this.#told = '';
    for (;;) {
      const obeyed = this.#obeyOrders();
      if (obeyed) return obeyed;
      const stack = stackOf(context);
      if (stack !== 'down') return stack;
      const hopeless = unusableService(config, unitStates) ?? heldByStop?.();
      if (hopeless) return hopeless;

      const { verdict, statuses } = this.watchlist.decide(deadlineAt, awaited, this.#peers);
      this.#peers.watchIf(optional.some(({ name }) => isOpen(statuses.get(name)?.is)));
      this.queue.cannotStartAnyway = this.#cannotStartAnyway(lastFirst, statuses);
      if (isUnmet(verdict))
        return {
          ...this.#unmetEnding(verdict, statuses),
          retriesAtBoot: progress.isUntouched,
          skippable: this.#ownOf(verdict.names),
        };
      if (verdict.is === 'waiting' && !isFirst) this.#tellWait(corosync, awaited, statuses);
      if (verdict.is === 'waiting' || ports.clock.now() < progress.pausedUntil) {
        wokenAt = await this.#sleep(verdict.is === 'waiting' ? verdict.wakeAt : progress.pausedUntil);
        continue;
      }

      const jobs = gate.blockers();
      if (jobs.length > 0 && jobs.join() !== toldJobs) emit({ type: 'gate-blocked', jobs });
      toldJobs = jobs.join();
      if (jobs.length > 0) {
        const isDeadline = ports.clock.now() >= deadlineAt;
        if (await gate.giveUp(isDeadline)) continue;
        if (isDeadline) return blockedEnding(context, jobs);
        wokenAt = await this.#sleep(deadlineAt);
        continue;
      }

      startAt ??= ports.clock.now() + stagger(context);
      if (ports.clock.now() < startAt) wokenAt = await this.#sleep(startAt);
      else if (!(await this.watchlist.refresh(wokenAt, awaited)) && context.orders.queue.length === 0) {
        if (isFirst) emit({ type: 'gate-passed' });
        // After a retry, this reports what became of the optional ones.
        const missing = notHolding(
          all,
          isFirst ? statuses : this.watchlist.decide(deadlineAt, all, this.#peers).statuses,
        );
        this.missing = new Set(missing);
        this.#passed ??= { gate, missing };
        this.watchlist.hush(all);
        return 'go';
      }
    }
  }

  /**
   * True if only muster's own test of corosync.conf is missing, which nobody has asked for. A ring address is often just
   * late, so it gets one deadline.
   */
  #cannotStartAnyway(awaited: readonly Prerequisite[], statuses: WaitStatuses): boolean {
    // An optional prerequisite that the run has given up, or one that is skipped, keeps nothing waiting.
    const isMissing = ({ name, required }: Prerequisite) => {
      const is = statuses.get(name)?.is;
      return required ? is !== 'holds' && is !== 'skipped' : isOpen(is);
    };
    if (awaited.some(one => !one.implicit && isMissing(one))) return false;
    const missing = awaited.find(isMissing);
    if (!missing) return false;
    const { status, reasonCode } = this.watchlist.observationOf(missing.name);
    if (status !== 'unmet' && status !== 'broken') return false;
    return reasonCode !== 'no-ring-address' || isRestarted(this.#context);
  }

  /** True if the service waits for prerequisites of its own when its turn comes. */
  waitsFor(service: Service): boolean {
    const { config, unitStates } = this.#context;
    const isBehind = servicesBehindTheCluster(config).includes(service);
    return isBehind && service.requires.length > 0 && !isUp(unitStates.get(service.unit));
  }

  /** Waits, with a new deadline, until all that the service requires is met. Returns an ending if it must not start. */
  async beforeStart(service: Service, earlier: Verification): Promise<Ending | undefined> {
    if (!this.waitsFor(service)) return undefined;
    const { unit, requires } = service;
    const { config, ports, unitStates, orders, progress, emit } = this.#context;
    const awaited = new Set(requires);
    let wokenAt = ports.clock.now();
    const deadlineAt = wokenAt + config.deadline;
    this.#told = '';
    orders.accept(['skip']);
    try {
      for (;;) {
        this.#obeyOrders();
        // Somebody else has started it.
        if (isUp(unitStates.get(unit))) return undefined;
        const { verdict, statuses } = this.watchlist.decide(deadlineAt, awaited);
        if (isUnmet(verdict)) {
          const ending = this.#unmetEnding(verdict, statuses);
          const reason = `${unit} was not started: ${ending.reason}`;
          progress.handled.add(unit);
          emit({ type: 'service-skipped', unit, cause: 'requires', detail: reason });
          return { ...ending, reason, culprit: unit };
        }
        if (verdict.is === 'holds') {
          if ((await this.watchlist.refresh(wokenAt, awaited)) || orders.queue.length > 0) continue;
          for (const name of notHolding(awaited, statuses)) this.missing.add(name);
          return undefined;
        }
        if (await earlier.hasFailed())
          return failedBy(unit, `${unit} was not started: a service before it does not work`);
        this.#tellWait(unit, awaited, statuses);
        wokenAt = await this.#sleep(verdict.wakeAt);
      }
    } finally {
      orders.accept([]);
    }
  }

  /** Call this when a service is up. After corosync, only prerequisites of later services are still watched. */
  afterStart(service: Service): void {
    const { services } = this.#context.config;
    const later = services.slice(services.indexOf(service) + 1);
    if (!later.some(({ unit }) => unit === corosync)) this.watchlist.keepOnly(this.awaitedBy(later));
  }

  /** The prerequisites that these services will wait for, and all that those come after. */
  awaitedBy(services: readonly Service[]): ReadonlySet<string> {
    const earlierOf = new Map(this.#context.config.prerequisites.map(({ name, after }) => [name, after]));
    const names = new Set(services.flatMap(service => (this.waitsFor(service) ? service.requires : [])));
    for (const name of names) for (const earlier of earlierOf.get(name) ?? []) names.add(earlier);
    return names;
  }

  /** Any change ends the sleep early. Returns the time after it. */
  async #sleep(until: Milliseconds): Promise<Milliseconds> {
    const { wakeup, ports, stop } = this.#context;
    await wakeup.next(ports.clock, until, stop.signal);
    return ports.clock.now();
  }

  /** Returns something if the file was read again. The wait or the whole attempt has to begin again then. */
  #obeyOrders(): 'reloaded' | Ending | undefined {
    const { queue } = this.#context.orders;
    for (let order = queue.shift(); order; order = queue.shift()) {
      if (order.is === 'skip') this.watchlist.skip(order.name, order.by);
      if (order.is !== 'reload') continue;
      const fixed = changedFixedKeys(this.#context.config, order.config);
      if (fixed.length > 0 && order.mayRestart && this.#context.progress.isUntouched) {
        const reason = `${fixed.join(' and ')} changed in the file, so muster begins again with the new one`;
        return { outcome: 'late', reason, advice: '' };
      }
      reload(this.#context, this.watchlist, withRelaxedTimeouts(order.config, this.#context));
      return 'reloaded';
    }
    return undefined;
  }

  /** A skip of muster's own test of corosync.conf would only let corosync fail. */
  #ownOf(names: readonly string[]): string[] {
    return this.#context.config.prerequisites
      .filter(({ name, implicit }) => !implicit && names.includes(name))
      .map(({ name }) => name);
  }

  #tellWait(unit: string, awaited: ReadonlySet<string>, statuses: WaitStatuses): void {
    const prerequisites = notHolding(awaited, statuses).filter(name => statuses.get(name)?.is !== 'skipped');
    if (prerequisites.join() !== this.#told) this.#context.emit({ type: 'service-waiting', unit, prerequisites });
    this.#told = prerequisites.join();
  }

  /** The ending for prerequisites that are broken (exit status 4) or late (124). For a boot, see `mayGoOn`. */
  #unmetEnding({ is, names }: Unmet, statuses: WaitStatuses): Ending {
    const [first = ''] = names;
    const { reason, hint, reasonCode } = this.watchlist.observationOf(first);
    const alone = names.length === 1;
    const shown = names.slice(0, mostNamed);
    const more = names.length > shown.length ? `; and ${names.length - shown.length} more` : '';
    const each = shown.map(name => `${name} (${this.watchlist.observationOf(name).reason})`).join('; ') + more;
    const say = (ofOne: string, ofMany: string) =>
      alone ? `prerequisite ${first} ${ofOne}: ${reason}` : `${names.length} prerequisites ${ofMany}: ${each}`;
    const look = `to check it now: muster check ${shown.join(' ')}`;
    const ending = { outcome: is, culprit: first, reasonCode, rerunCommand: 'muster up' };
    const others = alone ? '' : `; for the other ${names.length === 2 ? 'one' : 'ones'}: muster report`;
    if (is === 'broken') return { ...ending, reason: say('is broken', 'are broken'), advice: (hint ?? look) + others };

    const point = statuses.get(first);
    const own = alone ? 'within its timeout' : 'in time';
    const limit =
      point?.is === 'late' && point.limit === 'timeout' ? own : withinDeadline(this.#context.config.deadline);
    const advice = alone && hint !== undefined ? `${hint}; ${look}` : look;
    return { ...ending, reason: say(`was not met ${limit}`, `were not met ${limit}`), advice };
  }
}

export const withinDeadline = (deadline: Milliseconds): string => `within the deadline of ${formatDuration(deadline)}`;

/**
 * The ending (exit status 4) for a required service that systemd would refuse to start, now or later. A service after
 * pacemaker does not count, because the cluster can do without it.
 */
export function unusableService(
  { services }: Config,
  states: Pick<RunContext['unitStates'], 'get'>,
): Ending | undefined {
  const later = behindTheCluster(services);
  for (const { unit, required } of services.filter(service => !later.includes(service))) {
    const ending = required && unusableEnding(unit, states.get(unit));
    if (ending) return ending;
  }
  return undefined;
}

/** Says what is wrong with a unit that systemd has not loaded, and how to repair it. */
export function unusableEnding(unit: string, state: UnitState | undefined): Ending | undefined {
  const why = state && whyNotLoaded(unit, state);
  if (!why) return undefined;
  return { ...failedBy(unit, `${unit} ${why.fact}`), outcome: 'broken', advice: why.remedy };
}

/** Draws a delay. It follows the prerequisites, because nodes that waited for the same thing would start together. */
function stagger({ config, ports, dryRun, emit }: RunContext): Milliseconds {
  if (dryRun || config.stack.stagger === 0) return 0;
  const delay = Math.round(ports.random() * config.stack.stagger);
  emit({ type: 'stack-staggered', delay });
  return delay;
}

function notHolding(names: ReadonlySet<string>, statuses: WaitStatuses): string[] {
  return [...names].filter(name => statuses.get(name)?.is !== 'holds');
}

/** When the run began, it asked systemd about the services and what they are ordered after. */
function changedFixedKeys(before: Config, now: Config): string[] {
  return (['services', 'stack'] as const).filter(key => !sameContent(before[key], now[key]));
}

/** Applies a file that was read again, as a whole or not at all, because nobody intends half of a file. */
function reload(context: RunContext, watchlist: Watchlist, config: Config): void {
  const { config: before, emit, progress } = context;
  const keys = changedFixedKeys(before, config);
  if (keys.length > 0) {
    const reason = `${keys.join(' and ')} changed, which a run in progress cannot apply, so nothing of the file was applied; to apply it: systemctl restart muster`;
    emit({ type: 'config-kept', reason, problems: [] });
    return;
  }
  context.config = config;
  const old = new Map(before.prerequisites.map(each => [each.name, each]));
  const now = new Map(config.prerequisites.map(each => [each.name, each]));
  const added = [...now.keys()].filter(name => !old.has(name));
  const changed = [...now.keys()].filter(name => old.has(name) && !sameContent(old.get(name), now.get(name)));
  const removed = [...old.keys()].filter(name => !now.has(name));
  emit({ type: 'config-reloaded', ...describePlan(config), added, changed, removed });
  for (const name of removed) {
    if (!progress.leftOut.has(name)) emit({ type: 'prerequisite-skipped', name, reason: 'no longer in the file' });
  }
  watchlist.replace(config.prerequisites);
}

export function describePlan(config: Config): RunPlan {
  const behind = behindTheGate(config);
  const prerequisites = config.prerequisites.map(({ name, description, implicit, spec, required, timeout, after }) => {
    const requiredBy = behind.get(name) ?? [];
    return {
      name,
      kind: spec.kind,
      text: describeSpec(spec),
      required,
      timeout,
      after,
      requiredBy,
      ...(description && !implicit && { description }),
    };
  });
  return { sources: config.sources, deadline: config.deadline, prerequisites };
}

/** On a busy node, a check may take longer than a short deadline. Without this minimum, the node would never start. */
const leastDeadline: Milliseconds = 600_000;

/**
 * A restarted run drops what only keeps the boot short: timeouts of required prerequisites, and a short deadline.
 * Only the deadline ends such an attempt.
 */
export function withRelaxedTimeouts(config: Config, run: RunSettings): Config {
  if (!isRestarted(run)) return config;
  const behind = behindTheGate(config);
  const prerequisites = config.prerequisites.map(each =>
    each.required && !behind.has(each.name) ? { ...each, timeout: undefined } : each,
  );
  return { ...config, deadline: Math.max(config.deadline, leastDeadline), prerequisites };
}
