/** Finds ordering cycles that muster's own drop-ins close among the running units. systemd would drop stop jobs for them. */
import { getResourceManagerUnit, listServicesAfterDaemons } from '../../cluster/unit-names.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import { walkBreadthFirst } from '../../lib/graph.ts';
import type { ClusterObstacle } from '../../lib/messages/findings/findings.ts';
import { isUp } from '../../system/systemd/systemd.ts';
import type { NodeFacts } from '../checks/node-facts.ts';
import { readGeneratedOrder } from '../file/stop-order.ts';

/** pacemaker orders a `systemd:` resource before itself when it starts that resource, which may be long after muster's run. */
export function findShutdownCycles(node: NodeFacts): Promise<ClusterObstacle[]> {
  const manager = getResourceManagerUnit(node.config);
  return flatMapAsync(listServicesAfterDaemons(node.config.services), async ({ unit }): Promise<ClusterObstacle[]> => {
    if (!(await readGeneratedOrder(unit, node.files)).includes(manager)) return [];
    const chains = await walkBreadthFirst([unit], level => listSuccessorsOfRunningUnits(level, node));
    const chain = chains.get(manager);
    if (chain === undefined || !isUp(await node.unit(manager))) return [];

    const effect = 'the next shutdown has an ordering cycle';
    const message = `muster orders ${unit} after ${manager}, but other units have the opposite order (${chain.join(', then ')}). A resource may stop too early at shutdown, and get this node fenced`;
    const command = 'muster plan --fix';
    const remedy = `write the stop order again: ${command}`;
    return [{ code: 'stop-order', severity: 'warning', effect, blocks: false, message, remedy, command }];
  });
}

/** A unit that is down gets no stop job, so it closes no cycle. */
async function listSuccessorsOfRunningUnits(units: readonly string[], node: NodeFacts): Promise<(readonly string[])[]> {
  const states = await node.states(units);
  return Promise.all(units.map(async unit => (isUp(states.get(unit)) ? node.order(unit, 'before') : [])));
}
