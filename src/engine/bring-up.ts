/**
 * Waits for the prerequisites and starts the services. The "stack" is corosync, pacemaker and the services before them.
 * By default muster leaves a stack running that does not become ready. `stack.attempts` makes muster stop it and try
 * again, and `stack.onFailure: stop` also stops it after the last attempt.
 */
import { gateUnit, waitingTarget } from '../gate/units.ts';
import { abandonedLockspace } from '../cluster/dlm.ts';
import { behindTheCluster, corosync, pacemaker, pacemakerRemote, qdevice } from '../cluster/units.ts';
import { timedOut, untilAborted, within } from '../lib/async.ts';
import { logError } from '../lib/debug-log.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { clauses, listing } from '../lib/text.ts';
import { isUp, SystemdError } from '../systemd/systemd.ts';
import { unmetKernelCondition, whyKeptByKernel } from '../systemd/failures.ts';
import { warnIfGivenUpTooSoon, warnIfMetAfterBoot } from './boot-notes.ts';
import type { BootQueue } from './boot-queue.ts';
import { isBoot, leavesDaemonsOut, stackOf, unitsOf, warn, type RunContext, type StackState } from './context.ts';
import { endsWell, type Ending } from './ending.ts';
import type { OutsideStart } from './event.ts';
import { heldAsDisabled, watchJobsAhead } from './gate.ts';
import type { Inquiry } from './inquiry.ts';
import { degradedWithout, startedOutside, warnOfUnmet, whenStarted } from './outside-start.ts';
import { heldByGuard } from './rejoin.ts';
import { namesLeftOut, startInOrder } from './start-in-order.ts';
import { rollBack } from './stop-in-order.ts';
import { heldByConflict, StopOrders } from './stop-orders.ts';
import { unusableService, Waits } from './wait.ts';

/**
 * The cluster daemons. A retry stops and starts the services of muster.yaml up to the last of these, but not pcsd or
 * later services.
 */
const daemons = [corosync, qdevice, pacemaker, pacemakerRemote];

/** If all is there, the wait takes less time than this, and the services are active before the second limit. */
const slowWait: Milliseconds = 1000;
const slowStart: Milliseconds = 5000;

/**
 * Starts the cluster, and retries until it works or `stack.attempts` is used up. Never stops a cluster that was already
 * running.
 */
export async function bringUp(context: RunContext, inquiry: Inquiry, queue: BootQueue): Promise<Ending> {
  const { config, stop } = context;
  const hopeless = await untilAborted(preflight(context), stop.signal);
  if (hopeless) return hopeless;

  queue.begin();
  const held = await untilAborted(heldByGuard(context), stop.signal);
  if (held) return held;

  const { attempts, onFailure } = config.stack;
  const units = unitsOf(config);
  const stack = units.slice(0, units.findLastIndex(unit => daemons.includes(unit)) + 1);
  for (let number = 1; ; number += 1) {
    const ending = await attempt(context, inquiry, queue);
    if (!hasOwnStackFailed(context, stack, ending)) return ending;

    const objection = number < attempts ? await objectionToRetry(context, ending) : undefined;
    const isLast = number >= attempts || objection !== undefined;
    const count = describeAttempt(number, attempts);
    const giveUp = (note = ''): Ending => ({ ...ending, reason: clauses(ending.reason, count, note, objection) });
    if (isLast) {
      // Begin to diagnose the failure now, because muster may stop corosync and pacemaker next.
      void inquiry.diagnose(ending);
      if (onFailure === 'leave') return giveUp();
    }

    const { stuck, stopped } = await rollBack(context, stack);
    if (stuck !== undefined) return giveUp(`left as it is: ${stuck}`);
    // If DLM (the kernel's cluster lock manager) still has a lockspace after the stop, starting the cluster again would
    // reboot the node. So muster retries in that case only at boot.
    const wouldReset = !isLast && !isBoot(context) && (await abandonedLockspace(context.ports.files)) !== undefined;
    if (isLast || wouldReset) return giveUp(stopped ? 'the stack was stopped' : '');

    stop.signal.throwIfAborted();
    prepareRetry(context, queue, { attempt: number + 1, reason: ending.reason, hasStoppedStack: stopped === true });
  }
}

/**
 * True if pacemaker or a service before it has failed, and this run has started every one of those services that is up.
 * Only then may muster stop them, because it never stops what somebody else started.
 */
