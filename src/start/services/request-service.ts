/** Gets a start job for a service. A plain request for a daemon would overrule a stop that muster has not heard of yet. */
import { clusterDaemonUnits, pcsd, qdevice } from '../../cluster/unit-names.ts';
import { ignoreSystemdError } from '../../system/systemd/retry.ts';
import {
  isInactiveWithoutJob,
  isUpWithoutJob,
  SystemdError,
  type ConditionalStart,
  type JobRequestResult,
  type SystemdJob,
} from '../../system/systemd/systemd.ts';
import {
  isBootRun,
  isGateShut,
  listConfiguredDaemons,
  listRunningDaemons,
  type RunContext,
} from '../context/run-context.ts';
import type { BootJobQueue } from '../gate/boot-job-queue.ts';
import { restoreLostOrders } from '../gate/lost-orders.ts';
import { runWithManualStartAllowed } from '../gate/parking/manual-start.ts';
import { listDispensableServices } from '../gate/unit-ids.ts';
import { prepareUnitRequest } from '../gate/unit-request.ts';
import { requestLikeBoot } from '../gate/parking/pending-starts.ts';
import { recordServiceAsQueued } from '../gate/parking/watched-services.ts';
import { listConflictingUnits, repeatStopsOfConflicts } from '../gate/stops/conflicting-unit.ts';
import { startAndRepeatCrossedStops } from '../gate/stops/crossed-stops.ts';
import { findLastStartByHand } from '../gate/stops/last-start.ts';
import { settleOverruledUnits } from '../gate/stops/overruled-units.ts';
import { listUnitsStartedWith } from '../gate/stops/stop-markers.ts';
import type { StopRequestWatcher } from '../gate/stops/stop-requests.ts';
import { findStopsForRequest } from '../gate/stops/stopped-dependencies.ts';
import { omitStoppedWants } from '../gate/stops/stopped-wants.ts';
import type { RunEnding } from '../run/ending.ts';
import { findFinishedDependencies, mayDaemonRepeatOneshots, requestWithoutRecentOneshots } from './recent-oneshots.ts';
import { findJobOfOneshot } from './service-history.ts';
import { requestUnitStart } from './start-job.ts';

/** `held` means that somebody has just stopped the cluster, and that systemd has queued nothing. */
export type ServiceRequestResult = JobRequestResult | { readonly held: RunEnding };

export interface ServiceRequest {
  readonly unit: string;
  /** Is called once the request counts, so that the run reports no request that a stop has prevented. */
  readonly onRequest: () => void;
}

export interface BootGate {
  readonly queue: BootJobQueue;
  readonly stopRequests: StopRequestWatcher;
}

const maxConditionalRequests = 3;

/** Takes the job that the boot has queued, or else requests one. */
export async function requestServiceStart(
  context: RunContext,
  request: ServiceRequest,
  gate: BootGate | undefined,
): Promise<ServiceRequestResult> {
  const queuedJob = gate?.queue.takeJob(request.unit);
  if (queuedJob) {
    request.onRequest();
    return { job: await queuedJob };
  }

  const isDaemon = clusterDaemonUnits.includes(request.unit);
  // The units that skip finished oneshots would themselves wait behind a shut gate.
  if (!isDaemon && !isGateShut(context) && gate && continuesBoot(context, request.unit, gate))
    return requestParkedService(context, request, gate);
  return isDaemon && gate ? requestDaemon(context, request, gate) : requestNewJob(context, request, gate);
}

async function requestDaemon(
  context: RunContext,
  request: ServiceRequest,
  gate: BootGate,
): Promise<ServiceRequestResult> {
  const { ports } = context;
  const requestJob = async (): Promise<ServiceRequestResult> => {
    // A start by hand has no order of the boot to keep, and must not wait for that search.
    const replacesJobOfBoot = isBootRun(context) || gate.queue.hasWaitedAtBoot(request.unit);
    using _ = replacesJobOfBoot ? await restoreLostOrders(await ports.systemd.unit(request.unit), ports) : undefined;
    return await requestNewJob(context, request, gate);
  };
  if (!mayDaemonRepeatOneshots(context)) return requestJob();

  const target = { daemon: request.unit, firstRunAt: gate.queue.bootWait.firstInvocationAt };
  return requestWithoutRecentOneshots(context, target, requestJob);
}

