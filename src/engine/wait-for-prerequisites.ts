/** The first step of a run: waits until the cluster may start. */
import { corosync } from '../cluster/units.ts';
import { waitingTarget } from '../gate/units.ts';
import { timedOut, untilAborted, within } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { clauses, listing } from '../lib/text.ts';
import { SystemdError } from '../systemd/systemd.ts';
import { warnIfMetAfterBoot } from './boot-notes.ts';
import { isBoot, stackOf, warn, type RunContext } from './context.ts';
import { heldAsDisabled } from './disabled-cluster.ts';
import type { Ending } from './ending.ts';
import { watchJobsAhead } from './gate.ts';
import type { Inquiry } from './inquiry.ts';
import { whenStarted } from './outside-start.ts';
import { namesLeftOut } from './start-in-order.ts';
import { heldByConflict } from './stop-orders.ts';
import type { WaitResult, Waits } from './wait.ts';

/** If all is there, the wait takes less time than this. A check of the set-up may explain a longer one. */
const slowWaitMs: Milliseconds = 1000;

/** Waits for the prerequisites and for the jobs ahead of the cluster, unless the cluster is already running. */
export async function waitForPrerequisites(
  context: RunContext,
  waiter: Waits,
  diagnostics: Inquiry,
): Promise<WaitResult> {
  const { config, ports, stop } = context;
  const { queue, stopRequests } = waiter;
  const stack = stackOf(context);
  // The cluster is already up, so checking the node's set-up for problems now delays no start.
  if (stack === 'running' && !context.recover) void diagnostics.findings();
  if (stack === 'corosync-alone' && (await wasStoppedAfterCorosyncBegan(context))) {
    // Somebody may have stopped pacemaker while muster.service restarted.
    await untilAborted(stopRequests.heed(), stop.signal);
    if (stopRequests.held) return { is: 'ended', ending: stopRequests.held };
  }
  if (stack !== 'down') return { is: 'started-elsewhere', stack, when: whenStarted(context) };

  waiter.watchlist.startImplicitChecks();
  const subscribing = Promise.all([watchJobsAhead(context, queue), stopRequests.heed()]);
  const subscriptions = await within(subscribing, config.deadline, ports.clock, stop.signal);
  if (subscriptions === timedOut) throw new SystemdError('systemd-late');

  const [jobsAhead] = subscriptions;
  const wait = await diagnostics.checkIfSlow(waiter.atTheGate(jobsAhead), slowWaitMs);
  return wait.is === 'met' ? await confirmStart(context, waiter) : wait;
}

/** All prerequisites are met. A dry run, a disabled cluster or a conflicting unit still ends the run here. */
async function confirmStart(context: RunContext, waiter: Waits): Promise<WaitResult> {
  const { queue } = waiter;
  warnOfUnverified(context, waiter);
  if (context.dryRun) return { is: 'ended', ending: describeDryRun(context, waiter) };
  if (waiter.missing.size === 0) warnIfMetAfterBoot(context, queue.keptBoot);

  const [disabled, conflict] = await Promise.all([
    heldAsDisabled(context, queue),
    heldByConflict(context, queue.parkedDaemons),
  ]);
  const hold = disabled ?? conflict;
  return hold ? { is: 'ended', ending: hold } : { is: 'met' };
}

/** muster-waiting.target also shows the stop of a pacemaker that was only queued. A start overrules an earlier stop. */
async function wasStoppedAfterCorosyncBegan(context: RunContext): Promise<boolean> {
  const { ports, progress, stop } = context;
  if (!isBoot(context)) return false;
  const target = await untilAborted(ports.systemd.unit(waitingTarget), stop.signal);
  return target.activeExitAt > (progress.facts.get(corosync)?.inactiveExitAt ?? Infinity);
}

/**
 * Warns of each prerequisite that counts as met although muster could not verify it. The warning says how to make it
 * verifiable.
 */
function warnOfUnverified(context: RunContext, { watchlist }: Waits): void {
  for (const { name } of context.config.prerequisites) {
    const { status, reason, hint } = watchlist.observationOf(name);
    if (status === 'met' && hint !== undefined) warn(context, 'unproved', `prerequisite ${name}: ${reason}`, hint);
  }
}

function describeDryRun(context: RunContext, waiter: Waits): Ending {
  const skips = context.progress.leftOut;
  const isUnmet = (name: string) => !skips.has(name) && waiter.watchlist.observationOf(name).status !== 'met';
  const waiting = context.config.services.filter(service => waiter.waitsFor(service));
  const laterWaits = clauses(
    ...waiting.map(service => listing(`${service.unit} would then wait for`, service.requires.filter(isUnmet))),
  );

  const skipped = namesLeftOut(context);
  const needingStart = skipped.filter(name => skips.get(name)?.by === undefined);
  const onRequest = skipped.filter(name => !needingStart.includes(name));

  const subject = `everything${skipped.length > 0 ? ' else' : ''} that ${laterWaits ? 'corosync needs' : 'is required'}`;
  const met = `dry run: ${subject} is met, so muster up would start the services ${needingStart.length > 0 ? 'then' : 'now'}`;
  const unchecked = listing('not checked, because muster up starts a unit for it first:', needingStart);
  const reason = clauses(met, laterWaits, listing('skipped:', onRequest), unchecked);
  return { outcome: waiter.missing.size + skipped.length > 0 ? 'degraded' : 'ready', reason, advice: '' };
}
