/**
 * Stops services in reverse order of their start. `muster down` uses this, and so does `muster up` to undo a failed
 * start.
 */
import { describeDlmLockspacesInUse } from '../../cluster/storage/dlm.ts';
import {
  clusterDaemonUnits,
  corosync,
  getResourceManagerUnit,
  pacemaker,
  pacemakerRemote,
} from '../../cluster/unit-names.ts';
import { createAbortScope, timedOut, withTimeout } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { ownStopFlagPath } from '../../system/muster-units.ts';
import type { Ports } from '../../system/ports.ts';
import { parseConflictingJob } from '../../system/systemd/down-reasons.ts';
import {
  isAutoRestartPending,
  isInactive,
  isInactiveWithoutJob,
  isUp,
  type FinishedJob,
  type JobRequestResult,
  type Systemd,
  type UnitState,
} from '../../system/systemd/systemd.ts';
import { isBootRun, type RunContext } from '../context/run-context.ts';
import { listUnitProcessIds } from '../daemons/unit-processes.ts';
import { hasUnitFailed } from '../gate/parking/unit-results.ts';
import { writeStopNote } from '../gate/stops/stop-notes.ts';
import { isRejoinGuardConfigured } from '../rejoin/crash-records.ts';
import { queryLocalResources } from './stop-objections.ts';

export interface ServiceStopResult {
  readonly unit: string;
  /**
   * `not asked` means that muster left this service running, because the one before it in the stop sequence did not
   * stop.
   */
  readonly result: 'stopped' | 'was down' | 'failed' | 'not asked';
  readonly tookMs: Milliseconds | null;
  /** The reason why the service did not stop, or what was odd about its stop. Otherwise it is empty. */
  readonly detail: string;
}

export type StopProgressEvent =
  /** `limit` is the unit's own TimeoutStopSec=, or Infinity. */
  | { readonly is: 'stopping'; readonly unit: string; readonly limit: Milliseconds }
  /** pacemaker is still stopping, and `reason` names the cluster resources that it waits for. */
  | { readonly is: 'waiting'; readonly unit: string; readonly reason: string }
  | ({ readonly is: 'ended' } & ServiceStopResult);

type ReportStep = (step: StopProgressEvent) => void;

interface StopLimits {
  readonly signal: AbortSignal;
  /** How much longer than its TimeoutStopSec= muster waits for a daemon. */
  readonly daemonGrace?: Milliseconds;
}

/** muster waits this much longer than a unit's TimeoutStopSec=, so that systemd reports the timeout first. */
export const stopGraceMs: Milliseconds = 5000;
const pollIntervalMs: Milliseconds = 2000;
/** muster waits at most this long for start jobs that make systemd refuse a stop. */
const blockingStartTimeoutMs: Milliseconds = 10_000;

/**
 * Stops `units`, given in start order, in reverse. If one does not stop within its TimeoutStopSec=, the rest keeps
 * running. It never kills a process or cancels a job, and never stops corosync while pacemaker may still run. It
 * rejects on abort, but systemd still finishes a stop that was already requested.
 */
export async function stopUnitsInReverseOrder(
  units: readonly string[],
  ports: Ports,
  report: ReportStep,
  { signal, daemonGrace = stopGraceMs }: StopLimits,
): Promise<ServiceStopResult[]> {
  const services: ServiceStopResult[] = [];
  for (const unit of units.toReversed()) {
    const stuck = services.some(({ result }) => result === 'failed');
    const grace = clusterDaemonUnits.includes(unit) ? daemonGrace : stopGraceMs;
    const stopped: ServiceStopResult = stuck
      ? { unit, result: 'not asked', tookMs: null, detail: '' }
      : await stopUnit({ unit, grace }, ports, report, signal);
    services.push(stopped);
    report({ is: 'ended', ...stopped });
  }
  return services;
}

/** True for the daemons that run the resources, and that stop those before they stop themselves. */
const isManager = (unit: string): boolean => unit === pacemaker || unit === pacemakerRemote;

const createFailedStop = (unit: string, detail: string): ServiceStopResult => ({
  unit,
  result: 'failed',
  tookMs: null,
  detail,
});

