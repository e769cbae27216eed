import type { Config } from '../config/config.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { RunContext } from './context.ts';
import type { Ending } from './ending.ts';
import type { Gate } from './gate.ts';
import type { Judgement } from './judge.ts';
import { isUntouched } from './patience.ts';
import { stackOf, unusableService, type Stack } from './preflight.ts';
import { blockedEnding, unmetEnding } from './unmet-ending.ts';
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
export function notHolding(awaited: ReadonlySet<string>, standpoints: Judgement['standpoints']): string[] {
  return [...awaited].filter(name => standpoints.get(name)?.is !== 'holds');
}

/** Without those that are left out. */
export function stillAwaited(awaited: ReadonlySet<string>, standpoints: Judgement['standpoints']): string[] {
  return notHolding(awaited, standpoints).filter(name => standpoints.get(name)?.is !== 'skipped');
}

/** Obeys what was ordered meanwhile; a file that was read again is for the caller. */
export function takeOrders({ orders }: RunContext, watchlist: Watchlist): Config | undefined {
  for (let order = orders.take(); order; order = orders.take()) {
    if (order.is === 'reload') return order.config;
    if (order.is !== 'skip') continue;
    const { name, by } = order;
    watchlist.leaveOut(name, { reason: `muster skip was run by ${by}`, by });
  }
  return undefined;
}

/** Tells what a service waits for, when that changes. */
export function createWaitTeller({ emit }: RunContext, unit: string | undefined): (names: readonly string[]) => void {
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
