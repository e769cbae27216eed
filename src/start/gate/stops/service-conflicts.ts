/**
 * Applies Conflicts= to the start of a unit other than a daemon. muster's job modes would leave the other unit running
 * if only that one declares the conflict, or if the start leaves a dependency out.
 */
import { clusterDaemonUnits } from '../../../cluster/unit-names.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import {
  isInactiveWithoutJob,
  isUpOrStarting,
  isUpWithoutJob,
  type Systemd,
  type UnitFacts,
} from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../../system/systemd/unit-graph.ts';
import { isBootRun, type RunContext } from '../../context/run-context.ts';
import { isIndispensable, readParkedUnits } from '../parking/parked-list.ts';
import { hasUnitFailed, isFinishedOneshot } from '../parking/unit-results.ts';
import { listDispensableServices, listServicesById } from '../unit-ids.ts';
import { listConflictingUnits } from './conflicting-unit.ts';
import { findLastStartByHand } from './last-start.ts';
import { findUnitsWhoseStopHarmsRun } from './overruled-units.ts';
import { listUnitsStartedWith } from './stop-markers.ts';

interface Conflict {
  readonly starting: UnitFacts;
  readonly running: UnitFacts;
  /** False if the request may succeed without the `starting` unit. */
  readonly isRequired: boolean;
}

interface JudgedConflicts {
  /** The running unit has to stop. */
  readonly overruled: Conflict[];
  /** systemd stops the running unit, but only for a request with all dependencies. */
  readonly leftToSystemd: Conflict[];
  /** Only such a request stops the running unit, because muster itself may not. */
  readonly unstoppable: Conflict[];
  /** The units that the request only wants. It has to leave them out, because the later start wins. */
  readonly displaced: string[];
}

/** Judges the conflicts of this unit and of its dependencies. */
export async function judgeServiceConflicts(
  id: string,
  context: RunContext,
  firstRunAt: Milliseconds,
): Promise<JudgedConflicts> {
  const conflicts = await findConflicts(id, context);
  const judged: JudgedConflicts = { overruled: [], leftToSystemd: [], unstoppable: [], displaced: [] };
  if (conflicts.length === 0) return judged;

  const spared = await findUnitsWhoseStopHarmsRun(context, clusterDaemonUnits);
  const startedByHandAt = await findLastStartByHand(context, firstRunAt);
  for (const conflict of conflicts) {
    const { starting, running, isRequired } = conflict;
    const isApplied = isRequired && starting.conflicts.includes(running.id);
    if (isApplied && (spared.has(running.id) || running.refuseManualStop)) judged.unstoppable.push(conflict);
    if (spared.has(running.id)) continue;

    if (running.inactiveExitAt < startedByHandAt) judged.overruled.push(conflict);
    else if (!isRequired) judged.displaced.push(starting.id);
    else if (await isAwaitedByCluster(starting, id, context, firstRunAt)) judged.overruled.push(conflict);
    else if (isApplied) judged.leftToSystemd.push(conflict);
  }
  return judged;
}

/** The conflict of a unit that is only wanted counts once that unit has its job. */
export async function stopConflictingUnits(conflicts: readonly Conflict[], systemd: Systemd): Promise<void> {
  for (const { starting, running, isRequired } of conflicts) {
    const isStarted = isRequired || (await systemd.list([starting.id])).some(isUpOrStarting);
    if (isStarted) await systemd.stopReplacingJobs(running.id);
  }
}

async function findConflicts(id: string, { ports }: RunContext): Promise<Conflict[]> {
  const readUnit = createCachedUnitReader(ports.systemd);
  const conflicts: Conflict[] = [];
  const required = await findReachableUnits([id], readUnit, listRequirementsStartedWith);
  const requirements = await Promise.all([...required].map(readUnit));
  // systemd refuses such a request, so it must stop no unit.
  if (requirements.some(unit => unit.loadState !== 'loaded' && !isUpOrStarting(unit))) return [];
  for (const name of await findReachableUnits([id], readUnit, listUnitsStartedWith)) {
    const starting = await readUnit(name);
    if (starting.loadState !== 'loaded' || !isInactiveWithoutJob(starting)) continue;
    const others = await Promise.all(listConflictingUnits(starting).map(readUnit));
    conflicts.push(...others.filter(isRunning).map(running => ({ starting, running, isRequired: required.has(name) })));
  }
  return conflicts;
}

function isRunning(unit: UnitFacts): boolean {
  return isUpWithoutJob(unit) || (unit.activeState === 'activating' && unit.job?.type !== 'stop');
}

export function listRequirementsStartedWith(unit: UnitFacts): string[] {
  return listUnitsStartedWith(unit).filter(name => unit.requires.includes(name) || unit.bindsTo.includes(name));
}

/**
 * True if the cluster needs the `service`, and this is its first start. After a failure, somebody may
 * have started the other unit as a replacement.
 */
async function isAwaitedByCluster(
  unit: UnitFacts,
  service: string,
  context: RunContext,
  firstRunAt: Milliseconds,
): Promise<boolean> {
  if (listDispensableServices(context).includes(service)) return false;
  const isInFile = listServicesById(context).some(other => other.unit === service);
  if (isInFile && !isBootRun(context)) return unit.conditionAt < firstRunAt;
  const listed = await readParkedUnits(context.ports);
  if (!listed.some(entry => entry.unit === service && isIndispensable(entry))) return false;
  const { systemd } = context.ports;
  // The request skips a finished oneshot.
  if (hasUnitFailed(unit) || (await isFinishedOneshot(unit, systemd))) return false;
  return (await systemd.unit(service)).conditionAt === 0;
}
