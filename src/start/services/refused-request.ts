/** Waits for a queued job that has made systemd refuse the start of a service, so that muster can ask again. */
import { clusterDaemonUnits } from '../../cluster/unit-names.ts';
import type { Service } from '../../config/config.ts';
import { formatDuration } from '../../lib/duration.ts';
import type { SystemdRefusal } from '../../system/systemd/systemd.ts';
import { isBootRun, type RunContext } from '../context/run-context.ts';
import { findBootJobBlockingStart, waitForBootJob } from '../gate/refused-start.ts';
import { comesBetweenDaemons } from './queued-job-order.ts';
import type { RetryCheck } from './retry-check.ts';
import { leaveStartToNextRun } from './slow-service.ts';
import {
  classifyRefusedStart,
  createUnretryableFailure,
  findStoppingUnitBlockingStart,
  type StartAttempt,
  type StartFailure,
} from './start-job.ts';
import { waitUntilUnitHasNoJob } from './unit-wait.ts';

interface RefusedStart extends StartAttempt {
  readonly retry: RetryCheck;
}

/** Returns undefined if muster may request the start again, and otherwise the failure. */
export async function waitAfterRefusal(
  context: RunContext,
  start: RefusedStart,
  refusal: SystemdRefusal,
): Promise<StartFailure | undefined> {
  const stoppingUnit = await findStoppingUnitBlockingStart(context, refusal);
  if (stoppingUnit === undefined) return waitForJobOfBoot(context, start, refusal);
  return waitForStopJob(context, start, stoppingUnit);
}

async function waitForStopJob(
  context: RunContext,
  start: RefusedStart,
  stoppingUnit: string,
): Promise<StartFailure | undefined> {
  const { ports, emit, progress, stop } = context;
  if (progress.started.has(stoppingUnit))
    return createUnretryableFailure(
      `somebody stops ${stoppingUnit}, which this run has started, and muster does not override that`,
    );

  const began = ports.clock.now();
  const limit = Math.max(0, start.queueTime);
  const stopLimit = (await ports.systemd.settings(stoppingUnit))?.timeoutStopMs ?? Infinity;
  const limitNote = Number.isFinite(stopLimit) ? ` (it has ${formatDuration(stopLimit)} for that)` : '';
  const reason = `waits for ${stoppingUnit}, which still stops${limitNote}: systemd refuses the start until then`;
  emit({ type: 'service-observed', unit: start.service.unit, status: 'unmet', reason });

  if (!(await waitUntilUnitHasNoJob(context, stoppingUnit, began + limit, stop.signal)))
    return createUnretryableFailure(
      `${stoppingUnit} still stops after ${formatDuration(limit)}, and systemd refuses the start until it has`,
      mayNextRunContinue(context, start.service) ? 'late' : 'failed',
    );

  start.queueTime -= ports.clock.now() - began;
  const objection = await start.retry.waitUntilAllowed();
  if (!objection) return undefined;
  return createUnretryableFailure(
    `systemd refused the start until ${stoppingUnit} had stopped, and meanwhile: ${objection}`,
  );
}

/** Each further run for a service between the daemons would start corosync again, so their number is limited. */
function mayNextRunContinue(context: RunContext, service: Service): boolean {
  return comesBetweenDaemons(service.unit, context.config) ? leaveStartToNextRun(context, service) : isBootRun(context);
}

/** A daemon gets no new request, because it must not overrule a conflicting unit that is about to start. */
async function waitForJobOfBoot(
  context: RunContext,
  { service, queueTime, retry }: RefusedStart,
  refusal: SystemdRefusal,
): Promise<StartFailure | undefined> {
  const { ports, emit, stop } = context;
  const { unit } = service;
  const failure = classifyRefusedStart(unit, refusal);
  if (clusterDaemonUnits.includes(unit)) return failure;
  const blocker = await findBootJobBlockingStart(context, refusal);
  if (blocker === undefined) return failure;

  const reason = `systemd refuses the start until the job of ${blocker} has ended`;
  emit({ type: 'service-observed', unit, status: 'unmet', reason });
  const deadlineAt = ports.clock.now() + queueTime;
  const isDue = await waitForBootJob(context, blocker, deadlineAt, stop.signal);
  if (!isDue) return ports.clock.now() < deadlineAt ? failure : createUnretryableFailure(reason, 'late');
  return (await retry.isClusterStopped()) ? failure : undefined;
}
