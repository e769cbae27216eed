/** A unit that resources need from outside the cluster, and what its state means for them. */
import type { FstabEntry } from '../../cluster/storage/fstab.ts';
import { deriveNameFromUnit } from '../../config/derive-name.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { formatUnmetConditions } from '../../system/systemd/down-reasons.ts';
import { isUp, type UnitDetails } from '../../system/systemd/systemd.ts';

export interface UnitNeededByResources {
  readonly unit: UnitDetails;
  readonly mount: FstabEntry | undefined;
  /** The ids of the resources whose start may fail while the unit is late. */
  readonly resources: readonly string[];
  /** Those of them that cannot work without the unit. */
  readonly requiredBy: readonly string[];
}

export const formatNeededUnit = ({ unit, mount }: UnitNeededByResources): string => mount?.path ?? unit.id;

interface ProposedPrerequisite {
  readonly name: string;
  readonly fields: { readonly unit: string; readonly start?: true };
  readonly limit: Milliseconds;
}

/** Returns the prerequisite that waits for the unit. systemd tries a start only once, so muster must repeat it. */
export function proposePrerequisiteForNeed(need: UnitNeededByResources): ProposedPrerequisite {
  const { id: unit, refuseManualStart } = need.unit;
  const starts = need.requiredBy.length > 0 && !refuseManualStart;
  return {
    name: deriveNameFromUnit(formatNeededUnit(need)),
    fields: starts ? { unit, start: true } : { unit },
    limit: 120_000,
  };
}

/** True if systemd has skipped the unit, or its daemon has left with success. A wait for it would only delay the boot. */
export function wasUnitSkippedOrExited(unit: UnitDetails): boolean {
  const { activeState, service, triggeredBy, job } = unit;
  if (activeState !== 'inactive' || job !== undefined) return false;
  if (formatUnmetConditions(unit) !== '' || service?.result === 'exec-condition') return true;
  if (service === undefined || service.remainAfterExit || triggeredBy.length > 0) return false;
  const hasExited = service.mainExitCode === 1 && service.mainExitStatus === 0;
  return hasExited && ['simple', 'exec', 'idle'].includes(service.type);
}

/** False for a unit that is up, a oneshot that has finished, and a service that runs on demand. */
export function isNeededUnitDown({ unit }: UnitNeededByResources): boolean {
  if (isUp(unit)) return false;
  if (unit.activeState === 'failed') return true;
  const mayBeInactive = unit.triggeredBy.length > 0 || isPlainOneshot(unit);
  if (!mayBeInactive) return true;
  const hasRun = unit.inactiveEnterAt > 0 && unit.service?.result === 'success';
  return unit.job !== undefined && !hasRun;
}

function isPlainOneshot({ service }: UnitDetails): boolean {
  return service?.type === 'oneshot' && !service.remainAfterExit;
}

/**
 * Returns until when the unit has been missing without a break since `pacemakerStartedAt`, on the monotonic clock. It is Infinity if
 * the unit is still missing, and undefined if it was there in time or systemd's timestamps cannot tell.
 */
export function findLateUnitReadyTime(
  need: UnitNeededByResources,
  pacemakerStartedAt: Milliseconds,
): Milliseconds | undefined {
  const { activeEnterAt, activeExitAt, inactiveEnterAt, inactiveExitAt } = need.unit;
  const isOneshot = isPlainOneshot(need.unit);
  // A later run has overwritten the timestamps of the boot.
  if ((isOneshot ? inactiveExitAt : activeExitAt) > pacemakerStartedAt) return undefined;
  if (isNeededUnitDown(need)) return Infinity;
  const readyAt = isOneshot ? inactiveEnterAt : activeEnterAt;
  return readyAt > pacemakerStartedAt ? readyAt : undefined;
}