async function stopUnit(
  { unit, grace }: { readonly unit: string; readonly grace: Milliseconds },
  ports: Ports,
  report: ReportStep,
  signal: AbortSignal,
): Promise<ServiceStopResult> {
  const { systemd, clock } = ports;
  signal.throwIfAborted();
  const before = await systemd.details(unit);
  // Skip the stop only if the unit is down and has no job, because a queued start would bring it up again unnoticed.
  if (isInactiveWithoutJob(before)) {
    const leftovers = await describeLeftoverProcesses(before, ports);
    if (leftovers !== undefined) return createFailedStop(unit, leftovers);
    return { unit, result: 'was down', tookMs: null, detail: before.activeState };
  }

  const objection = unit === corosync ? await findPacemakerObjection(ports) : undefined;
  if (objection !== undefined) return createFailedStop(unit, objection);

  const limit = before.service?.timeoutStopMs ?? 90_000;
  const beganAt = clock.now();
  report({ is: 'stopping', unit, limit });
  signal.throwIfAborted();
  const request = await requestStop(unit, ports, signal);
  if ('refused' in request) return createFailedStop(unit, `systemd refused: ${request.refused.message}`);

  using checking = createAbortScope(signal);
  if (isManager(unit)) reportResources(unit, ports, report, checking.signal).catch(logError);
  const ended = await withTimeout(request.job.ended, limit + grace, clock, signal);
  if (ended === timedOut)
    return createFailedStop(unit, `it is still stopping after ${formatDuration(limit + grace)}, and systemd continues`);
  return classifyStopResult(unit, ended, limit, Math.round(clock.now() - beganAt));
}

/**
 * systemd refuses a stop while the unit, or one that requires it, has a start job. A unit that fails and restarts, as
 * corosync-qdevice does, has one half of the time. So muster lets such a job end, and asks again.
 */
export async function requestStop(unit: string, ports: Ports, signal: AbortSignal): Promise<JobRequestResult> {
  const { systemd, clock } = ports;
  const giveUpAt = clock.now() + blockingStartTimeoutMs;

  for (;;) {
    const request = await systemd.stop(unit);
    const blockingJob = 'refused' in request ? parseConflictingJob(request.refused) : undefined;
    // If somebody starts pacemaker, the stop must not follow, because resources may then run here.
    if (blockingJob === undefined || isManager(blockingJob.unit) || clock.now() >= giveUpAt) return request;

    const job = await systemd.follow(blockingJob.unit);
    if ((await withTimeout(job.ended, giveUpAt - clock.now(), clock, signal)) === timedOut) return request;
    if (unit === corosync && (await findPacemakerObjection(ports)) !== undefined) return request;
  }
}

/** Decides from the end of a stop job whether the unit is surely down. */
function classifyStopResult(
  unit: string,
  ended: FinishedJob,
  limit: Milliseconds,
  tookMs: Milliseconds,
): ServiceStopResult {
  const { activeState, service } = ended.unit;
  if (!isInactive(ended.unit) || isAutoRestartPending(ended.unit))
    return createFailedStop(unit, `its stop ended with ${ended.result}, and it is ${activeState}`);

  const stopped: ServiceStopResult = { unit, result: 'stopped', tookMs, detail: '' };
  if (activeState !== 'failed') return stopped;

  const how = `its stop failed (${service?.result ?? ''})`;
  if (isManager(unit))
    return createFailedStop(unit, `${how}: resources may still run here, and processes of it may be left`);
  if (service?.result !== 'timeout') return { ...stopped, detail: `systemd calls ${how}` };
  // A unit other than pacemaker counts as stopped even if its stop has timed out. The pcsd of Debian 12 (pcs 0.11.5)
  // sometimes hangs at its stop, however long systemd waits.
  return { ...stopped, detail: `it did not end by itself within ${formatDuration(limit)}` };
}

/**
 * Returns an objection to stopping corosync while pacemaker may still run, and otherwise undefined. It checks pacemaker
 * even if muster.yaml does not list it.
 */
async function findPacemakerObjection(ports: Ports): Promise<string | undefined> {
  const [state] = await ports.systemd.list([pacemaker]);
  if (!state || isInactiveWithoutJob(state)) return state && describeLeftoverProcesses(state, ports);
  return `${pacemaker} is ${isUp(state) ? 'active' : state.activeState}, so corosync must keep running`;
}

/**
 * Returns a reason if a failed pacemaker is not surely down. systemd leaves its processes alone (KillMode=process,
 * SendSIGKILL=no).
 */
export async function describeLeftoverProcesses({ name }: UnitState, ports: Ports): Promise<string | undefined> {
  if (!isManager(name) || !hasUnitFailed(await ports.systemd.unit(name))) return undefined;
  if ((await listUnitProcessIds(name, ports)).length === 0) return undefined;
  return `${name} failed and processes of it are left (systemctl status ${name}): resources may still run here`;
}

/**
 * Reports the resources that delay the stop, until the signal aborts. crm_mon does not say on which node a resource is
 * stopping, so this names all that are.
 */