async function requestNewJob(
  context: RunContext,
  request: ServiceRequest,
  gate: BootGate | undefined,
): Promise<ServiceRequestResult> {
  if (gate?.stopRequests.watchedDaemons.includes(request.unit)) {
    const result = await requestUnlessStopped(context, request, gate);
    if (result) return result;
  } else if (gate && mayConflict(context, request.unit)) {
    const job = await requestAgainstConflicts(context, request, gate);
    if (job) return { job };
  } else if (gate && mayOverruleStop(context, request.unit)) {
    return requestHeedingStops(context, request, gate);
  }

  // For a daemon, this gets the reason for a refusal. It also works where systemd takes no conditional request.
  const answer = requestUnitStart(context, request.unit);
  request.onRequest();
  return answer;
}

/** A service is not listed if it has lost its job early, or if an earlier run has tried it and emptied the list. */
function continuesBoot(context: RunContext, unit: string, { queue }: BootGate): boolean {
  if (queue.hasWaitedAtBoot(unit)) return true;
  const facts = context.progress.unitFacts.get(unit);
  if (!isBootRun(context) || facts === undefined || !isInactiveWithoutJob(facts)) return false;
  return facts.conditionAt > 0 || queue.parkedDaemons.length > 0;
}

/** The job of the boot would have started neither a finished oneshot nor a stopped unit, so this leaves those out. */
async function requestParkedService(
  context: RunContext,
  { unit, onRequest }: ServiceRequest,
  { queue, stopRequests }: BootGate,
): Promise<ServiceRequestResult> {
  const { ports, stop } = context;
  const firstRunAt = queue.bootWait.firstInvocationAt;
  const facts = await ports.systemd.unit(unit);
  // After a failed start, somebody may have repaired what a oneshot prepares. So only those since then are left out.
  const isRepeatedByHand =
    facts.conditionAt > 0 && facts.conditionAt < (await findLastStartByHand(context, firstRunAt));
  const request = async (): Promise<ServiceRequestResult> => {
    const job = await findJobOfOneshot(context, facts, firstRunAt);
    if (job) {
      onRequest();
      return { job };
    }
    using unitRequest = await prepareUnitRequest(facts, context, firstRunAt);
    const omitsOneshots = (isRepeatedByHand || unitRequest.hasConflictingDependency) && !unitRequest.needsWholeRequest;
    const finished = omitsOneshots ? await findFinishedDependencies(context, facts, firstRunAt) : [];
    const stopped = await findStopsForRequest(context, unit, firstRunAt);
    if (stopped.stop === undefined) await recordServiceAsQueued(facts.id, ports);
    const daemons = listRunningDaemons(context);
    const held = await stopRequests.checkBeforeStart();
    if (held) return { held };
    stop.signal.throwIfAborted();
    onRequest();
    return await startAndRepeatCrossedStops(
      () => unitRequest.send([...stopped.omitted, ...finished]),
      { ...stopped, daemons },
      ports.systemd,
    );
  };
  if (isRepeatedByHand) return runWithManualStartAllowed([unit], request, ports);
  return requestLikeBoot([unit], request, ports, stop.signal);
}

/** Tries again after a stop that does not count. Returns undefined if systemd still queues no job. */
async function requestUnlessStopped(
  context: RunContext,
  request: ServiceRequest,
  { queue, stopRequests }: BootGate,
): Promise<ServiceRequestResult | undefined> {
  const { ports, stop } = context;
  const checkedAt = ports.clock.now();
  const firstRunAt = queue.bootWait.firstInvocationAt;
  for (let count = 0; count < maxConditionalRequests; count += 1) {
    const overruled = await settleOverruledUnits(context, firstRunAt);
    const omission = await omitStoppedWants(context, request.unit, firstRunAt);
    const conflicts = [...overruled, ...omission.conflicts];
    const links = { ...omission, watched: stopRequests.watchedDaemons, conflicts };
    using start = await ports.systemd.prepareStart(request.unit, links, stop.signal);
    const held = await stopRequests.checkForLatestStop();
    if (held) return { held };
    const job = (await send(start, request)) ?? (await followIfUp(context, request));
    if (job === undefined) continue;
    repeatStopsOfConflicts(context, checkedAt).catch(ignoreSystemdError);
    return { job };
  }
  const held = await stopRequests.checkForLatestStop();
  return held && { held };
}

