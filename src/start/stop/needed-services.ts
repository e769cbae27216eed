/** A resource may need a service that muster.yaml lists after pacemaker. Its stop fails without that service, and the node is fenced. */
import {
  clusterDaemonUnits,
  getResourceManagerUnit,
  listServicesAfterDaemons,
  lockManagerUnits,
  qdevice,
} from '../../cluster/unit-names.ts';
import { isMusterUnit } from '../../system/muster-units.ts';
import type { Ports } from '../../system/ports.ts';
import type { UnitFacts } from '../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits, listUnitsStoppedWith } from '../../system/systemd/unit-graph.ts';
import { findUnitsAheadOnlyByMuster } from '../gate/added-orders.ts';
import { isNeverParked } from '../gate/job-graph.ts';

type Services = readonly { readonly unit: string }[];

/** A resource cannot stop without its locks, nor without the quorum that the device may give. */
const neededWithoutOrder = [...lockManagerUnits, qdevice];

export interface NeededServices {
  /** The services after the daemons that a resource on this node needs. */
  readonly units: readonly string[];
  /** True if one of them depends on corosync or on a service between the daemons, also through other units. */
  readonly needCorosync: boolean;
}

/**
 * Finds the services that systemd orders before pacemaker, or whose stop reaches a unit with that order. pacemaker gives
 * that order to each `systemd:` resource that runs here.
 */
export async function findServicesNeededByResources(
  services: Services,
  ports: Pick<Ports, 'files' | 'systemd'>,
): Promise<NeededServices> {
  const manager = getResourceManagerUnit({ services });
  const readUnit = createCachedUnitReader(ports.systemd);
  const later = await Promise.all(listServicesAfterDaemons(services).map(({ unit }) => readUnit(unit)));
  const addedOrders = new Map<string, string[]>();
  for (const { name, id } of later) addedOrders.set(id, await findUnitsAheadOnlyByMuster(name, ports));

  // Nearly every service comes before a boot target, so such an order shows no need.
  const listLaterUnits = ({ id, before }: UnitFacts): string[] =>
    before.filter(unit => !isNeverParked(unit) && !isMusterUnit(unit) && !addedOrders.get(unit)?.includes(id));
  const listDependents = (facts: UnitFacts): string[] => [...listLaterUnits(facts), ...listUnitsStoppedWith(facts)];
  const findDependents = (units: readonly string[], ends: readonly string[]): Promise<ReadonlySet<string>> =>
    findReachableUnits(units, readUnit, facts => (ends.includes(facts.name) ? [] : listDependents(facts)));
  const reached = await Promise.all(later.map(({ name }) => findDependents([name], clusterDaemonUnits)));
  const needed = later.filter(({ id }, index) => neededWithoutOrder.includes(id) || reached[index]?.has(manager));
  if (needed.length === 0) return { units: [], needCorosync: false };

  const listed = services.map(({ unit }) => unit);
  const onCorosync = await findDependents(listed.slice(findFirstDaemon(listed), listed.indexOf(manager)), [manager]);
  const needCorosync = needed.some(({ id }) => onCorosync.has(id));
  return { units: needed.map(({ name }) => name), needCorosync };
}

/**
 * Moves the `needed` services so that a stop in reverse order takes them after pacemaker. They follow corosync too if they
 * can, because a stop that hangs would leave corosync alone.
 */
export function placeNeededServices(units: readonly string[], needed: NeededServices): string[] {
  const managerAt = units.findLastIndex(unit => clusterDaemonUnits.includes(unit));
  if (managerAt === -1) return [...units];
  const place = needed.needCorosync ? managerAt : findFirstDaemon(units);
  const rest = units.slice(place);
  const isNeeded = (unit: string): boolean => needed.units.includes(unit);
  return [...units.slice(0, place), ...rest.filter(isNeeded), ...rest.filter(unit => !isNeeded(unit))];
}

function findFirstDaemon(units: readonly string[]): number {
  return units.findIndex(unit => clusterDaemonUnits.includes(unit));
}
