/** Works out which units systemd starts or stops after which. */
import { walkBreadthFirst, type DependencyPathsByUnit } from '../../lib/graph.ts';
import { readFactsOfInactiveUnits, type NodeFacts } from './node-facts.ts';

/**
 * Matches the shutdown targets. The search for the start order skips them, because nearly every unit has a Before= on
 * one of them.
 */
const shutdownTarget = /^(shutdown|umount|final|reboot|poweroff|halt|kexec|exit|soft-reboot)\.target$/;

/**
 * Finds the `units` that systemd starts after one of the units in `earlierUnits`, directly or through others. Maps each to
 * the shortest chain of Before= dependencies that leads to it.
 */
export async function findUnitsOrderedAfter(
  earlierUnits: readonly string[],
  units: readonly string[],
  node: NodeFacts,
): Promise<DependencyPathsByUnit> {
  const found: DependencyPathsByUnit = new Map();
  if (units.length === 0) return found;

  // Search forwards along Before=, which reaches few units. Searching backwards along After= would visit nearly every
  // unit of the boot.
  const next = async (name: string) => (await node.order(name, 'before')).filter(other => !shutdownTarget.test(other));
  const [roots, idOf] = await Promise.all([Promise.all(earlierUnits.map(node.unit)), readIds(units, node)]);
  const orders = await Promise.all(
    roots.map(({ id }) => walkBreadthFirst([id], level => Promise.all(level.map(next)))),
  );
  const down = await readFactsOfInactiveUnits(units, node);

  for (const unit of units) {
    for (const order of orders) {
      // systemd unloads an inactive unit that nothing pulls in, so it is missing from other units' Before=. Check its
      // own After= too.
      const before = down.get(unit)?.after.find(other => order.has(other));
      const chain = order.get(idOf(unit)) ?? order.get(before ?? '')?.concat(unit);
      if (chain && chain.length < (found.get(unit)?.length ?? Infinity)) found.set(unit, chain);
    }
  }
  return found;
}

/**
 * Returns those `units` that systemd stops only after `unit`, because `unit` has After= on them, directly or through
 * targets. A target counts only if it is active or a unit pulls it in, because inactive units do not affect the
 * shutdown order.
 */
export async function findUnitsThatStopAfter(
  unit: string,
  units: readonly string[],
  node: NodeFacts,
): Promise<ReadonlySet<string>> {
  const { wants, requires } = await node.unit(unit);
  const pulledIn = new Set([...wants, ...requires]);
  const passed = new Set<string>();

  const next = async (level: readonly string[]) => {
    const targets = await node.states(level.filter(name => name.endsWith('.target')));
    const isUsed = async (name: string) => {
      if (pulledIn.has(name) || targets.get(name)?.activeState === 'active') return true;
      const { wantedBy, requiredBy } = await node.unit(name);
      return wantedBy.length > 0 || requiredBy.length > 0;
    };
    const beyond = level.map(async name => {
      if (name !== unit && !(name.endsWith('.target') && (await isUsed(name)))) return [];
      passed.add(name);
      return node.order(name, 'after');
    });
    return Promise.all(beyond);
  };
  const idOf = await readIds(units, node);
  const chains = await walkBreadthFirst([unit], next, found => units.every(name => found.has(idOf(name))));

  // systemd unloads an inactive unit that nothing pulls in, so it is missing from other units' After=. Check its own
  // Before= too.
  const others = units.filter(name => !chains.has(idOf(name)));
  const down = await readFactsOfInactiveUnits(others, node);
  return new Set(
    units.filter(name => !others.includes(name) || down.get(name)?.before.some(other => passed.has(other))),
  );
}

/** systemd names each unit by its id, but muster.yaml and the CIB may use an alias. */
async function readIds(units: readonly string[], node: NodeFacts): Promise<(unit: string) => string> {
  const states = await node.states(units);
  return unit => states.get(unit)?.id ?? unit;
}
