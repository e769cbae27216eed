/**
 * The request for the unit of a prerequisite runs its finished oneshots again. That helps if one has run too early, as a
 * scan before its SAN. But a second run may fail, and then costs each unit that requires the oneshot its start.
 */
import { clusterDaemonUnits } from '../../cluster/unit-names.ts';
import { isUp, listUnitsThatStart, type Systemd, type UnitFacts } from '../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../system/systemd/unit-graph.ts';
import { getClusterStackState, wasRestartedBySystemd, type RunContext } from '../context/run-context.ts';
import { listConflictingUnits } from '../gate/stops/conflicting-unit.ts';
import { isUpOrStarting } from '../gate/stops/stopped-units.ts';
import { readAwaitedUnitIds } from '../gate/unit-ids.ts';
import { findBeginOfStart, findRecentDependencies } from '../services/recent-oneshots.ts';

export interface PrerequisiteRequest {
  readonly isRequired: boolean;
  /** True if only services after pacemaker require the prerequisite. */
  readonly isDeferred: boolean;
  /** True if the prerequisite has had to wait for one in its `after`. */
  readonly hasWaited: boolean;
  readonly isRetry?: true;
}

/** True if a dependency of the unit may have run too early. Only a new request repeats it. */
export function mayHaveStartedTooEarly(context: RunContext, request: PrerequisiteRequest): boolean {
  return request.isRequired && (request.hasWaited || request.isRetry === true || wasRestartedBySystemd(context));
}

/** The first request also leaves out the finished oneshots that another prerequisite awaits or pulls in. */
export async function findOneshotsToOmit(
  context: RunContext,
  unit: UnitFacts,
  request: PrerequisiteRequest,
): Promise<string[]> {
  const { systemd } = context.ports;
  const awaited = request.isRetry ? [] : [...(await readAwaitedUnitIds(context))];
  const others = awaited.filter(id => id !== unit.id);
  const recent = await findRecentDependencies(unit, await findBeginOfStart(context, context.beganAt), systemd);

  const omitted: string[] = [];
  for (const { oneshot, isShared } of recent) {
    const isOfOther = [oneshot.id, ...listUnitsThatStart(oneshot)].some(id => others.includes(id));
    if (isOfOther || (isShared && !(await mayRepeatSharedOneshot(context, oneshot, unit, request))))
      omitted.push(oneshot.name);
  }
  if (omitted.length === 0) return [];
  // systemd settles a conflict only for a request with all dependencies.
  const conflicting = await systemd.list(listConflictingUnits(unit));
  return conflicting.some(isUpOrStarting) ? [] : omitted;
}

/** A second run is worth its risk only if the cluster stays down otherwise, or is up. */
async function mayRepeatSharedOneshot(
  context: RunContext,
  oneshot: UnitFacts,
  unit: UnitFacts,
  request: PrerequisiteRequest,
): Promise<boolean> {
  if (isUp(unit) || !mayHaveStartedTooEarly(context, request)) return false;
  if (request.isDeferred && getClusterStackState(context) !== 'running') return false;
  if (request.isRetry) return true;
  if (unit.job === undefined) return unit.conditionAt > 0;

  // The start may be merely slow, so muster gives it a whole deadline and never risks a daemon for it.
  const triedMs = context.identity.attempt?.triedMs ?? 0;
  return triedMs >= context.configuredDeadline && !(await isRequiredByDaemon(oneshot, context.ports.systemd));
}

async function isRequiredByDaemon({ id }: UnitFacts, systemd: Systemd): Promise<boolean> {
  const listRequirers = ({ requiredBy, boundBy }: UnitFacts): string[] => [...requiredBy, ...boundBy];
  const requirers = await findReachableUnits([id], createCachedUnitReader(systemd), listRequirers);
  return clusterDaemonUnits.some(daemon => requirers.has(daemon));
}
