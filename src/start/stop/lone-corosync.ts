/** A corosync without pacemaker votes for a node that can run nothing, so a failed run stops it unless that does harm. */
import { describeDlmLockspacesInUse } from '../../cluster/storage/dlm.ts';
import { clusterDaemonUnits, corosync, pacemaker, qdevice, sbdUnits } from '../../cluster/unit-names.ts';
import { timedOut, withTimeout } from '../../lib/async.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { formatShortList } from '../../lib/text/phrasing.ts';
import {
  isAutoRestartPending,
  isInactive,
  isInactiveWithoutJob,
  isUp,
  isUpOrStarting,
  type Systemd,
  type UnitState,
} from '../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../system/systemd/unit-graph.ts';
import { isBootRun, isOfBoot, listServiceUnits, type RunContext } from '../context/run-context.ts';
import { notQuorateExitCode, runQuorumTool } from '../daemons/corosync.ts';
import type { RunOutcome } from '../events/run-event.ts';
import { isSiteUnit } from '../gate/job-graph.ts';
import type { ActiveRun } from '../run/begin-run.ts';
import type { RunEnding } from '../run/ending.ts';
import {
  describeLeftoverProcesses,
  recordOwnStop,
  recordStopByThisInvocation,
  requestStop,
  stopGraceMs,
} from './stop-in-order.ts';
import { predictQuorumLoss } from './stop-objections.ts';

type EndOfRun = Pick<RunEnding, 'outcome' | 'isHeldByOtherUnit'>;

/**
 * Stops the corosync that muster has started if pacemaker is down, because such a node must not vote. Does nothing if
 * pacemaker has worked before, because resources may still run and peers might fence the node. Also does nothing during
 * a shutdown.
 */
export async function stopLoneCorosync(
  { context, queue }: Pick<ActiveRun, 'context' | 'queue'>,
  ending: EndOfRun,
  requestOwnStop: Systemd['stop'] = unit => context.ports.systemd.stop(unit),
): Promise<void> {
  const { config, progress, emit, stop } = context;
  const listsPacemaker = listServiceUnits(config).includes(pacemaker);
  if (!listsPacemaker || progress.ready.has(pacemaker) || stop.shuttingDown) return;
  if (!progress.requested.has(corosync) && !hasInheritedCorosync(context)) return;

  // Query systemd instead of the cached states, because the D-Bus signal about a new start of pacemaker may not have
  // arrived yet.
  const [corosyncState, pacemakerState] = await querySettledStates(context);
  if (!corosyncState || !mayVote(corosyncState) || (pacemakerState && mayRun(pacemakerState))) return;

  const leftAlone = await findReasonToLeaveCorosync(context, [corosyncState, pacemakerState], ending);
  const stopUnits = (request: Systemd['stop']) => stopCorosync(context, corosyncState, ending.outcome, request);
  const reason = leftAlone ?? (await queue.rollback.stopAndPark({ stopUnits, requestStop: requestOwnStop }));
  if (reason === undefined) progress.stopped.add(corosync);
  emit({ type: 'lone-corosync', state: reason === undefined ? 'stopped' : 'left', detail: reason ?? 'stopped' });
}

/** Once muster's corosync has gone down, a later start of it is somebody else's. */
export function disownCorosyncWheneverDown({ unitStates, progress, finished }: RunContext): void {
  unitStates.when(corosync, isInactiveWithoutJob, () => progress.earlierRuns.forget('requested', corosync), finished);
}

/** True if an earlier run of this boot was killed or lost systemd between the starts of corosync and pacemaker. */
function hasInheritedCorosync({ progress }: RunContext): boolean {
  return progress.earlierRuns.have('requested', corosync) && progress.unitFacts.get(pacemaker)?.activeEnterAt === 0;
}

async function findReasonToLeaveCorosync(
  context: RunContext,
  [corosyncState, pacemakerState]: readonly [UnitState, UnitState | undefined],
  { outcome, isHeldByOtherUnit }: EndOfRun,
): Promise<string | undefined> {
  if (!context.config.stack.stopLoneCorosync)
    return 'corosync keeps voting without pacemaker (stopLoneCorosync: false)';
  // A stop of corosync would cancel the restart that may bring an enabled node up.
  const restarting = [pacemakerState, corosyncState].find(state => state !== undefined && isAutoRestartPending(state));
  if (restarting && isOfBoot(context) && outcome === 'failed')
    return `systemd will start ${restarting.name === pacemaker ? 'pacemaker' : 'corosync'} again (Restart=)`;
  const leftovers = pacemakerState && (await describeLeftoverProcesses(pacemakerState, context.ports));
  const danger = leftovers ?? (await describeDlmLockspacesInUse(context.ports.files));
  // Ctrl-C or a lost terminal ends a typed run, but asks for no stop of the cluster.
  const isStopWanted = (outcome === 'held' && !isHeldByOtherUnit) || (outcome === 'interrupted' && isBootRun(context));
  if (danger !== undefined || isStopWanted) return danger;
  return (await describeUsersOfCorosync(context)) ?? describeNeedForVote(context);
}

