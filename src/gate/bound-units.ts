/**
 * A unit with BindsTo= but no After= on a waiting unit runs while the boot waits. Once that unit has lost its job,
 * systemd may stop it at any reload. So muster judges why it is down, and only then marks its line `watched`.
 * units/muster-fallback/stops.sh has the same rules.
 */
import type { Ports } from '../ports.ts';
import { isUp, type Systemd, type UnitFacts } from '../systemd/systemd.ts';
import { askOnce } from '../systemd/unit-graph.ts';
import { isUnitName } from '../systemd/unit-name.ts';
import type { ParkedUnit } from './parked-list.ts';
import { boundTargetOf, findSourceTargets, readWatched, standInOf } from './stand-ins.ts';
import { findTargetsDownAt, hasSecondStop, isOnlyPassedOn, isUpOrStarting, restoreStandIn } from './stops.ts';
import { gateUnit } from './units.ts';

type BoundPorts = Pick<Ports, 'files' | 'systemd'>;

interface Judgement {
  /** The new lines of the bound units that have gone down. */
  readonly lines: ParkedUnit[];
  /** Those of them whose stand-in has ended although nobody meant to stop them. */
  readonly takenAlong: string[];
}

export const mayBeBound = ({ role, isWatched }: ParkedUnit): boolean => role === 'needs' && !isWatched;

/**
 * Returns new lines for the bound units that have gone down. Their stand-ins start again, unless the stop was theirs.
 * Call this before parking. `isOpening` says that the gate has had its job until just now.
 */
export async function parkBoundUnits(
  listed: readonly ParkedUnit[],
  ports: BoundPorts,
  { isOpening = false } = {},
): Promise<ParkedUnit[]> {
  const { lines, takenAlong } = await judgeBoundUnits(listed, ports, { isOpening });
  await Promise.all(takenAlong.map(unit => restoreStandIn(unit, ports.systemd)));
  return lines;
}

export async function judgeBoundUnits(
  listed: readonly ParkedUnit[],
  ports: BoundPorts,
  { isOpening = false } = {},
): Promise<Judgement> {
  const judgement: Judgement = { lines: [], takenAlong: [] };
  if (!listed.some(mayBeBound)) return judgement;
  const { systemd } = ports;
  const watched = await readWatched(listed, ports);
  const isParked = listed.some(({ role, wasQueued }) => role === 'own' && !wasQueued);
  for (const line of listed.filter(mayBeBound).filter(({ unit }) => watched.includes(unit))) {
    const facts = await systemd.unit(line.unit);
    if (isUpOrStarting(facts)) continue;
    const [standIn, gate] = await systemd.list([standInOf(line.unit), gateUnit]);
    if (standIn?.job !== undefined) continue;

    judgement.lines.push({ ...line, isWatched: true, wasQueued: false });
    const doesBootWait = !isParked && (isOpening || gate?.job !== undefined);
    if (!isUp(standIn) && !(await hasOwnStop(facts, { watched, doesBootWait }, systemd)))
      judgement.takenAlong.push(line.unit);
  }
  return judgement;
}

async function hasOwnStop(
  facts: UnitFacts,
  { watched, doesBootWait }: { readonly watched: readonly string[]; readonly doesBootWait: boolean },
  systemd: Systemd,
): Promise<boolean> {
  if (await hasSecondStop(facts.name, systemd)) return true;
  const targets = await findSourceTargets(facts.name, watched, askOnce(systemd));
  const hadItsJobs = doesBootWait && !(await isBoundToFailedJob(facts, targets, systemd));
  if (!hadItsJobs && !(await hasStoppedBeforeBoundTarget(facts.name, systemd))) return false;
  return !(await isOnlyPassedOn(facts.name, targets, systemd));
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

/** That target exists only after the first seconds of a wait. */
async function hasStoppedBeforeBoundTarget(unit: string, systemd: Systemd): Promise<boolean> {
  const { activeExitAt } = await systemd.unit(standInOf(unit));
  if (activeExitAt === 0 || !isUnitName(boundTargetOf(unit))) return false;
  return (await findTargetsDownAt(activeExitAt, [boundTargetOf(unit)], systemd)).length === 0;
}
