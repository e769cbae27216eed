/**
 * Connects a run to the rejoin guard, which can keep a crashed node out of the cluster. The run asks whether the node
 * may join, and later checks that muster-guard.service would notice the next crash.
 */
import { corosync, pacemaker } from '../../cluster/unit-names.ts';
import { timedOut, withTimeout } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { getErrorMessage } from '../../lib/text/phrasing.ts';
import { wasTriedInVain } from '../../prerequisites/shared/corosync/changed-unit.ts';
import { musterRunFolder, ownStopFlagPath, trialFlagPath } from '../../system/muster-units.ts';
import type { Ports } from '../../system/ports.ts';
import { parseProcessStat } from '../../system/process-stat.ts';
import { isInThisBoot } from '../../system/systemd/earlier-boots.ts';
import {
  isInactive,
  isInactiveWithoutJob,
  isUp,
  isUpWithoutJob,
  type UnitState,
} from '../../system/systemd/systemd.ts';
import { emitWarning, getClusterStackState, listServiceUnits, type RunContext } from '../context/run-context.ts';
import type { RunEnding } from '../run/ending.ts';
import { requestUnitStart } from '../services/start-job.ts';
import {
  decideRejoinWithoutRecords,
  inspectGuardDiskCommand,
  isRejoinGuardConfigured,
  rejoinGuardFolder,
  rejoinGuardUnit,
  type RejoinGuard,
} from './crash-records.ts';

/**
 * muster waits this long for muster-guard.service to record a start or stop of the cluster. That exceeds the unit's own
 * timeout.
 */
const guardTimeoutMs: Milliseconds = 35_000;
/**
 * muster waits this long for a start or stop of corosync that somebody else has requested. It matches the 90 s timeout
 * of corosync.service.
 */
const corosyncTimeoutMs: Milliseconds = 90_000;
/**
 * muster waits only this long for file access in /var/lib/muster/guard, so that a hanging disk does not block the boot.
 */
const diskTimeoutMs: Milliseconds = 20_000;
/** This file has the monotonic time at which the last run began that was allowed to start corosync. */
const admissionPath = `${musterRunFolder}/admitted`;

/**
 * systemd ignores StopWhenUnneeded= if corosync only loses its job, as when a unit that it requires fails. The marker
 * `running` would then look like a crash, so muster stops muster-guard.service itself throughout the run.
 */
export function stopGuardWheneverUnneeded({ guard, dryRun, unitStates, ports, finished }: RunContext): void {
  if (!guard || dryRun) return;
  const onCorosyncDown = () => void stopGuardIfUnneeded(ports).catch(logError);
  unitStates.when(corosync, isInactiveWithoutJob, onCorosyncDown, finished);
}

async function stopGuardIfUnneeded({ systemd }: Ports): Promise<void> {
  const [guard, corosyncState] = await systemd.list([rejoinGuardUnit, corosync]);
  if (!isUpWithoutJob(guard) || !corosyncState) return;
  if (isInactiveWithoutJob(corosyncState)) await systemd.stop(rejoinGuardUnit);
}

/**
 * Returns the outcome `held` if this node may not rejoin by itself after a crash. Returns undefined if it may, or if
 * somebody else has started the cluster. It also records the wait on disk, and sets the pause after a crash.
 */
export async function enforceRejoinGuard(context: RunContext): Promise<RunEnding | undefined> {
  const { guard, ports, dryRun, stop } = context;
  const { rejoin } = context.config;
  if (!guard || !isRejoinGuardConfigured(rejoin) || getClusterStackState(context) !== 'down') return undefined;
  const hasSettled = await waitUntilGuardSettles(context);
  if (!hasSettled || (await hasStartBegun(context))) return undefined;

  const unit = { isLeftUp: isUpWithoutJob(context.unitStates.get(rejoinGuardUnit)) };
  const answer = await withTimeout(
    dryRun ? guard.previewDecision(unit) : guard.decideAndRecordWait(unit),
    diskTimeoutMs,
    ports.clock,
    stop.signal,
  );
  const advice = `see what is wrong with the disk: findmnt -T ${rejoinGuardFolder}`;
  const answerIfDiskHangs = decideRejoinWithoutRecords(
    rejoin,
    `${rejoinGuardFolder} did not answer within 20s: its disk hangs`,
    advice,
    'then: muster up',
  );
  const { held, trouble, hasCrashed } = answer === timedOut ? answerIfDiskHangs : answer;
  if (held) return { outcome: 'held', ...held, culprit: rejoinGuardUnit };

  if (trouble !== undefined) {
    const message = `${trouble}, so the rejoin guard did not check this start, and it does not count for maxUncleanBoots`;
    const remedy = `make sure that ${rejoinGuardFolder} can be read and written and has free space: ${inspectGuardDiskCommand}`;
    emitWarning(context, 'guard-failed', message, remedy);
  }

  // Delay the start by `rejoin: pause` even if it is unknown whether the node crashed. If a fenced node returns before
  // its peers have confirmed the fencing, its pacemaker shuts down again.
  if (hasCrashed === false || rejoin.pause === 0 || dryRun) return undefined;
  const delay = Math.ceil(rejoin.pause - (await readTimeSinceBoot(ports)));
  if (delay > 0) {
    context.progress.pausedUntil = ports.clock.now() + delay;
    context.emit({ type: 'stack-paused', delay });
  }
  return undefined;
}