const quorumTimeoutMs: Milliseconds = 10_000;

/** An enabled node would keep its vote. With sbd, peers that have had quorum reset themselves when they lose it. */
async function describeNeedForVote(context: RunContext): Promise<string | undefined> {
  const { ports, finished } = context;
  const loss = await predictQuorumLoss(ports, finished);
  if (loss) return 'lack' in loss ? `without this node the rest of the cluster ${loss.lack}` : undefined;
  if (!isBootRun(context)) return undefined;
  const { exitCode } = await runQuorumTool(ports, finished, quorumTimeoutMs);
  return exitCode === notQuorateExitCode ? 'the nodes that boot later may need its vote for quorum' : undefined;
}

/** Such units run on an enabled node, and would stop with corosync. */
async function describeUsersOfCorosync({ config, ports }: RunContext): Promise<string | undefined> {
  const reached = await findReachableUnits([corosync], createCachedUnitReader(ports.systemd), facts =>
    isUpOrStarting(facts) ? [...facts.requiredBy, ...facts.boundBy] : [],
  );
  const ofCluster = [...listServiceUnits(config), ...clusterDaemonUnits, ...sbdUnits, qdevice];
  const others = [...reached].filter(unit => isSiteUnit(unit) && !ofCluster.includes(unit));
  const users = (await ports.systemd.list(others)).filter(isUpOrStarting).map(({ name }) => name);
  return users.length > 0 ? `it is required by ${formatShortList(users)}` : undefined;
}

/** Stops a corosync that runs without pacemaker, and resolves with the reason if it did not stop. */
async function stopCorosync(
  context: RunContext,
  { job }: UnitState,
  outcome: RunOutcome,
  stop: Systemd['stop'],
): Promise<string | undefined> {
  const { ports, progress, emit, finished } = context;
  emit({ type: 'lone-corosync', state: 'stopping', detail: 'pacemaker is down, and a node without it must not vote' });
  // After a kill, the note would make the next run ignore the stop that holds this node too.
  if (outcome !== 'held') await recordStopByThisInvocation(context);
  await recordOwnStop(context);
  progress.earlierRuns.record('stopped-alone', corosync);

  // Cancel corosync's unfinished start job first, because it would conflict with the stop.
  if (job?.type === 'start') await ports.systemd.cancel(job.id);
  const request = await requestStop(corosync, { ...ports, systemd: { ...ports.systemd, stop } }, finished);
  if ('refused' in request) return `systemd refused to stop it: ${request.refused.message}`;

  const limit = ((await ports.systemd.settings(corosync))?.timeoutStopMs ?? 90_000) + stopGraceMs;
  const ended = await withTimeout(request.job.ended, limit, ports.clock, finished);
  return ended === timedOut || isUp(ended.unit) ? `it did not stop within ${formatDuration(limit)}` : undefined;
}

/** systemd soon restarts a failed pacemaker (Restart=). Whether it runs is known only after that, within this time. */
const restartTimeoutMs: Milliseconds = 5000;

/**
 * Returns the states of corosync and pacemaker. If pacemaker is starting or stopping, it first waits up to 5 s for the
 * result. It does not wait for a queued start or a pending restart, or if muster was told to stop.
 */
async function querySettledStates({
  ports,
  wakeup,
  stop,
  finished,
}: RunContext): Promise<readonly (UnitState | undefined)[]> {
  const giveUpAt = ports.clock.now() + restartTimeoutMs;
  for (;;) {
    const [corosyncState, pacemakerState] = await ports.systemd.list([corosync, pacemaker]);
    const isRestarting =
      pacemakerState && mayRun(pacemakerState) && !isUp(pacemakerState) && pacemakerState.activeState !== 'inactive';
    if (!isRestarting || stop.signal.aborted || ports.clock.now() >= giveUpAt) return [corosyncState, pacemakerState];
    await wakeup.waitForChange(ports.clock, giveUpAt, finished);
  }
}

/**
 * True if corosync is up or starting, and so may vote for quorum. It is false if corosync is already stopping, because
 * muster need not stop it then.
 */
function mayVote(state: UnitState): boolean {
  return state.job ? state.job.type !== 'stop' : isUp(state) || state.activeState === 'activating';
}

/**
 * True if pacemaker may be running or about to run. A pacemaker that only waits for its automatic restart (Restart=)
 * counts as down.
 */
const mayRun = (state: UnitState): boolean =>
  state.job !== undefined || !(isInactive(state) || isAutoRestartPending(state));