async function reportResources(unit: string, ports: Ports, report: ReportStep, signal: AbortSignal): Promise<void> {
  let last = '';
  for (;;) {
    await ports.clock.sleep(pollIntervalMs, signal);
    const resources = await queryLocalResources(ports, signal);
    if (!('here' in resources)) continue;
    const stopping = resources.view.resources.filter(resource => resource.stopping).map(({ id }) => `${id} (stopping)`);
    const reason = [...new Set([...stopping, ...resources.here.map(({ id }) => id)])].join(', ');
    if (reason !== '' && reason !== last) report({ is: 'waiting', unit, reason });
    last = reason;
  }
}

export interface RollbackResult {
  /** Why some services still run. */
  readonly stuck?: string;
  /** Set if muster has stopped pacemaker, and no daemon has failed to stop. */
  readonly stopped?: true;
  /** True if systemd has accepted a stop. It stays true if somebody's start has cancelled that stop. */
  readonly hasBegun?: boolean;
}

/** Stops the cluster services that this run has started, unless that is unsafe. Each request goes through `requestOwnStop`. */
export async function rollBackStartedStack(
  context: RunContext,
  stack: string[],
  requestOwnStop: Systemd['stop'],
  { willRetry }: { readonly willRetry: boolean },
): Promise<RollbackResult> {
  const { config, ports, probes, stop } = context;
  if ((await ports.systemd.list(stack)).every(isInactiveWithoutJob)) return {};

  // If pacemaker is down, skip the checks of the cluster, because corosync must not keep voting without pacemaker.
  const isAlone = (await ports.systemd.list([getResourceManagerUnit(config)])).every(isInactiveWithoutJob);
  const objection = isAlone ? await describeDlmLockspacesInUse(ports.files) : await probes.objectionToStop(stop.signal);
  if (objection !== undefined) return { stuck: objection };

  const report: ReportStep = step => emitStopStep(context, step);
  await recordOwnStop(context);
  let hasBegun = false;
  const requestAndRecord: Systemd['stop'] = async unit => {
    const request = await requestOwnStop(unit);
    hasBegun ||= 'job' in request;
    return request;
  };
  const systemd = { ...ports.systemd, stop: requestAndRecord };
  // The stop of a daemon may wait behind the units that need it. If a boot gave up meanwhile, nobody would start it again.
  const daemonGrace = willRetry && isBootRun(context) ? Infinity : stopGraceMs;
  // Only a shutdown may interrupt these stops, because it stops both daemons anyway. After SIGINT or SIGTERM, corosync
  // would be left without pacemaker.
  const results = await stopUnitsInReverseOrder(stack, { ...ports, systemd }, report, {
    signal: stop.shutdown,
    daemonGrace,
  });
  const failed = results.find(({ result }) => result === 'failed');
  if (!failed) return { stopped: true, hasBegun };
  const stuck = `${failed.unit} did not stop: ${failed.detail}`;
  return clusterDaemonUnits.includes(failed.unit) ? { stuck, hasBegun } : { stuck, stopped: true, hasBegun };
}

function emitStopStep({ emit, progress }: RunContext, step: StopProgressEvent): void {
  const { unit } = step;
  switch (step.is) {
    case 'stopping':
      emit({ type: 'service-stopping', unit, limit: Number.isFinite(step.limit) ? step.limit : null });
      break;
    case 'waiting':
      emit({ type: 'service-observed', unit, status: 'unmet', reason: `still stops ${step.reason}` });
      break;
    case 'ended':
      if (step.result === 'stopped') {
        progress.stopped.add(unit);
        progress.laterStops.delete(unit);
        emit({ type: 'service-stopped', unit });
      } else if (step.result === 'failed') {
        emit({ type: 'service-failed', unit, detail: `it did not stop: ${step.detail}`, log: [] });
      }
  }
}

/**
 * Notes in /run that muster itself stops the cluster. muster-guard.service then keeps its record of an earlier crash, and
 * the next start skips the oneshots of the daemons. A write error is ignored, because corosync must stop regardless.
 */
export async function recordOwnStop({ guard, config, ports, unitStates }: RunContext): Promise<void> {
  const stopsDaemon = clusterDaemonUnits.some(unit => isUp(unitStates.get(unit)));
  if (stopsDaemon) await writeStopNote('own-stop', Math.floor(ports.clock.now() * 1000), ports.files);
  if (guard && isRejoinGuardConfigured(config.rejoin)) await ports.files.write(ownStopFlagPath, '').catch(logError);
}

/** If this invocation is killed, the next one must not mistake its stop for that of an administrator. */
export async function recordStopByThisInvocation(context: RunContext): Promise<void> {
  const { ports, identity } = context;
  if (isBootRun(context)) await writeStopNote('stopping', identity.pid, ports.files);
}
