/** The wait for prerequisites, before corosync and before later services, and how it ends. */
import { corosync } from '../cluster/units.ts';
import type { Config, Service } from '../config/config.ts';
import { servicesBehindTheCluster } from '../config/plan.ts';
import { timedOut, within } from '../lib/async.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { mostNamed, shortList } from '../lib/words.ts';
import { isUp } from '../systemd/systemd.ts';
import type { RunContext } from './context.ts';
import type { Ending } from './ending.ts';
import type { Gate } from './gate.ts';
import type { Judgement } from './judge.ts';
import { isUntouched } from './patience.ts';
import { stackOf, unusableService, type Stack } from './preflight.ts';
import type { Watchlist } from './watchlist.ts';

export type Waited =
  /** All hold at the same moment and nothing is queued ahead: start now. */
  | { readonly is: 'go'; readonly missing: readonly string[] }
  /** Somebody started the stack: it is not waited any further. */
  | { readonly is: 'found'; readonly stack: Exclude<Stack, 'down'> }
  | { readonly is: 'ended'; readonly ending: Ending }
  /** The file was read again, so the wait starts again. */
  | { readonly is: 'reloaded'; readonly config: Config };

export interface WaitRequest {
  /** What is waited for here; the rest holds up only the services that require it. */
  readonly awaited: ReadonlySet<string>;
  /** What the first wait waits for. Before another attempt, what became of the rest of it is told when the wait is over. */
  readonly atTheGate: ReadonlySet<string>;
  readonly deadlineAt: Milliseconds;
  /** The service that waits to be tried again; undefined at the first wait. */
  readonly retriedUnit: string | undefined;
  /** An order of an administrator that keeps the first wait from going on. */
  readonly heldBy: () => Ending | undefined;
}

/**
 * Waits until every required prerequisite holds at the same moment and the gate is open. Rejects with `Stopped` when the
 * run is stopped. Decides nothing itself: the judge does.
 */
export async function awaitPrerequisites(
  context: RunContext,
  watchlist: Watchlist,
  gate: Gate,
  { awaited, atTheGate, deadlineAt, retriedUnit, heldBy }: WaitRequest,
): Promise<Waited> {
  const { config, ports, board, stop, wakeup, orders, emit } = context;
  const { clock } = ports;
  let startAt: Milliseconds | undefined;
  let wokenAt = clock.now();
  const wait = async (until: Milliseconds) => {
    await wakeup.next(clock, until, stop.signal);
    wokenAt = clock.now();
  };
  const isFirstWait = retriedUnit === undefined;
  const tellBlockers = createBlockerTeller(context);
  const tellWait = createWaitTeller(context, retriedUnit);

  orders.accept(isFirstWait ? 'all' : 'skips');
  for (;;) {
    const reloaded = takeOrders(context, watchlist);
    if (reloaded) return { is: 'reloaded', config: reloaded };
    const stack = stackOf(context);
    if (stack !== 'down') return { is: 'found', stack };
    const hopeless = unusableService(config.services, unit => board.get(unit)) ?? (isFirstWait ? heldBy() : undefined);
    if (hopeless) return { is: 'ended', ending: hopeless };

    const { verdict, standpoints } = watchlist.judge(deadlineAt, config.onUnmet, awaited);
    if (verdict.is === 'broken' || verdict.is === 'late') {
      const ending = unmetEnding(verdict, standpoints, watchlist, config.deadline);
      return { is: 'ended', ending: { ...ending, mayGoOn: isUntouched(context) } };
    }
    if (verdict.is === 'holds' && clock.now() < context.pausedUntil) {
      await wait(context.pausedUntil);
      continue;
    }
    const blockers = verdict.is === 'holds' ? gate.blockers() : [];
    if (verdict.is === 'holds') {
      tellBlockers(blockers);
      if (blockers.length === 0) {
        if (isFirstWait) startAt ??= stagger(context);
        if (startAt !== undefined && clock.now() < startAt) {
          await wait(startAt);
          continue;
        }
        if ((await watchlist.refresh(stop.signal, wokenAt, awaited)) || orders.pending) continue;
        if (isFirstWait) emit({ type: 'gate-passed' });
        const all = isFirstWait ? standpoints : watchlist.judge(deadlineAt, config.onUnmet, atTheGate).standpoints;
        return { is: 'go', missing: notHolding(atTheGate, all) };
      }
      const isDeadline = clock.now() >= deadlineAt;
      if (await gate.giveUp(isDeadline)) continue;
      if (isDeadline) return { is: 'ended', ending: await blockedEnding(blockers, context) };
    } else tellWait(stillAwaited(awaited, standpoints));
    await wait(verdict.is === 'waiting' ? verdict.wakeAt : deadlineAt);
  }
}

