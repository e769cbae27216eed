/**
 * Finds the prerequisites that only services listed after pacemaker require. muster waits for these once the cluster is
 * up, and for all others before corosync. It never waits between corosync and pacemaker, because a node that votes but
 * runs no pacemaker may be fenced.
 */
import { listServicesAfterDaemons } from '../cluster/unit-names.ts';
import type { ConditionOptions } from '../prerequisites/condition.ts';
import type { Config, Prerequisite } from './config.ts';

/**
 * Returns the prerequisites that need not delay corosync, each with the services after pacemaker that require it. A
 * prerequisite does delay corosync if another one that does names it in `after`.
 */
export function findDeferredPrerequisites(
  config: Pick<Config, 'services' | 'prerequisites'>,
): ReadonlyMap<string, readonly string[]> {
  const laterServices = listServicesAfterDaemons(config.services);
  if (laterServices.every(({ requires }) => requires.length === 0)) return new Map();

  const listServicesRequiring = (name: string) =>
    laterServices.filter(({ requires }) => requires.includes(name)).map(({ unit }) => unit);
  const earlyServices = config.services.filter(service => !laterServices.includes(service));
  const awaitedBeforeCorosync = new Set(earlyServices.flatMap(({ requires }) => requires));
  for (const { name, spec } of config.prerequisites)
    if (spec.kind === 'corosync-config' || listServicesRequiring(name).length === 0) awaitedBeforeCorosync.add(name);

  // If muster waits for a prerequisite before corosync, it must also wait for those in its `after` list. The loop also
  // visits the names that it adds, so it follows whole chains.
  const afterByName = new Map(config.prerequisites.map(({ name, after }) => [name, after]));
  for (const name of awaitedBeforeCorosync)
    for (const earlier of afterByName.get(name) ?? []) awaitedBeforeCorosync.add(earlier);

  const deferred = [...afterByName.keys()].filter(name => !awaitedBeforeCorosync.has(name));
  return new Map(deferred.map(name => [name, listServicesRequiring(name)]));
}

export function getConditionOptions({ name, polling }: Prerequisite, config: Config): ConditionOptions {
  return { ...polling, isDeferred: () => findDeferredPrerequisites(config).has(name) };
}
