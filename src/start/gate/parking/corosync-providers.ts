/**
 * A service before the daemons may provide what the check of corosync.conf lacks: the ring address, a name or a key. It
 * and muster would then wait for each other, so muster starts those services if nothing but that check is unmet.
 */
import { corosync } from '../../../cluster/unit-names.ts';
import type { Service } from '../../../config/config.ts';
import { untilAborted } from '../../../lib/async.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import type { UnitDetails } from '../../../system/systemd/systemd.ts';
import type { RunContext } from '../../context/run-context.ts';
import { comesBeforeDaemons } from '../../services/queued-job-order.ts';
import { requestAheadOfTurn } from '../../services/service-history.ts';
import { listOmittableServices } from '../partial-start.ts';
import { findLastStartOfMuster } from '../stops/last-start.ts';
import { findHoldByOtherUnit } from '../stops/stop-requests.ts';
import { isUpOrStarting, mayHaveBeenStopped } from '../stops/stopped-units.ts';
import { readParkedDaemons } from './parked-list.ts';
import { hasUnitFailed } from './unit-results.ts';

export function listServicesBeforeCorosync({ config, progress }: RunContext): Service[] {
  // The cluster's wait does not cover the `requires` of a later service.
  const mayComeFirst = ({ unit, requires }: Service): boolean =>
    requires.length === 0 && progress.unitFacts.get(unit)?.before.includes(corosync) === true;
  return config.services.filter(service => comesBeforeDaemons(service.unit, config) || mayComeFirst(service));
}

/** Starts them once and in their order, for as long as `isNeeded`. A failed one gets its attempts with the cluster. */
export async function startServicesBeforeCorosync(
  context: RunContext,
  isNeeded: () => boolean,
  firstRunAt: Milliseconds,
): Promise<void> {
  for (const { unit, required } of listServicesBeforeCorosync(context)) {
    const hold = await findHoldByOtherUnit(context, await readParkedDaemons(context.ports), firstRunAt);
    if (hold || !isNeeded()) return;
    const hasSucceeded = await startUnlessDone(context, unit, firstRunAt);
    if (required && !hasSucceeded) return;
  }
}

/** A failed service gets a start in each run, because the cluster may depend on it. */
async function wasStopped(context: RunContext, details: UnitDetails, firstRunAt: Milliseconds): Promise<boolean> {
  if (isUpOrStarting(details) || hasUnitFailed(details) || !mayHaveBeenStopped(details)) return false;
  return details.activeExitAt > (await findLastStartOfMuster(context, firstRunAt));
}

async function startUnlessDone(context: RunContext, unit: string, firstRunAt: Milliseconds): Promise<boolean> {
  const details = await context.ports.systemd.details(unit);
  if (await wasStopped(context, details, firstRunAt)) return false;
  const without = listOmittableServices(context.config, details);
  const request = await requestAheadOfTurn(context, { unit, firstRunAt, without });
  if (request === undefined) return true;
  if ('refused' in request) return false;
  const { result } = await untilAborted(request.job.ended, context.finished);
  return result === 'done';
}