async function hasStartBegun(context: RunContext): Promise<boolean> {
  if (!(await hasAdmittedStartFailed(context))) return getClusterStackState(context) !== 'down';
  // The fallback needs this result too, and a new start of muster.service has removed it.
  context.progress.earlierRuns.record('admitted', corosync);
  return true;
}

/**
 * True if an earlier run of this boot was allowed to start corosync, and the cluster has not come up since. A failed
 * start leaves the marker of a crash, which must not cost the next run its attempts.
 */
async function hasAdmittedStartFailed({ config, ports }: RunContext): Promise<boolean> {
  const admittedAt = Number(await ports.files.read(admissionPath).catch(logError));
  if (Number.isNaN(admittedAt) || !(await isInThisBoot(admittedAt, ports.systemd))) return false;

  const facts = await ports.systemd.unit(corosync);
  const hasRunSince = Math.max(facts.activeEnterAt, facts.activeExitAt) > admittedAt;
  if (!hasRunSince) return wasTriedInVain(facts) || facts.inactiveExitAt > facts.activeEnterAt;
  // muster's stop of a lone corosync brings that marker back.
  if (facts.activeState !== 'inactive' || !listServiceUnits(config).includes(pacemaker)) return false;
  return (await ports.systemd.unit(pacemaker)).inactiveExitAt < admittedAt;
}

/**
 * Waits until muster-guard.service is inactive or the cluster is up, because the guard may be about to record a stop or
 * a crash. Returns false if somebody else's start of corosync is still in progress at the time limit.
 */
async function waitUntilGuardSettles(context: RunContext): Promise<boolean> {
  const { unitStates, wakeup, ports, stop, dryRun } = context;
  await unitStates.follow([rejoinGuardUnit]);

  let giveUpAt = ports.clock.now() + corosyncTimeoutMs + guardTimeoutMs;
  for (;;) {
    const guard = unitStates.get(rejoinGuardUnit);
    const corosyncState = unitStates.get(corosync);
    if (guard?.loadState !== 'loaded' || isInactive(guard) || getClusterStackState(context) !== 'down') return true;
    if (!corosyncState || isInactiveWithoutJob(corosyncState)) {
      // A dry run does not stop the guard, so it would wait in vain.
      if (dryRun && isUpWithoutJob(guard)) return true;
      giveUpAt = Math.min(giveUpAt, ports.clock.now() + guardTimeoutMs);
    }
    if (ports.clock.now() >= giveUpAt)
      return corosyncState?.activeState !== 'activating' && corosyncState?.job?.type !== 'start';
    await wakeup.waitForChange(ports.clock, giveUpAt, stop.signal);
  }
}

/**
 * Returns the time since boot as the age of process 1, because a container's uptime counts from the boot of its host.
 */
async function readTimeSinceBoot({ files, clock }: Ports): Promise<Milliseconds> {
  const read = (path: string) => files.read(path).catch(logError);
  const [uptime = '', stat = ''] = await Promise.all([read('/proc/uptime'), read('/proc/1/stat')]);
  const started = parseProcessStat(stat).startedAt;
  const now = Number.parseFloat(uptime) * 1000;
  if (Number.isNaN(now)) return clock.now();
  // If process 1 seems to have started in the future, lxcfs already gives the container's own uptime, so use that.
  return started <= now ? now - started : now;
}

/**
 * Records on disk that muster no longer waits, so that a later reboot does not count as a crash. A hanging disk delays
 * the end of the run by at most 20 s.
 */
