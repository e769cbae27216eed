/**
 * Decides how long muster follows a running start job. systemd applies TimeoutStartSec= to each command, lets a service
 * extend it, and has no limit for a oneshot such as drbd.service, which waits for its peer.
 */
import {
  clusterDaemonUnits,
  corosync,
  getResourceManagerUnit,
  listServicesAfterDaemons,
} from '../../cluster/unit-names.ts';
import type { Service } from '../../config/config.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { isBootRun, isOfBoot, type RunContext } from '../context/run-context.ts';
import { getServiceId } from '../gate/unit-ids.ts';
import { isBootWithRunningDaemons } from '../verify/service-failure.ts';
import { comesBeforeDaemons, comesBetweenDaemons } from './queued-job-order.ts';

/** muster waits this much longer than a unit's TimeoutStartSec=, so that systemd reports the timeout first. */
export const startGraceMs: Milliseconds = 10_000;
const fallbackLimitMs: Milliseconds = 300_000;

export interface StartLimit {
  readonly limit: Milliseconds;
  /** What to say once the time is over. */
  readonly detail: string;
  readonly outcome: 'failed' | 'late';
}

export interface LimitedStart {
  readonly service: Service;
  /** True once somebody has stopped the cluster that waits for this start. */
  readonly isHeld: boolean;
  /** Unlike `isHeld`, this is also true if that stop has left corosync running. */
  readonly isStopRequested: boolean;
}

export async function readStartLimit(context: RunContext, service: Service): Promise<StartLimit> {
  const { unit, required, startTimeout } = service;
  if (startTimeout !== undefined) return describeLimit(startTimeout, 'startTimeout', 'failed');

  // The run reports a service after the daemons as late, and the next run goes on waiting for it.
  const isAfterDaemons = listServicesAfterDaemons(context.config.services).some(later => later.unit === unit);
  const isRequiredAtBoot = isBootRun(context) && required;
  const outcome = isRequiredAtBoot && isAfterDaemons ? 'late' : 'failed';
  const ownLimit = (await context.ports.systemd.settings(unit))?.timeoutStartMs ?? Infinity;
  if (!Number.isFinite(ownLimit)) return describeLimit(fallbackLimitMs, 'it has no time limit of its own', outcome);
  return describeLimit(ownLimit + startGraceMs, "beyond the unit's own TimeoutStartSec=", outcome);
}

/** A boot gives up no start that systemd still runs, for as long as the cluster waits for it. */
export function mayExceedStartLimit(context: RunContext, { service, isHeld, isStopRequested }: LimitedStart): boolean {
  const { unit, required, evenIfHeld, startTimeout } = service;
  if (isHeld || !isOfBoot(context) || !required || startTimeout !== undefined) return false;
  if (clusterDaemonUnits.includes(unit)) return true;
  if (evenIfHeld || isBootWithRunningDaemons(context)) return false;
  return mayDelayClusterWithoutLimit(context, unit) || (hasSecondCorosync(context, unit) && !isStopRequested);
}

function mayDelayClusterWithoutLimit(context: RunContext, unit: string): boolean {
  const { config, progress } = context;
  if (comesBeforeDaemons(unit, config)) return true;
  // systemd refuses to stop corosync under the start job of such a service, so giving up would leave corosync alone.
  const { requires = [], bindsTo = [] } = progress.unitFacts.get(unit) ?? {};
  if (comesBetweenDaemons(unit, config) && [...requires, ...bindsTo].includes(corosync)) return true;
  // corosync must not vote alone for ever because of a service that pacemaker would not wait for on an enabled node.
  const manager = progress.unitFacts.get(getResourceManagerUnit(config));
  return manager?.after.includes(getServiceId(context, unit)) === true;
}

/**
 * True if an earlier run has stopped corosync because this service was slow, and this run has started it again. That
 * stop may be what has failed the service, so corosync stays this time.
 */
export function hasSecondCorosync({ progress }: RunContext, unit: string): boolean {
  return progress.earlierRuns.have('slow', unit) && progress.requested.has(corosync);
}

function describeLimit(limit: Milliseconds, reason: string, outcome: StartLimit['outcome']): StartLimit {
  return { limit, detail: `it did not become active within ${formatDuration(limit)} (${reason})`, outcome };
}
