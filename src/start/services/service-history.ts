/**
 * A service of muster.yaml may have run before its turn: by systemd, as a unit that another one needs, or in an earlier
 * run of the same boot. A second run may fail, as `ip link add` does, or may overrule somebody's stop.
 */
import { clusterDaemonUnits, getResourceManagerUnit, listServicesAfterDaemons } from '../../cluster/unit-names.ts';
import type { Service } from '../../config/config.ts';
import { isUp, type JobRequestResult } from '../../system/systemd/systemd.ts';
import { wasRestartedBySystemd, type RunContext } from '../context/run-context.ts';
import { isInThisBoot } from '../gate/parking/parked-list.ts';
import { hasUnitFailed } from '../gate/parking/pending-starts.ts';
import { wasStartedByHand } from '../gate/stops/last-start.ts';
import { createUnitFailureEnding, type FailedService } from '../run/ending.ts';
import { isDownWithoutRestart } from '../verify/service-failure.ts';
import { requestUnitStart } from './start-job.ts';

export type EarlierResult = { readonly is: 'finished' } | { readonly is: 'failed'; readonly failure: FailedService };

/** Returns the result of a service that must not be started again. Call this when its turn comes. */
export async function findEarlierResult(context: RunContext, service: Service): Promise<EarlierResult | undefined> {
  const { progress, unitStates } = context;
  const { unit } = service;
  // Another attempt of the whole stack runs the oneshots again.
  const isNew = !clusterDaemonUnits.includes(unit) && !service.evenIfHeld && !progress.attempts.has(unit);
  if (!isNew || !isDownWithoutRestart(unitStates.get(unit))) return undefined;

  const mayCount = progress.startedAhead.has(unit) || !(await wasStartedByHand(context));
  if (mayCount && (await hasFinishedForThisStart(context, unit))) return { is: 'finished' };
  if (!hasGoneDownSinceEarlierRun(context, service)) return undefined;

  const detail = 'it has gone down since an earlier run of this boot started it';
  context.emit({ type: 'service-failed', unit, detail, log: [] });
  const ending = createUnitFailureEnding(unit, `${unit} does not work, because ${detail}`);
  return { is: 'failed', failure: { unit, detail, ending } };
}

/** Requests a service before its turn. Returns undefined if it runs or has done its work. */
export async function requestAheadOfTurn(context: RunContext, unit: string): Promise<JobRequestResult | undefined> {
  context.progress.startedAhead.add(unit);
  if (isUp(context.unitStates.get(unit)) || (await hasFinishedForThisStart(context, unit))) return undefined;
  return requestUnitStart(context, unit);
}

/** True for a oneshot that has succeeded since the cluster last ran. */
async function hasFinishedForThisStart({ ports, progress }: RunContext, unit: string): Promise<boolean> {
  const details = await ports.systemd.details(unit);
  const { activeState, job, service, inactiveExitAt } = details;
  if (service?.type !== 'oneshot' || service.remainAfterExit || service.result !== 'success') return false;
  if (activeState !== 'inactive' || job !== undefined || hasUnitFailed(details)) return false;
  const daemonStops = clusterDaemonUnits.map(daemon => progress.unitFacts.get(daemon)?.activeExitAt ?? 0);
  return inactiveExitAt > Math.max(...daemonStops) && (await isInThisBoot(inactiveExitAt, ports.systemd));
}

/** Somebody may have stopped such a service while muster waited for a later one, and in doubt it stays down. */
function hasGoneDownSinceEarlierRun(context: RunContext, service: Service): boolean {
  const { config, progress } = context;
  if (!wasRestartedBySystemd(context) || !listServicesAfterDaemons(config.services).includes(service)) return false;
  const manager = progress.unitFacts.get(getResourceManagerUnit(config));
  const wentDownAt = progress.unitFacts.get(service.unit)?.activeExitAt ?? 0;
  return manager !== undefined && isUp(manager) && wentDownAt > manager.activeEnterAt;
}