function hasOwnStackFailed(context: RunContext, stack: readonly string[], { outcome, culprit = '' }: Ending): boolean {
  const { dryRun, progress, unitStates } = context;
  if (dryRun || outcome !== 'failed' || !stack.includes(culprit)) return false;
  return stack.every(unit => progress.attempts.has(unit) || !isUp(unitStates.get(unit)));
}

function describeAttempt(number: number, attempts: number): string {
  return attempts === 1 ? '' : `attempt ${number} of ${attempts} of the stack`;
}

interface Retry {
  /** The number of the attempt that begins. */
  readonly attempt: number;
  /** The reason why the previous attempt failed. */
  readonly reason: string;
  readonly hasStoppedStack: boolean;
}

/** Reports that muster starts the cluster again, and clears its records of the services that need a new start. */
function prepareRetry(context: RunContext, queue: BootQueue, retry: Retry): void {
  const { config, unitStates, progress, emit } = context;
  if (retry.hasStoppedStack) queue.noteStoppedStack();
  emit({ type: 'stack-retry', attempt: retry.attempt, of: config.stack.attempts, reason: retry.reason });

  // Clear the records of all services, except those that this run has started and that are still up, such as pcsd.
  for (const unit of unitsOf(config)) {
    if (!isUp(unitStates.get(unit)) || !progress.started.has(unit)) progress.forget(unit);
  }
}

/**
 * Reads the units of all services from systemd, in parallel. Returns the run's result if waiting is pointless, for
 * example because corosync is masked.
 */
async function preflight(context: RunContext): Promise<Ending | undefined> {
  const { config, ports, unitStates, progress } = context;
  const units = unitsOf(config);
  // Keep the units loaded in systemd before reading them. Otherwise systemd loads and unloads an inactive unit for each
  // query, which costs 10 ms and many D-Bus signals. It would also forget that pacemaker ended with exit status 100.
  if (!context.dryRun) ports.systemd.expectStarts(units);
  const reading = Promise.all(units.map(unit => ports.systemd.unit(unit)));
  const [read] = await Promise.all([reading, unitStates.follow([gateUnit, ...units])]);
  for (const facts of read) progress.facts.set(facts.name, facts);

  if (stackOf(context) === 'running' || leavesDaemonsOut(context)) return undefined;
  const unusable = unusableService(config, progress.facts);
  if (unusable) return unusable;

  const later = behindTheCluster(config.services).map(({ unit }) => unit);
  for (const { name, conditions } of read.filter(({ name }) => !later.includes(name))) {
    // Ignore an unreadable kernel command line, because systemd still checks ConditionKernelCommandLine= when it starts
    // the unit.
    const condition = await unmetKernelCondition({ conditions }, ports.files).catch(logError);
    const failure = condition && whyKeptByKernel(condition);
    if (failure) return { outcome: 'held', reason: `${name} ${failure.fact}`, advice: failure.remedy, culprit: name };
  }
  return undefined;
}

/** Returns why restarting corosync and pacemaker is pointless, or undefined if it may help. */
async function objectionToRetry({ probes, stop }: RunContext, { hopeless }: Ending): Promise<string | undefined> {
  if (hopeless) return 'not started again: another attempt would not help';
  if (!(await probes.waitsForAll(stop.signal))) return undefined;
  return 'not started again: without quorum it only waits for its peers (wait_for_all, which two_node implies)';
}

/** Makes one attempt to start the cluster: waits for the prerequisites, then starts the services in order. */
async function attempt(context: RunContext, inquiry: Inquiry, queue: BootQueue): Promise<Ending> {
  using stopOrders = new StopOrders(context, queue.bootWait);
  const waits = new Waits(context, queue, stopOrders);
  try {
    return await stopOrders.explain(await waitAndStart(context, inquiry, waits));
  } finally {
    waits.watchlist.abandon();
  }
}

