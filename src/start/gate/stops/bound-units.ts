/**
 * A bound unit has BindsTo= but no After= on a waiting unit, so it runs while the boot waits. Once the waiting unit has
 * lost its job, systemd may stop the bound one at any reload. So muster first finds out why it is down, and only then
 * marks its entry `watched`. units/muster-fallback/stops.sh has the same rules.
 */
import type { Milliseconds } from '../../../lib/duration.ts';
import { gateUnit } from '../../../system/muster-units.ts';
import type { Ports } from '../../../system/ports.ts';
import { isUp, isUpOrStarting, type Systemd, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader } from '../../../system/systemd/unit-graph.ts';
import { isUnitName } from '../../../system/systemd/unit-name.ts';
import { isIndispensable, type ParkedUnit } from '../parking/parked-list.ts';
import { bindsToMarkerName, findUpstreamStopMarkers, readUnitsWithStopMarker, stopMarkerName } from './stop-markers.ts';
import { findTargetsDownAt, restoreStopMarker, wasStopOnlyPropagated, wasUnitStoppedAgain } from './stopped-units.ts';

type BoundPorts = Pick<Ports, 'files' | 'systemd'>;

interface BoundUnitStops {
  /** The new entries of the bound units that have gone down. */
  readonly lines: ParkedUnit[];
  /** Those of them whose stop marker has ended although nobody meant to stop them. */
  readonly stoppedIndirectly: string[];
}

/** systemd stops a bound unit within this time if its start ends after parking. That stop does not end its BindsTo= marker. */
const stopAfterStartMs: Milliseconds = 1000;

export const mayBeBoundUnit = ({ role, isWatched }: ParkedUnit): boolean => role === 'needs' && !isWatched;

/**
 * Returns new entries for the bound units that have gone down. Their stop markers start again, unless somebody has
 * stopped the unit itself. Call this before parking. `isOpening` says that the gate has had its job until just now.
 */
export async function parkStoppedBoundUnits(
  listed: readonly ParkedUnit[],
  ports: BoundPorts,
  { isOpening = false } = {},
): Promise<ParkedUnit[]> {
  const { lines, stoppedIndirectly } = await classifyBoundUnitStops(listed, ports, { isOpening });
  await Promise.all(stoppedIndirectly.map(unit => restoreStopMarker(unit, ports.systemd)));
  return lines;
}

export async function classifyBoundUnitStops(
  listed: readonly ParkedUnit[],
  ports: BoundPorts,
  { isOpening = false } = {},
): Promise<BoundUnitStops> {
  const stops: BoundUnitStops = { lines: [], stoppedIndirectly: [] };
  if (!listed.some(mayBeBoundUnit)) return stops;
  const { systemd } = ports;
  const watched = await readUnitsWithStopMarker(listed, ports);
  const isParked = listed.some(entry => isIndispensable(entry) && !entry.wasQueued);
  for (const entry of listed.filter(mayBeBoundUnit).filter(({ unit }) => watched.includes(unit))) {
    const facts = await systemd.unit(entry.unit);
    if (isUpOrStarting(facts)) continue;
    const [marker, gate] = await systemd.list([stopMarkerName(entry.unit), gateUnit]);
    if (marker?.job !== undefined) continue;

    stops.lines.push({ ...entry, isWatched: true, wasQueued: false });
    const areJobsQueued = !isParked && (isOpening || gate?.job !== undefined);
    if (isUp(marker)) continue;
    const isDeliberate = await wasStoppedDirectly(facts, { watched, areJobsQueued }, systemd);
    if (!isDeliberate) stops.stoppedIndirectly.push(entry.unit);
  }
  return stops;
}

/** True if somebody has stopped this unit itself, and not a unit that it depends on. */
async function wasStoppedDirectly(
  facts: UnitFacts,
  { watched, areJobsQueued }: { readonly watched: readonly string[]; readonly areJobsQueued: boolean },
  systemd: Systemd,
): Promise<boolean> {
  if (await wasUnitStoppedAgain(facts.name, systemd)) return true;
  const targets = await findUpstreamStopMarkers(facts.name, watched, createCachedUnitReader(systemd));
  const wereJobsIntact = areJobsQueued && !(await isBoundToFailedJob(facts, targets, systemd));
  if (!wereJobsIntact && !(await hasStoppedBeforeBoundTarget(facts, systemd))) return false;
  return !(await wasStopOnlyPropagated(facts.name, targets, systemd));
}

/** A job that is gone without any stop has failed, or somebody has cancelled it. */
async function isBoundToFailedJob(
  { bindsTo }: UnitFacts,
  targets: readonly string[],
  systemd: Systemd,
): Promise<boolean> {
  if ((await systemd.list(bindsTo)).every(isUpOrStarting)) return false;
  return (await findTargetsDownAt(0, targets, systemd)).length === 0;
}

/**
 * True if the unit stopped before its BindsTo= could stop it. The target that shows this exists only after the first
 * seconds of a wait.
 */
async function hasStoppedBeforeBoundTarget(
  { name: unit, activeEnterAt }: UnitFacts,
  systemd: Systemd,
): Promise<boolean> {
  const { activeExitAt } = await systemd.unit(stopMarkerName(unit));
  if (activeExitAt === 0 || !isUnitName(bindsToMarkerName(unit))) return false;
  const uptime = activeExitAt - activeEnterAt;
  if (activeEnterAt > 0 && uptime >= 0 && uptime < stopAfterStartMs) return false;
  return (await findTargetsDownAt(activeExitAt, [bindsToMarkerName(unit)], systemd)).length === 0;
}
