/**
 * The clean-up of a run may take seconds, and muster-unpark.service leaves the services to a run that has not exited yet.
 * So a start of the cluster in that time needs another run.
 */
import { findLastClusterDaemon, listServicesAfterDaemons, pacemaker } from '../../cluster/unit-names.ts';
import { timedOut, withTimeout } from '../../lib/async.ts';
import { joinClauses } from '../../lib/text/phrasing.ts';
import { musterWaitingTarget, startRequestedTarget } from '../../system/muster-units.ts';
import type { Ports } from '../../system/ports.ts';
import { isUp } from '../../system/systemd/systemd.ts';
import { isBootRun, listServiceUnits, type RunContext } from '../context/run-context.ts';
import { isManagerRequested } from '../gate/stops/daemon-changes.ts';
import { dismissOwnStopsUntil } from '../gate/stops/dismissed-stops.ts';
import { isDownWithoutRestart } from '../verify/service-failure.ts';
import type { RunEnding } from './ending.ts';

const startedAfterStop: RunEnding = {
  outcome: 'held',
  reason: 'somebody has stopped the cluster and started it again, so the next run continues',
  advice: '',
  retriesAtBoot: true,
};

/** Call this before the clean-up. It is true if the cluster is down, and its next start still needs muster. */
export function leavesClusterToOthers(
  context: RunContext,
  { outcome, isHeldByStop, isRolledBack }: RunEnding,
): boolean {
  const { config, progress, unitStates } = context;
  const daemon = findLastClusterDaemon(listServiceUnits(config));
  if (!isBootRun(context)) return false;
  if (isHeldByStop) return true;
  if (outcome !== 'failed' || daemon === undefined) return false;
  if (isRolledBack) return true;
  if (!isDownWithoutRestart(unitStates.get(daemon))) return false;
  return listServicesAfterDaemons(config.services).some(({ unit }) => !progress.handled.has(unit));
}

/** Call this after the clean-up. Returns undefined unless somebody has started the cluster meanwhile. */
export async function findEndingAfterNewStart(context: RunContext, ending: RunEnding): Promise<RunEnding | undefined> {
  if (!(await isManagerRequested(context))) return undefined;
  if (ending.outcome === 'failed') return continueAfterFailure(context, ending);
  if (ending.outcome !== 'held') return undefined;
  const [requested] = await context.ports.systemd.list([startRequestedTarget]);
  return isUp(requested) ? startedAfterStop : undefined;
}

/** A restarting unit may request a broken cluster after each failure, so a further such request has to succeed first. */
async function continueAfterFailure(context: RunContext, ending: RunEnding): Promise<RunEnding | undefined> {
  const { earlierRuns } = context.progress;
  if (earlierRuns.have('continued', pacemaker) && !(await hasStartSucceeded(context))) return undefined;
  await watchForNextStop(context.ports);
  if (!(await isManagerRequested(context))) return undefined;

  earlierRuns.record('continued', pacemaker);
  await earlierRuns.flush();
  const reason = joinClauses(ending.reason, 'somebody has started the cluster since, so the next run continues');
  return { ...ending, reason, retriesAtBoot: true };
}

async function hasStartSucceeded({ config, ports, stop }: RunContext): Promise<boolean> {
  const job = await ports.systemd.follow(findLastClusterDaemon(listServiceUnits(config)) ?? pacemaker);
  const ended = await withTimeout(job.ended, config.deadline, ports.clock, stop.signal);
  return ended !== timedOut && isUp(ended.unit);
}

/** muster's stop of a lone corosync has ended the target, so a stop before the next run would leave no trace. */
async function watchForNextStop({ systemd, files }: Ports): Promise<void> {
  const target = await systemd.unit(musterWaitingTarget);
  if (isUp(target)) return;
  await dismissOwnStopsUntil(target.activeExitAt, files);
  await systemd.start(musterWaitingTarget);
}