async function waitAndStart(context: RunContext, inquiry: Inquiry, waits: Waits): Promise<Ending> {
  const { ports, stop } = context;
  const { queue, stopOrders } = waits;
  const stack = stackOf(context);
  // The cluster is already up, so checking the node's set-up for problems now delays no start.
  if (stack === 'running' && !context.recover) void inquiry.findings();
  if (stack === 'corosync-alone' && (await wasStoppedAfterCorosyncBegan(context))) {
    // Somebody may have stopped pacemaker while muster.service restarted.
    await untilAborted(stopOrders.heed(), stop.signal);
    if (stopOrders.held) return stopOrders.held;
  }
  if (stack !== 'down') return await continueAtOnce(context, waits, stack, whenStarted(context));

  waits.watchlist.startImplicitChecks();
  const asking = Promise.all([watchJobsAhead(context, queue), stopOrders.heed()]);
  const answers = await within(asking, context.config.deadline, ports.clock, stop.signal);
  if (answers === timedOut) throw new SystemdError('systemd-late');
  const [gate] = answers;
  const wait = await inquiry.checkIfSlow(waits.atTheGate(gate), slowWait);
  switch (wait.is) {
    case 'ended':
      return wait.ending;
    case 'started-elsewhere':
      return await continueAtOnce(context, waits, wait.stack, 'during-wait');
    case 'open':
      break;
  }

  warnOfUnproved(context, waits);
  if (context.dryRun) return dryRunEnding(context, waits);
  if (waits.missing.size === 0) warnIfMetAfterBoot(context, queue.keptBoot);
  const [disabled, conflict] = await Promise.all([
    heldAsDisabled(context, queue),
    heldByConflict(context, queue.parkedDaemons),
  ]);
  const ending = disabled ?? conflict ?? (await inquiry.checkIfSlow(startInOrder(context, waits), slowStart));
  if (endsWell(ending)) await warnIfGivenUpTooSoon(context, queue.keptBoot, waits.missing);
  return ending;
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
function warnOfUnproved(context: RunContext, { watchlist }: Waits): void {
  for (const { name } of context.config.prerequisites) {
    const { status, reason, hint } = watchlist.observationOf(name);
    if (status === 'met' && hint !== undefined) warn(context, 'unproved', `prerequisite ${name}: ${reason}`, hint);
  }
}

/**
 * The cluster or corosync alone is already running, so the run does not wait. It checks the prerequisites once for the
 * report, starts in order what is down, and verifies every service.
 */
async function continueAtOnce(
  context: RunContext,
  waits: Waits,
  stack: StackState,
  when: OutsideStart,
): Promise<Ending> {
  const { config, dryRun } = context;
  context.orders.accept([]);
  context.emit({ type: 'stack-found', when });
  if (stack === 'corosync-alone' && !context.recover) {
    const message = `${corosync} was already running without pacemaker, so this node votes and its peers may fence it. muster started pacemaker at once, without waiting`;
    const remedy =
      'nothing to do if an earlier run of muster was killed; otherwise see what starts corosync at boot: muster plan';
    warn(context, 'corosync-alone', message, remedy);
  }

  const skipReason = when === 'during-wait' ? startedOutside : 'not waited for, because the cluster is already running';
  const checking = waits.watchlist.lookOnce(waits.awaitedBy(dryRun ? [] : config.services), skipReason);
  if (dryRun) {
    const outcome = namesLeftOut(context).length > 0 ? 'degraded' : 'ready';
    const reason = 'dry run: the cluster is already running; muster up would start what is down';
    return degradedWithout(context, { outcome, reason, advice: '' }, when, await checking);
  }

  const [unmet, ending] = await Promise.all([checking, startInOrder(context, waits)]);
  warnOfUnmet(context, waits.watchlist, when, unmet);
  return degradedWithout(context, ending, when, unmet);
}

function dryRunEnding(context: RunContext, waits: Waits): Ending {
  const { leftOut } = context.progress;
  const isUnmet = (name: string) => !leftOut.has(name) && waits.watchlist.observationOf(name).status !== 'met';
  const waiting = context.config.services.filter(service => waits.waitsFor(service));
  const later = clauses(
    ...waiting.map(one => listing(`${one.unit} would then wait for`, one.requires.filter(isUnmet))),
  );

  const without = namesLeftOut(context);
  const first = without.filter(name => leftOut.get(name)?.by === undefined);
  const onRequest = without.filter(name => !first.includes(name));

  const what = `everything${without.length > 0 ? ' else' : ''} that ${later ? 'corosync needs' : 'is required'}`;
  const met = `dry run: ${what} is met, so muster up would start the services ${first.length > 0 ? 'then' : 'now'}`;
  const unchecked = listing('not checked, because muster up starts a unit for it first:', first);
  const reason = clauses(met, later, listing('skipped:', onRequest), unchecked);
  return { outcome: waits.missing.size + without.length > 0 ? 'degraded' : 'ready', reason, advice: '' };
}