export async function clearGuardWaitingRecord({ guard, ports, dryRun, finished }: RunContext): Promise<void> {
  if (guard && !dryRun) await withTimeout(guard.recordEndOfWait(), diskTimeoutMs, ports.clock, finished);
}

/**
 * Checks that muster-guard.service has recorded the running cluster, and starts that unit if it is down. It may have
 * failed, or been installed later. Warns if the next crash would go unnoticed.
 */
export async function ensureRejoinGuardIsRunning(context: RunContext): Promise<void> {
  const { guard, config, unitStates, dryRun, ports, emit, stop } = context;
  if (!guard || dryRun || stop.signal.aborted || !isUp(unitStates.get(corosync))) return;

  if (isRejoinGuardConfigured(config.rejoin)) {
    // This file may be left from muster's own stop. With it, the guard would not record the next stop as a clean one.
    await ports.files.remove(ownStopFlagPath).catch(logError);
    // systemd forgets that corosync has run if it unloads the unit, so the admission must end here.
    await ports.files.remove(admissionPath).catch(logError);
  }

  const unit = await ports.systemd.unit(rejoinGuardUnit);
  // Start muster-guard.service only if it is enabled, because systemd would otherwise stop it again at once. The
  // message `guard-missing` reports that case.
  if (unit.loadState !== 'loaded' || unit.unitFileState !== 'enabled') return;
  const hasFinished = await waitUntilMarkerWritten(context, unit);
  const reason = hasFinished ? await checkMarker(context, guard) : await startGuard(context);
  if (reason === undefined) return;

  const severity = config.rejoin.afterUncleanShutdown === 'hold' ? 'error' : 'warning';
  const message = `${rejoinGuardUnit} does not watch the running cluster: ${reason}. If this node crashes, its next start will not notice`;
  const remedy = `make sure that ${rejoinGuardFolder} can be written and has free space: ${inspectGuardDiskCommand}; then: systemctl restart ${rejoinGuardUnit}`;
  emit({ type: 'finding', finding: { code: 'guard-failed', severity, message, remedy } });
}

/** True if muster-guard.service has ended well. With Type=simple it is active while it still writes, so this waits. */
async function waitUntilMarkerWritten({ ports, stop }: RunContext, initialState: UnitState): Promise<boolean> {
  const giveUpAt = ports.clock.now() + diskTimeoutMs;
  let state = initialState;
  while (state.subState === 'running' && ports.clock.now() < giveUpAt) {
    await ports.clock.sleep(50, stop.signal);
    state = await ports.systemd.unit(rejoinGuardUnit);
  }
  return isUp(state) && state.subState !== 'running';
}

/** Returns undefined if muster-guard.service has written its marker file `running`. Otherwise describes the problem. */
async function checkMarker({ ports, stop }: RunContext, guard: RejoinGuard): Promise<string | undefined> {
  const reading = guard.isMarked().then(
    isMarked => (isMarked ? undefined : `its record in ${rejoinGuardFolder} is missing`),
    (error: unknown) => `its record cannot be read: ${getErrorMessage(error)}`,
  );
  const problem = await withTimeout(reading, diskTimeoutMs, ports.clock, stop.signal);
  return problem === timedOut ? `${rejoinGuardFolder} does not answer` : problem;
}

/** Starts muster-guard.service. Returns the reason if that failed. */
async function startGuard(context: RunContext): Promise<string | undefined> {
  const request = await requestUnitStart(context, rejoinGuardUnit);
  if ('refused' in request) return `systemd refused to start it: ${request.refused.message}`;
  const ended = await withTimeout(request.job.ended, guardTimeoutMs, context.ports.clock, context.stop.signal);
  if (ended === timedOut) return 'it does not finish';
  const hasFinished = await waitUntilMarkerWritten(context, ended.unit);
  return hasFinished ? undefined : `it could not write its record: journalctl -b -u ${rejoinGuardUnit}`;
}

/** Call this at the end of the wait. If the check of corosync has not passed, a failure of its start is no crash. */
export async function recordStartForGuard({ guard, config, ports, progress, beganAt }: RunContext): Promise<void> {
  if (progress.isCorosyncOnTrial) {
    await ports.files.write(trialFlagPath, `${Math.round(ports.clock.now() * 1000)}\n`).catch(logError);
    return;
  }
  if (!guard || !isRejoinGuardConfigured(config.rejoin)) return;
  progress.earlierRuns.record('admitted', corosync);
  await ports.files.write(admissionPath, `${beganAt}\n`).catch(logError);
}