/** Somebody else may just have started the daemon. A plain request would then run its finished oneshots again. */
async function followIfUp({ ports }: RunContext, { unit, onRequest }: ServiceRequest): Promise<SystemdJob | undefined> {
  const [state] = await ports.systemd.list([unit]);
  if (!isUpWithoutJob(state)) return undefined;
  onRequest();
  return ports.systemd.follow(unit);
}

/** Uses the facts from the beginning of the run, so that an ordinary request goes out at once. */
function mayConflict({ config, progress }: RunContext, unit: string): boolean {
  const daemons = listConfiguredDaemons(config);
  const daemonFacts = daemons.flatMap(daemon => progress.unitFacts.get(daemon) ?? []);
  return daemons.includes(unit) && daemonFacts.flatMap(listConflictingUnits).length > 0;
}

/** Returns undefined if no unit has to stop, or if systemd queues no job. */
async function requestAgainstConflicts(
  context: RunContext,
  request: ServiceRequest,
  { queue }: BootGate,
): Promise<SystemdJob | undefined> {
  const conflicts = await settleOverruledUnits(context, queue.bootWait.firstInvocationAt);
  if (conflicts.length === 0) return undefined;
  using start = await context.ports.systemd.prepareStart(request.unit, { watched: [], conflicts }, context.stop.signal);
  return await send(start, request);
}

/**
 * True if a plain request could undo a stop or a conflict. Behind the gate, a conflict that the run's facts do not show
 * yet may have taken the service's job.
 */
function mayOverruleStop(context: RunContext, unit: string): boolean {
  if (clusterDaemonUnits.includes(unit)) return false;
  const facts = context.progress.unitFacts.get(unit);
  // A request against conflicts would get around RefuseManualStart=.
  if (facts === undefined || facts.refuseManualStart) return false;
  if (isGateShut(context) || listConflictingUnits(facts).length > 0) return true;
  // A dependency may have a stop or a conflict too, but an ordinary start must not wait for that search.
  const dependencies = listUnitsStartedWith(facts);
  if (unit !== pcsd && unit !== qdevice) return dependencies.length > 0;
  return listDispensableServices(context).some(service => dependencies.includes(service));
}

async function requestHeedingStops(
  context: RunContext,
  request: ServiceRequest,
  { queue, stopRequests }: BootGate,
): Promise<ServiceRequestResult> {
  const { ports, stop } = context;
  const daemons = listRunningDaemons(context);
  const facts = await ports.systemd.unit(request.unit);
  const firstRunAt = queue.bootWait.firstInvocationAt;
  const job = await findJobOfOneshot(context, facts, firstRunAt);
  if (job) {
    request.onRequest();
    return { job };
  }
  using prepared = await prepareUnitRequest(facts, context, firstRunAt);
  const finished = prepared.needsWholeRequest ? [] : await findFinishedDependencies(context, facts, firstRunAt);
  const stopped = await findStopsForRequest(context, request.unit, firstRunAt);
  // Only a request with all dependencies makes systemd report the job of a conflicting unit.
  const omitted = stopped.stop?.conflicting ? [] : [...stopped.omitted, ...finished];
  const held = await stopRequests.checkBeforeStart();
  if (held) return { held };
  stop.signal.throwIfAborted();
  request.onRequest();
  return await startAndRepeatCrossedStops(() => prepared.send(omitted), { ...stopped, daemons }, ports.systemd);
}

async function send(start: ConditionalStart, { onRequest }: ServiceRequest): Promise<SystemdJob | undefined> {
  const job = await start.send().catch((error: unknown) => {
    // The request may have arrived although its answer has not.
    if (error instanceof SystemdError) onRequest();
    throw error;
  });
  if (job !== undefined) onRequest();
  return job;
}
