/** A resource may need a service that muster.yaml lists after pacemaker. Its stop fails without that service, and the node is fenced. */
import { clusterDaemonUnits, getResourceManagerUnit, listServicesAfterDaemons } from '../../cluster/unit-names.ts';
import { isMusterUnit } from '../../system/muster-units.ts';
import type { Systemd, UnitFacts } from '../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits, listUnitsStoppedWith } from '../../system/systemd/unit-graph.ts';
import { isNeverParked } from '../gate/job-graph.ts';

type Services = readonly { readonly unit: string }[];

/**
 * Returns the services after the daemons that systemd orders before pacemaker, or whose stop reaches a unit with that
 * order. pacemaker gives that order to each `systemd:` resource that runs here.
 */
export async function findServicesNeededByResources(services: Services, systemd: Systemd): Promise<string[]> {
  const manager = getResourceManagerUnit({ services });
  const later = listServicesAfterDaemons(services).map(({ unit }) => unit);
  const ids = (await systemd.list(later)).map(({ id }) => id);
  // Nearly every service comes before a boot target, and muster itself has ordered the services among each other.
  const passesOrder = (unit: string): boolean => !isNeverParked(unit) && !isMusterUnit(unit) && !ids.includes(unit);
  const listNext = (facts: UnitFacts): string[] =>
    clusterDaemonUnits.includes(facts.name)
      ? []
      : [...facts.before.filter(passesOrder), ...listUnitsStoppedWith(facts)];
  const readUnit = createCachedUnitReader(systemd);
  const reached = await Promise.all(later.map(unit => findReachableUnits([unit], readUnit, listNext)));
  return later.filter((_, index) => reached[index]?.has(manager));
}

/** Moves the `needed` units in front of pacemaker, so that a stop in reverse order takes them after it. */
export function placeBeforeManager(units: readonly string[], needed: readonly string[]): string[] {
  const place = units.indexOf(getResourceManagerUnit({ services: units.map(unit => ({ unit })) }));
  if (place === -1) return [...units];
  const rest = units.slice(place);
  const isNeeded = (unit: string): boolean => needed.includes(unit);
  return [...units.slice(0, place), ...rest.filter(isNeeded), ...rest.filter(unit => !isNeeded(unit))];
}
