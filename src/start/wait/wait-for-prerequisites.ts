/** The first step of a run: waits until the cluster may start. */
import { corosync } from '../../cluster/unit-names.ts';
import { timedOut, untilAborted, withTimeout } from '../../lib/async.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { formatLabelledList, joinClauses } from '../../lib/text/phrasing.ts';
import { SystemdError } from '../../system/systemd/systemd.ts';
import { emitWarning, getClusterStackState, type RunContext } from '../context/run-context.ts';
import { warnIfMetRightAfterParking } from '../gate/delayed-unit-findings.ts';
import { findHoldByOtherUnit } from '../gate/stops/stop-requests.ts';
import { recordStartForGuard } from '../rejoin/rejoin-guard.ts';
import type { RunDiagnostics } from '../run/diagnostics.ts';
import type { RunEnding } from '../run/ending.ts';
import { classifyOutsideStartTime } from '../run/outside-start.ts';
import { reviewMissingServices } from '../services/unusable-service.ts';
import { listSkippedPrerequisites } from '../services/start-results.ts';
import { mustWaitBefore } from './awaited-prerequisites.ts';
import { findHoldForDisabledCluster } from './disabled-cluster.ts';
import { watchJobsAhead } from './jobs-ahead.ts';
import type { PrerequisiteWaiter, WaitForPrerequisitesResult } from './waiter.ts';

/** If all is there, the wait takes less time than this. A check of the set-up may explain a longer one. */
const slowWaitMs: Milliseconds = 1000;

/** Waits for the prerequisites and for the jobs ahead of the cluster, unless the cluster is already running. */
export async function waitForPrerequisites(
  context: RunContext,
  waiter: PrerequisiteWaiter,
  diagnostics: RunDiagnostics,
): Promise<WaitForPrerequisitesResult> {
  const { config, ports, stop } = context;
  const { queue, stopRequests } = waiter;
  const stack = getClusterStackState(context);
  // The cluster is already up, so checking the node's set-up for problems now delays no start.
  if (stack === 'running' && !context.recover) void diagnostics.checkSetUp();
  if (stack !== 'down') {
    await untilAborted(stopRequests.startWatching(), stop.signal);
    // Somebody may have stopped pacemaker while muster.service restarted.
    if (stack === 'corosync-alone' && stopRequests.hold) return { is: 'ended', ending: stopRequests.hold };
    return { is: 'started-elsewhere', stack, when: classifyOutsideStartTime(context) };
  }

  waiter.watchlist.startImplicitChecks();
  const subscribing = Promise.all([watchJobsAhead(context, queue), stopRequests.startWatching()]);
  const subscriptions = await withTimeout(subscribing, config.deadline, ports.clock, stop.signal);
  if (subscriptions === timedOut) throw new SystemdError('systemd-late');

  const [jobsAhead] = subscriptions;
  const wait = await diagnostics.checkSetUpIfSlow(waiter.waitBeforeCluster(jobsAhead), slowWaitMs);
  return wait.is === 'met' ? await confirmStart(context, waiter) : wait;
}

/** All prerequisites are met. A dry run, a disabled cluster or an instruction for another unit still ends the run here. */
async function confirmStart(context: RunContext, waiter: PrerequisiteWaiter): Promise<WaitForPrerequisitesResult> {
  const { queue } = waiter;
  warnOfUnverified(context, waiter);
  if (context.dryRun) return { is: 'ended', ending: describeDryRun(context, waiter) };
  const unusable = await reviewMissingServices(context);
  if (unusable) return { is: 'ended', ending: unusable };
  await recordStartForGuard(context);
  if (waiter.missing.size === 0) warnIfMetRightAfterParking(context, queue.bootDelay);

  const [disabled, byOtherUnit] = await Promise.all([
    findHoldForDisabledCluster(context, queue),
    findHoldByOtherUnit(context, queue.parkedDaemons, queue.bootWait.firstInvocationAt),
  ]);
  const hold = disabled ?? byOtherUnit;
  if (hold) return { is: 'ended', ending: hold };
  context.progress.earlierRuns.record('requested', corosync);
  return { is: 'met' };
}

/**
 * Warns of each prerequisite that counts as met although muster could not verify it. The warning says how to make it
 * verifiable.
 */
function warnOfUnverified(context: RunContext, { watchlist }: PrerequisiteWaiter): void {
  for (const { name, implicit } of context.config.prerequisites) {
    const { status, reason, hint } = watchlist.getObservation(name);
    if (status !== 'met' || hint === undefined) continue;
    emitWarning(context, 'unproved', `prerequisite ${name}: ${reason}`, hint);
    if (implicit) context.progress.isCorosyncOnTrial = true;
  }
}

function describeDryRun(context: RunContext, waiter: PrerequisiteWaiter): RunEnding {
  const skips = context.progress.skippedPrerequisites;
  const isUnmet = (name: string) => !skips.has(name) && waiter.watchlist.getObservation(name).status !== 'met';
  const waiting = context.config.services.filter(service => mustWaitBefore(context, service));
  const laterWaits = joinClauses(
    ...waiting.map(service =>
      formatLabelledList(`${service.unit} would then wait for`, service.requires.filter(isUnmet)),
    ),
  );

  const skipped = listSkippedPrerequisites(context);
  const needingStart = skipped.filter(name => skips.get(name)?.by === undefined);
  const onRequest = skipped.filter(name => !needingStart.includes(name));

  const subject = `everything${skipped.length > 0 ? ' else' : ''} that ${laterWaits ? 'corosync needs' : 'is required'}`;
  const met = `dry run: ${subject} is met, so muster up would start the services ${needingStart.length > 0 ? 'then' : 'now'}`;
  const unchecked = formatLabelledList('not checked, because muster up starts a unit for it first:', needingStart);
  const reason = joinClauses(met, laterWaits, formatLabelledList('skipped:', onRequest), unchecked);
  return { outcome: waiter.missing.size + skipped.length > 0 ? 'degraded' : 'ready', reason, advice: '' };
}