/** When this node's turn to start is: nodes that waited for the same thing are not to start at the same moment. */
function stagger({ config, ports, dryRun, emit }: RunContext): Milliseconds {
  const now = ports.clock.now();
  if (dryRun || config.stack.stagger === 0) return now;
  const delay = Math.round(ports.random() * config.stack.stagger);
  emit({ type: 'stack-staggered', delay });
  return now + delay;
}

/** Of what was waited for, when all required ones hold: the optional ones that were given up. */
function notHolding(awaited: ReadonlySet<string>, standpoints: Judgement['standpoints']): string[] {
  return [...awaited].filter(name => standpoints.get(name)?.is !== 'holds');
}

/** Without those that are left out. */
function stillAwaited(awaited: ReadonlySet<string>, standpoints: Judgement['standpoints']): string[] {
  return notHolding(awaited, standpoints).filter(name => standpoints.get(name)?.is !== 'skipped');
}

/** Obeys what was ordered meanwhile; a file that was read again is for the caller. */
function takeOrders({ orders }: RunContext, watchlist: Watchlist): Config | undefined {
  for (let order = orders.take(); order; order = orders.take()) {
    if (order.is === 'reload') return order.config;
    if (order.is !== 'skip') continue;
    const { name, by } = order;
    watchlist.leaveOut(name, { reason: `muster skip was run by ${by}`, by });
  }
  return undefined;
}

/** Tells what a service waits for, when that changes. */
function createWaitTeller({ emit }: RunContext, unit: string | undefined): (names: readonly string[]) => void {
  let told = '';
  return names => {
    const text = names.join(' ');
    if (unit !== undefined && text !== told) emit({ type: 'service-waiting', unit, prerequisites: names });
    told = text;
  };
}

function createBlockerTeller({ emit }: RunContext): (jobs: readonly string[]) => void {
  let told = '';
  return jobs => {
    const text = jobs.join(' ');
    if (text !== '' && text !== told) emit({ type: 'gate-blocked', jobs });
    told = text;
  };
}

// What services wait for by themselves, once the gate has been passed.

export type Turn =
  /** `missing`: what it requires, is optional and was given up. */
  | { readonly is: 'go'; readonly missing: readonly string[] }
  /** What it requires is broken or late. */
  | { readonly is: 'unmet'; readonly ending: Ending }
  /** A service before it does not work. */
  | { readonly is: 'given-up' };

export interface ServiceWaits {
  /** Whether a service waits for prerequisites of its own, when its turn comes. */
  readonly waitsFor: (service: Service) => boolean;
  /**
   * Waits until everything that a service requires is met at the same moment. The deadline starts again here.
   * `hasFailed` ends the wait, too. Rejects with `Stopped` when the run is stopped.
   */
  beforeStart(service: Service, hasFailed: () => Promise<boolean>): Promise<Turn>;
  /** Likewise for all that the gate waits for, before another attempt of corosync. */
  readonly beforeRetry: (() => Promise<Turn>) | undefined;
  /** Call this when a service is up. After corosync, only prerequisites of later services are still watched. */
  passed(service: Service): void;
}

export function createServiceWaits(
  context: RunContext,
  watchlist: Watchlist,
  beforeRetry: ServiceWaits['beforeRetry'],
): ServiceWaits {
  const { config, board } = context;
  const behind = servicesBehindTheCluster(config);
  const waitsFor = (service: Service) =>
    behind.includes(service) && service.requires.length > 0 && !isUp(board.get(service.unit));
  return {
    waitsFor,
    beforeStart: async (service, hasFailed) =>
      waitsFor(service)
        ? await awaitRequired(context, watchlist, service, hasFailed).finally(() => context.orders.accept('none'))
        : { is: 'go', missing: [] },
    beforeRetry,
    passed(service) {
      const left = config.services.slice(config.services.indexOf(service) + 1);
      if (left.some(({ unit }) => unit === corosync)) return;
      watchlist.keepOnly(withPredecessors(context, left.filter(waitsFor)));
    },
  };
}

/** What these services require, and what that comes after. */
export function withPredecessors({ config }: RunContext, services: readonly Service[]): ReadonlySet<string> {
  const byName = new Map(config.prerequisites.map(each => [each.name, each]));
  const names = new Set(services.flatMap(({ requires }) => requires));
  for (const name of names) for (const earlier of byName.get(name)?.after ?? []) names.add(earlier);
  return names;
}

