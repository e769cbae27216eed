/**
 * The request for the unit of a prerequisite runs its finished oneshots again. That helps if one has run too early, as a
 * scan before its SAN. But a second run may fail, and then costs each unit that requires the oneshot its start.
 */
import {
  hasQueuedStartJob,
  isUp,
  isUpOrStarting,
  listUnitsThatStart,
  type UnitFacts,
} from '../../system/systemd/systemd.ts';
import { getClusterStackState, wasRestartedBySystemd, type RunContext } from '../context/run-context.ts';
import { listConflictingUnits } from '../gate/stops/conflicting-unit.ts';
import { readAwaitedUnitIds } from '../gate/unit-ids.ts';
import { findBeginOfStart, findRecentDependencies, type RecentDependency } from '../services/recent-oneshots.ts';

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

/** Also leaves out the finished oneshots that another prerequisite awaits or pulls in, unless a retry may risk them. */
export async function findOneshotsToOmit(
  context: RunContext,
  unit: UnitFacts,
  request: PrerequisiteRequest,
): Promise<string[]> {
  const { systemd } = context.ports;
  const awaited =
    request.isRetry && mayRiskOtherUnits(context, request) ? [] : [...(await readAwaitedUnitIds(context))];
  const others = awaited.filter(id => id !== unit.id);
  const recent = await findRecentDependencies(unit, await findBeginOfStart(context, context.beganAt), systemd);

  const isOfOther = ({ oneshot }: RecentDependency): boolean =>
    [oneshot.id, ...listUnitsThatStart(oneshot)].some(id => others.includes(id));
  const omitted = recent.filter(dependency => isOfOther(dependency) || !mayRepeat(context, dependency, unit, request));
  if (omitted.length === 0) return [];
  // systemd settles a conflict only for a request with all dependencies.
  const conflicting = await systemd.list(listConflictingUnits(unit));
  return conflicting.some(isUpOrStarting) ? [] : omitted.map(({ oneshot }) => oneshot.name);
}

function mayRepeat(
  context: RunContext,
  { isShared, isRequiredByUnit }: RecentDependency,
  unit: UnitFacts,
  request: PrerequisiteRequest,
): boolean {
  // A unit that still has its job may be merely slow, and a failed second run would end that job.
  if (hasQueuedStartJob(unit) || isUp(unit)) return !isRequiredByUnit;
  if (!isShared) return true;

  const hasHadItsStart = request.isRetry === true || unit.conditionAt > 0;
  return hasHadItsStart && mayRiskOtherUnits(context, request);
}

/** muster risks the start of another unit only if the cluster would otherwise stay down, or if it runs already. */
function mayRiskOtherUnits(context: RunContext, request: PrerequisiteRequest): boolean {
  if (!mayHaveStartedTooEarly(context, request)) return false;
  return !request.isDeferred || getClusterStackState(context) === 'running';
}
