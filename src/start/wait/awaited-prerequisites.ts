/** Says which prerequisites muster waits for before corosync, and which before a later service. */
import { clusterDaemonUnits, listServicesAfterDaemons } from '../../cluster/unit-names.ts';
import type { Config, Prerequisite, Service } from '../../config/config.ts';
import { findDeferredPrerequisites } from '../../config/deferred-prerequisites.ts';
import { isUp } from '../../system/systemd/systemd.ts';
import type { RunContext } from '../context/run-context.ts';

/** The prerequisites that muster waits for before it starts corosync. */
export interface ClusterPrerequisites {
  /** The names of all prerequisites that come before corosync. */
  readonly all: ReadonlySet<string>;
  /** The names of the prerequisites that this wait is for. A retry of corosync waits only for the required ones. */
  readonly awaited: ReadonlySet<string>;
  /**
   * The awaited prerequisites in reverse order, which speeds up the search for an unmet one. In a chain of `after`, the
   * last one stays unmet longest.
   */
  readonly lastFirst: readonly Prerequisite[];
  /** The awaited prerequisites that have `required: false`, in reverse order. */
  readonly optional: readonly Prerequisite[];
}

export function selectClusterPrerequisites(config: Config, isFirst: boolean): ClusterPrerequisites {
  const ofLaterServices = findDeferredPrerequisites(config);
  const beforeCorosync = config.prerequisites.filter(({ name }) => !ofLaterServices.has(name));
  const all = new Set(beforeCorosync.map(({ name }) => name));

  // The failed start has cost time, so a retry does not wait for an optional prerequisite that was lost meanwhile.
  const awaited = isFirst ? all : new Set(beforeCorosync.filter(({ required }) => required).map(({ name }) => name));
  const lastFirst = beforeCorosync.filter(({ name }) => awaited.has(name)).toReversed();
  return { all, awaited, lastFirst, optional: lastFirst.filter(({ required }) => !required) };
}

/** True if the service waits for prerequisites of its own when its turn comes. */
export function mustWaitBefore({ config, unitStates, progress }: RunContext, service: Service): boolean {
  if (progress.earlierRuns.have('finished', service.unit)) return false;
  const isBehind = listServicesAfterDaemons(config.services).includes(service);
  return isBehind && service.requires.length > 0 && !isUp(unitStates.get(service.unit));
}

/**
 * Returns the prerequisites that these services will wait for (`requires`), and recursively those in their `after`
 * lists.
 */
export function listAwaitedBy(context: RunContext, services: readonly Service[]): ReadonlySet<string> {
  const afterByName = new Map(context.config.prerequisites.map(({ name, after }) => [name, after]));
  const names = new Set(services.flatMap(service => (mustWaitBefore(context, service) ? service.requires : [])));
  for (const name of names) for (const earlier of afterByName.get(name) ?? []) names.add(earlier);
  return names;
}

/** Whether a later service keeps its Before= on a daemon must not depend on the timing of its checks. */
export function listAwaitedAheadOfDaemons(context: RunContext): ReadonlySet<string> {
  const { config, progress } = context;
  const precedesDaemon = ({ unit }: Service): boolean =>
    progress.unitFacts.get(unit)?.before.some(later => clusterDaemonUnits.includes(later)) === true;
  return listAwaitedBy(context, config.services.filter(precedesDaemon));
}
