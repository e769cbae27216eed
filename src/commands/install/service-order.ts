/** Decides which After= lines the services after pacemaker get. A line must neither close a cycle nor block a request. */
import type { NodeFacts } from '../../advice/checks/node-facts.ts';
import { findUnitsOrderedAfter } from '../../advice/checks/unit-order.ts';
import {
  findServicesRequesting,
  findUnitsRequestedByStop,
  readNestedRequests,
} from '../../advice/file/nested-requests.ts';
import {
  findResourceOrderedAfter,
  findTeardownToStopAfterPacemaker,
  findUnitsToStopAfterPacemaker,
  readGeneratedOrder,
} from '../../advice/file/stop-order.ts';
import {
  findLastClusterDaemon,
  getResourceManagerUnit,
  listServicesAfterDaemons,
  lockManagerUnits,
} from '../../cluster/unit-names.ts';
import { logError } from '../../lib/debug-log.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import { gateUnit, generatedDropInPath } from '../../system/muster-units.ts';
import type { Ports } from '../../system/ports.ts';

export interface ServiceOrder {
  readonly unit: string;
  readonly after: readonly string[];
}

/**
 * Returns the orders for the entries of `services:` that follow pacemaker. They make systemd stop those services
 * in reverse order, and before the cluster.
 */
export async function orderLaterServices(
  gated: readonly string[],
  node: NodeFacts,
  clock: Ports['clock'],
): Promise<ServiceOrder[]> {
  const last = findLastClusterDaemon(node.services);
  const later = listServicesAfterDaemons(node.config.services).flatMap(({ unit }) =>
    gated.includes(unit) ? [unit] : [],
  );
  if (later.length === 0) return [];

  const requests = await readNestedRequests(node, clock);
  const planned = new Map<string, readonly string[]>(last === undefined ? [] : [[last, []]]);
  const orders: ServiceOrder[] = [];
  for (const unit of later) {
    // If the unit files already order two services the other way round than `services:` does, keep their order. Adding
    // the opposite After= would make a cycle. An order must not block a request between two units either.
    const firsts = [
      unit,
      ...(await findFutureSuccessors(unit, node)),
      ...(await findServicesRequesting(unit, requests, node)),
      ...(await includeStopOrder(await findUnitsRequestedByStop(unit, requests, node), node)),
    ];
    const behind = await includeServicesOrderedAfter(firsts, planned, node);
    // An unread script may request this service, so the service keeps its orders but gets no new one.
    const allowed = requests.isComplete ? [...planned.keys()] : await readGeneratedOrder(unit, node.files);
    const after = [...planned.keys()].filter(other => allowed.includes(other) && !behind.includes(other));
    orders.push({ unit, after });
    planned.set(unit, after);
  }
  return orders;
}

/** systemd shows no order of a masked unit. So a service that is masked for maintenance keeps its place behind the cluster. */
export async function readOrderOfMaskedServices(node: NodeFacts): Promise<ServiceOrder[]> {
  const gateLines = (await node.files.read(generatedDropInPath(gateUnit)))?.split('\n') ?? [];
  const wereGated = node.services.filter(unit => gateLines.includes(`Before=${unit}`));
  const later = listServicesAfterDaemons(node.config.services).map(({ unit }) => unit);
  return await flatMapAsync(wereGated, async unit => {
    if ((await node.unit(unit)).loadState !== 'masked') return [];
    return [{ unit, after: later.includes(unit) ? await readGeneratedOrder(unit, node.files) : [] }];
  });
}

/** Returns the units that come after this service once it is enabled, the stop order is written, or a resource runs. */
async function findFutureSuccessors(unit: string, node: NodeFacts): Promise<string[]> {
  const isAfterBoot = (await findUnitsOrderedAfter(['multi-user.target'], [unit], node)).has(unit);
  const successors = isAfterBoot ? [] : ['multi-user.target'];
  const teardown = await findTeardownToStopAfterPacemaker(node);
  const precedesStopOrder = (await findUnitsOrderedAfter([unit], teardown, node)).size > 0;
  if (precedesStopOrder || (await mayPrecedeResource(unit, node))) successors.push(getResourceManagerUnit(node.config));
  return successors;
}

/** Adds pacemaker if it comes after one of these units once the stop order is written. */
async function includeStopOrder(units: readonly string[], node: NodeFacts): Promise<readonly string[]> {
  if (units.length === 0) return units;
  const stopLater = [...(await findUnitsToStopAfterPacemaker(node)), ...(await findTeardownToStopAfterPacemaker(node))];
  const precedesStopOrder = (await findUnitsOrderedAfter(units, stopLater, node)).size > 0;
  return precedesStopOrder ? [...units, getResourceManagerUnit(node.config)] : units;
}

/** If muster cannot read the CIB, a service keeps its order after pacemaker, but gets no new one. */
async function mayPrecedeResource(unit: string, node: NodeFacts): Promise<boolean> {
  if (lockManagerUnits.includes(unit)) return true;
  try {
    return (await findResourceOrderedAfter(unit, node)) !== undefined;
  } catch (error) {
    logError(error);
    return !(await readGeneratedOrder(unit, node.files)).includes(getResourceManagerUnit(node.config));
  }
}

/**
 * Returns the given units plus all services that systemd would start after them. It considers both the existing unit
 * files and `planned`, the After= lines that muster is about to write.
 */
async function includeServicesOrderedAfter(
  firsts: readonly string[],
  planned: ReadonlyMap<string, readonly string[]>,
  node: NodeFacts,
): Promise<readonly string[]> {
  const others = [...planned.keys()].filter(unit => !firsts.includes(unit));
  const ways = await findUnitsOrderedAfter(firsts, others, node);
  const found = others.filter(unit => ways.has(unit) || planned.get(unit)?.some(earlier => firsts.includes(earlier)));
  return found.length === 0 ? firsts : includeServicesOrderedAfter([...firsts, ...found], planned, node);
}