async function awaitRequired(
  context: RunContext,
  watchlist: Watchlist,
  { unit, requires }: Service,
  hasFailed: () => Promise<boolean>,
): Promise<Turn> {
  const { config, ports, board, stop, wakeup, orders } = context;
  const { clock } = ports;
  const awaited = new Set(requires);
  const deadlineAt = clock.now() + config.deadline;
  const tellWait = createWaitTeller(context, unit);
  let wokenAt = clock.now();
  orders.accept('skips');
  for (;;) {
    takeOrders(context, watchlist);
    // Somebody else has started it.
    if (isUp(board.get(unit))) return { is: 'go', missing: [] };
    const { verdict, standpoints } = watchlist.judge(deadlineAt, config.onUnmet, awaited);
    if (verdict.is === 'broken' || verdict.is === 'late') {
      const ending = unmetEnding(verdict, standpoints, watchlist, config.deadline);
      return { is: 'unmet', ending: { ...ending, reason: `${unit} was not started: ${ending.reason}`, culprit: unit } };
    }
    if (verdict.is === 'holds') {
      if ((await watchlist.refresh(stop.signal, wokenAt, awaited)) || orders.pending) continue;
      return { is: 'go', missing: notHolding(awaited, standpoints) };
    }
    if (await hasFailed()) return { is: 'given-up' };
    tellWait(stillAwaited(awaited, standpoints));
    await wakeup.next(clock, verdict.wakeAt, stop.signal);
    wokenAt = clock.now();
  }
}

/** One look at what a service requires, for one that is started however the run ends: what is missing, or undefined. */
export async function whatIsMissing(
  { config, probes, stop, leftOut }: RunContext,
  { requires }: Service,
): Promise<string | undefined> {
  const required = config.prerequisites.filter(
    ({ name, required }) => required && requires.includes(name) && !leftOut.has(name),
  );
  const looks = await Promise.all(
    required.map(async ({ name, spec, polling }) => {
      const { status, reason } = await probes.condition(spec, polling).look(stop.signal);
      return status === 'met' ? [] : [`${name} (${reason})`];
    }),
  );
  const missing = looks.flat();
  return missing.length > 0 ? missing.join(', ') : undefined;
}

/** How a wait ends that a broken or late prerequisite decided. */
function unmetEnding(
  { is, names }: { is: 'broken' | 'late'; names: readonly string[] },
  standpoints: Judgement['standpoints'],
  watchlist: Watchlist,
  deadline: Milliseconds,
): Ending {
  const [first = ''] = names;
  const { reason, hint, why } = watchlist.observationOf(first);
  const shown = names.slice(0, mostNamed);
  const more = names.length > shown.length ? `; and ${names.length - shown.length} more` : '';
  const observed = shown.map(name => `${name} (${watchlist.observationOf(name).reason})`).join('; ') + more;
  const look = `to check it now: muster check ${shown.join(' ')}`;
  const alone = names.length === 1;
  if (is === 'broken') {
    const what = alone
      ? `prerequisite ${first} is broken: ${reason}`
      : `${names.length} prerequisites are broken: ${observed}`;
    const others = alone ? '' : ` (and ${names.length - 1} more: muster report)`;
    return {
      outcome: 'broken',
      reason: what,
      advice: (hint ?? look) + others,
      culprit: first,
      why,
      again: 'muster up',
    };
  }
  const point = standpoints.get(first);
  const own = point?.is === 'late' && point.limit === 'timeout';
  const limit = own ? (alone ? 'within its timeout' : 'in time') : withinDeadline(deadline);
  const what = alone
    ? `prerequisite ${first} was not met ${limit}: ${reason}`
    : `${names.length} prerequisites were not met ${limit}: ${observed}`;
  const advice = alone && hint !== undefined ? `${hint}; ${look}` : look;
  return { outcome: 'late', reason: what, advice, culprit: first, why, again: 'muster up' };
}

export function withinDeadline(deadline: Milliseconds): string {
  return `within the deadline of ${formatDuration(deadline)}`;
}

/** The run must also end while the bus is away. */
const answerWithin: Milliseconds = 1000;

/** How a wait ends that only systemd held up. */
async function blockedEnding(blockers: readonly string[], context: RunContext): Promise<Ending> {
  const { config, ports, stop } = context;
  const asked = Promise.all(blockers.map(job => withJobsAhead(job, context)));
  const answer = await within(asked, answerWithin, ports.clock, stop.signal);
  const jobs = answer === timedOut ? blockers : answer;
  return {
    outcome: 'late',
    reason: `all prerequisites were met, but after ${formatDuration(config.deadline)} systemd still had jobs that come before the cluster: ${jobs.join(', ')}`,
    advice: 'see what they wait for: systemctl list-jobs --before',
    again: 'muster up',
  };
}

/** A target does nothing itself, so the administrator needs the service that it waits for. */
async function withJobsAhead(job: string, { board, ports }: RunContext): Promise<string> {
  const id = board.get(job.split('/')[0] ?? '')?.job?.id;
  const ahead = id === undefined ? [] : await ports.systemd.jobsBefore(id).catch(() => []);
  return ahead.length === 0 ? job : `${job} (waits for ${shortList(ahead)})`;
}
