/**
 * An order through another unit, such as local-fs.target, holds only while that unit has a job. A later request would
 * start a unit beside a requirement that is down, so muster gives it that order back. units/muster-fallback/lost-orders.sh
 * does the same.
 */
import { clusterDaemonUnits } from '../../cluster/unit-names.ts';
import { sbdUnitByDaemon } from '../../config/worst-case-plan.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import { walkBreadthFirst } from '../../lib/graph.ts';
import { gateUnit, generatedDropInPath, isMusterUnit } from '../../system/muster-units.ts';
import type { Ports } from '../../system/ports.ts';
import { isUp, type JobOrder, type UnitFacts } from '../../system/systemd/systemd.ts';
import {
  createCachedUnitReader,
  findReachableUnits,
  listPulledInUnits,
  type UnitFactsReader,
} from '../../system/systemd/unit-graph.ts';
import { findUnitsAheadOnlyByMuster } from './added-orders.ts';
import { listUnitsRequestedWith } from './stops/stop-markers.ts';

type OrderPorts = Pick<Ports, 'files' | 'systemd'>;

const sbdUnits = [...sbdUnitByDaemon.values()];

/** corosync requires sbd without an order on purpose, so its start need not wait for a search. */
function listRequired({ requires, bindsTo }: UnitFacts): string[] {
  return [...requires, ...bindsTo].filter(unit => !sbdUnits.includes(unit));
}

/** Call this before the request for the unit, and dispose of the result after it. */
export async function restoreLostOrders(unit: UnitFacts, ports: OrderPorts): Promise<Disposable | undefined> {
  const orders = await findLostOrders(unit, ports);
  return orders.length === 0 ? undefined : ports.systemd.orderJobs(orders);
}

export async function findLostOrders(root: UnitFacts, ports: OrderPorts): Promise<JobOrder[]> {
  // Most units need no query, and there may be hundreds of them.
  const isOrdered = listRequired(root).every(name => root.after.includes(name));
  if (isOrdered && listUnitsRequestedWith(root).length === 0) return [];

  const readUnit = createCachedUnitReader(ports.systemd);
  const starting = await findStartingUnits(root.id, readUnit);
  const names = new Set(starting.map(({ id }) => id));
  const followAmongStarting = (unit: string, next: (facts: UnitFacts) => readonly string[]) =>
    findReachableUnits([unit], readUnit, facts => next(facts).filter(name => names.has(name)));

  const withoutJob = starting.filter(({ job }) => job === undefined);
  return flatMapAsync(withoutJob, async ({ id: later }) => {
    const required = await followAmongStarting(later, listRequired);
    const unordered = required.difference(await followAmongStarting(later, ({ after }) => after));
    return flatMapAsync([...unordered], async earlier => {
      const order = { earlier, later };
      const isLost = await wasOrderAtBoot(order, readUnit, ports);
      return isLost && !(await wouldBlock(order, names, readUnit)) ? [order] : [];
    });
  });
}

/** Returns the units that have a start job after the request. Only the request for a daemon starts a daemon. */
async function findStartingUnits(root: string, readUnit: UnitFactsReader): Promise<UnitFacts[]> {
  const leftOut = clusterDaemonUnits.includes(root) ? [] : clusterDaemonUnits;
  const starts = (facts: UnitFacts): boolean => !isUp(facts) && !isMusterUnit(facts.id) && !leftOut.includes(facts.id);
  const pulledIn = await findReachableUnits([root], readUnit, facts =>
    starts(facts) && facts.job === undefined ? listPulledInUnits(facts) : [],
  );
  return (await Promise.all([...pulledIn].map(readUnit))).filter(starts);
}

/**
 * Follows the orders that an enabled node has too, through the units that this boot has started. It begins at the
 * earlier unit, because most of the boot comes before the later one.
 */
async function wasOrderAtBoot(
  { earlier, later }: JobOrder,
  readUnit: UnitFactsReader,
  ports: OrderPorts,
): Promise<boolean> {
  const isAddedByMuster = async (first: string, second: string): Promise<boolean> => {
    const hasDropIn = (await readUnit(second)).dropInPaths.includes(generatedDropInPath(second));
    return hasDropIn && (await findUnitsAheadOnlyByMuster(second, ports)).includes(first);
  };
  const listLater = async (name: string): Promise<string[]> => {
    const facts = await readUnit(name);
    const passesOrderOn = name === earlier || isUp(facts) || facts.conditionAt > 0;
    if (!passesOrderOn || isMusterUnit(name)) return [];
    return flatMapAsync(facts.before, async next => ((await isAddedByMuster(name, next)) ? [] : [next]));
  };
  const hasFoundLater = (reached: ReadonlyMap<string, unknown>): boolean => reached.has(later);
  return hasFoundLater(await walkBreadthFirst([earlier], level => Promise.all(level.map(listLater)), hasFoundLater));
}

/** True if the earlier unit waits for the shut gate, or for the later unit, as in an ordering cycle. */
async function wouldBlock(
  { earlier, later }: JobOrder,
  starting: ReadonlySet<string>,
  readUnit: UnitFactsReader,
): Promise<boolean> {
  const mayHaveJob = ({ id, job }: UnitFacts): boolean =>
    job !== undefined || starting.has(id) || clusterDaemonUnits.includes(id);
  const ahead = await findReachableUnits([earlier], readUnit, facts => (mayHaveJob(facts) ? facts.after : []));
  if (ahead.has(later)) return true;
  return ahead.has(gateUnit) && (await readUnit(gateUnit)).job !== undefined;
}
