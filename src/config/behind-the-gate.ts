/**
 * Finds the prerequisites that only services after pacemaker require. muster waits for these when the cluster is up,
 * and for all others before corosync. It never waits between corosync and pacemaker, because a node that votes and
 * cannot act may be fenced.
 */
import { behindTheCluster } from '../cluster/units.ts';
import type { Config, Service } from './config.ts';

/** Returns the services after pacemaker. Only these wait for prerequisites of their own. */
export function servicesBehindTheCluster({ services }: Config): readonly Service[] {
  return behindTheCluster(services);
}

/**
 * Returns the prerequisites that only services after pacemaker require, each with the units that wait for it. A
 * prerequisite is left out if another one needs it before corosync.
 */
export function behindTheGate(config: Config): ReadonlyMap<string, readonly string[]> {
  const behind = servicesBehindTheCluster(config);
  if (behind.every(({ requires }) => requires.length === 0)) return new Map();

  const waitingFor = (name: string) => behind.filter(({ requires }) => requires.includes(name)).map(({ unit }) => unit);
  const atTheGate = new Set(config.services.flatMap(service => (behind.includes(service) ? [] : service.requires)));
  for (const { name, spec } of config.prerequisites)
    if (spec.kind === 'corosync-config' || waitingFor(name).length === 0) atTheGate.add(name);

  // Before corosync, muster also waits for everything in their `after`. The loop visits the names that it adds, too.
  const edges = new Map(config.prerequisites.map(({ name, after }) => [name, after]));
  for (const name of atTheGate) for (const earlier of edges.get(name) ?? []) atTheGate.add(earlier);
  return new Map([...edges.keys()].filter(name => !atTheGate.has(name)).map(name => [name, waitingFor(name)]));
}
