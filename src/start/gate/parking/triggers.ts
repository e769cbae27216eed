/**
 * After parking, a socket, path or automount starts its unit without the cluster. If that unit keeps failing, systemd
 * fails the trigger too, and never starts it again.
 */
import { isUp, type Systemd, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, type UnitFactsReader } from '../../../system/systemd/unit-graph.ts';
import { isSiteUnit } from '../job-graph.ts';
import { toBeyondEntry } from '../queued-units.ts';
import { keepThoseStoppedBy } from '../stops/stop-markers.ts';
import type { ParkedUnit } from './parked-list.ts';

export const isTrigger = (unit: string): boolean => /\.(socket|path|automount)$/.test(unit);

function readSiteUnits(units: readonly string[], readUnit: UnitFactsReader): Promise<UnitFacts[]> {
  return Promise.all([...new Set(units)].filter(isSiteUnit).map(readUnit));
}

/** Returns the waiting units, and the units right after those. */
export async function readDelayedUnits(waiting: readonly ParkedUnit[], systemd: Systemd): Promise<UnitFacts[]> {
  const readUnit = createCachedUnitReader(systemd);
  const names = waiting.filter(({ role }) => role !== 'beyond').map(({ unit }) => unit);
  const parkable = await readSiteUnits(names, readUnit);
  return readSiteUnits(
    parkable.flatMap(({ name, before }) => [name, ...before]),
    readUnit,
  );
}

export async function readActiveTriggers(delayed: readonly UnitFacts[], systemd: Systemd): Promise<ParkedUnit[]> {
  const readUnit = createCachedUnitReader(systemd);
  const triggers = delayed.flatMap(({ triggeredBy }) => triggeredBy).filter(isTrigger);
  // For a listed trigger, a stop of the cluster would count as a stop of its own.
  const independent = await readSiteUnits(await keepThoseStoppedBy('request', triggers, readUnit), readUnit);
  return independent.filter(isUp).map(toBeyondEntry);
}

/** Call this before another start of a trigger, because the start limit of its unit would fail it again. */
export async function resetTriggeredUnit({ id, before }: UnitFacts, systemd: Systemd): Promise<void> {
  const later = await Promise.all(before.map(unit => systemd.unit(unit)));
  const triggered = later.find(({ triggeredBy }) => triggeredBy.includes(id));
  if (triggered?.activeState === 'failed') await systemd.resetFailed(triggered.name);
}
