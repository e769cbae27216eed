/** Checks whether the units in the prerequisites file can start, and whether they would wait for muster. */
import { readCib } from '../../cluster/pacemaker/cib.ts';
import { clusterDaemonUnits } from '../../cluster/unit-names.ts';
import { findDeferredPrerequisites } from '../../config/deferred-prerequisites.ts';
import { listPrerequisiteUnits } from '../../config/prerequisite-units.ts';
import { logError } from '../../lib/debug-log.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import { walkBreadthFirst } from '../../lib/graph.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import { musterServiceUnit } from '../../system/muster-units.ts';
import {
  explainKernelCondition,
  explainUnitNotLoaded,
  findUnmetKernelCondition,
  suggestFixForRefuseManualStart,
} from '../../system/systemd/down-reasons.ts';
import { listUnitsThatStart, type UnitFacts } from '../../system/systemd/systemd.ts';
import { readFactsOfInactiveUnits, type NodeFacts } from '../checks/node-facts.ts';
import { findUnitsOrderedAfter } from '../checks/unit-order.ts';
import { listProvidedByResources } from '../cluster/provided-by-resources.ts';
import {
  checkPassed,
  combineCheckOutcomes,
  inconclusiveWithFinding,
  type CheckOutcome,
} from '../next-boot/check-outcome.ts';
import { mixedNodeRolesRemedy, mixesClusterAndRemoteDaemons } from './unlisted-daemons.ts';

/** Finds services and prerequisites that systemd cannot start, and prerequisites that nothing starts. */
export async function checkUnitsCanStart(node: NodeFacts): Promise<Finding[]> {
  const behind = findDeferredPrerequisites(node.config);
  const prerequisites = listPrerequisiteUnits(node.config);
  const names = prerequisites.map(({ unit }) => unit);
  const [services, down] = await Promise.all([checkServiceUnitsLoad(node), readFactsOfInactiveUnits(names, node)]);
  const later = down.size > 0 ? await readUnitsStartedByPacemaker(node) : [];

  const found = prerequisites.flatMap(({ prerequisite: { name, required }, unit, alternative, ...wanted }) => {
    const facts = down.get(unit);
    // If a prerequisite waits for a unit to be inactive, a masked or missing unit is no problem.
    if (facts === undefined || wanted.state === 'inactive') return [];

    const role = `${alternative ? 'an alternative of ' : ''}the prerequisite ${name}`;
    const needed = required && !alternative;
    const load = describeUnloadableUnit(facts, role, needed);
    // A mount needs no unit file. systemd creates the unit when something is mounted.
    if (wanted.kind === 'mount') return facts.loadState === 'not-found' ? [] : load;

    // Do not warn that nothing starts the unit if muster or the cluster may start it. The cluster may start any unit
    // that only services after pacemaker require.
    const isStarted = (wanted.started && !facts.refuseManualStart) || behind.has(name) || later.includes(unit);
    return load.length > 0 || isStarted ? load : describeIfNeverStarted(facts, role, needed);
  });
  return [...services, ...found];
}

/**
 * Returns the systemd units that pacemaker starts as cluster resources. An unreadable CIB gives an empty list, because
 * `checkCircularWaitsOnResources` reports that error.
 */
export async function readUnitsStartedByPacemaker({ files }: NodeFacts): Promise<string[]> {
  return listProvidedByResources(await readCib(files).catch(logError)).flatMap(({ units }) => units);
}

export function checkServiceUnitsLoad(node: NodeFacts): Promise<Finding[]> {
  return flatMapAsync(node.config.services, async service =>
    describeUnloadableUnit(await node.unit(service.unit), 'a service', service.required),
  );
}

export function describeUnloadableUnit(facts: UnitFacts, role: string, needed: boolean): Finding[] {
  const failure = explainUnitNotLoaded(facts.name, facts);
  if (!failure) return [];

  const severity = needed ? 'error' : 'warning';
  return [{ code: failure.code, severity, message: `${facts.name}, ${role}, ${failure.fact}`, remedy: failure.remedy }];
}

/**
 * Reports a prerequisite's unit that is inactive and that no other unit pulls in. It is at most a warning, because
 * D-Bus or udev may still start the unit.
 */
function describeIfNeverStarted(facts: UnitFacts, role: string, needed: boolean): Finding[] {
  const { name, activeState, job, unitFileState } = facts;
  // Device, scope, swap and slice units can become active although no other unit pulls them in.
  const comesByItself = /\.(device|scope|swap|slice)$/.test(name);
  if (listUnitsThatStart(facts).length > 0 || activeState !== 'inactive' || job || comesByItself) return [];

  const message = `${name}, ${role}, is not running, and no other unit starts it, so it may be missing at boot`;
  const byMuster = facts.refuseManualStart
    ? suggestFixForRefuseManualStart(name)
    : 'let muster start it: add `start: true` to its prerequisite';
  // A unit without an [Install] section cannot be enabled.
  const remedy =
    unitFileState === 'disabled' ? `start it at boot: systemctl enable ${shellQuote(name)}; or ${byMuster}` : byMuster;
  return [{ code: 'nothing-starts', severity: needed ? 'warning' : 'note', message, remedy }];
}

/**
 * Finds deadlocks: prerequisites that wait for a unit that itself waits for muster, such as one in `services:`. After=
 * on such a service is no deadlock, because muster takes the service's start job off systemd's queue while it waits.
 */
export async function checkStartOrderDeadlocks(node: NodeFacts): Promise<Finding[]> {
  const prerequisites = listPrerequisiteUnits(node.config).filter(({ state }) => state !== 'inactive');
  if (prerequisites.length === 0) return [];

  const behind = findDeferredPrerequisites(node.config);
  const { services } = node;
  const units = prerequisites.map(({ unit }) => unit);
  const [chains, needing] = await Promise.all([
    findUnitsOrderedAfter([musterServiceUnit], units, node),
    unitsNeedingDaemons(units, node),
  ]);

  return prerequisites.flatMap(({ prerequisite: { name, required }, unit, alternative }): Finding[] => {
    // The deadlock is only a warning if the cluster can still start, because the prerequisite is optional or has an
    // alternative.
    const severity = alternative || !required ? 'warning' : 'error';
    const found = (deadlock: Deadlock): Finding[] => [{ code: 'deadlock', prerequisite: name, ...deadlock, severity }];

    // A prerequisite may wait for service A in `services:` if only a later service B requires it. That is no deadlock,
    // because muster starts A first.
    const [first = ''] = behind.get(name) ?? services;
    if (services.slice(0, services.indexOf(first)).includes(unit)) return [];
    if (services.includes(unit))
      return found(describeServiceDeadlock(name, unit, behind.has(name) ? first : undefined));

    const daemon = behind.has(name) ? undefined : needing.get(unit);
    if (daemon !== undefined) return found(describeDaemonDeadlock(name, unit, daemon));

    const chain = unit === musterServiceUnit ? [musterServiceUnit, unit] : chains.get(unit);
    return chain ? found(describeMusterDeadlock(name, unit, chain)) : [];
  });
}

type Deadlock = Pick<Finding, 'message' | 'remedy'>;

/**
 * Describes the deadlock of a prerequisite that waits for a unit in `services:`. `requiredBy` is the first service that
 * requires the prerequisite, or undefined if all services wait for it.
 */
function describeServiceDeadlock(name: string, unit: string, requiredBy: string | undefined): Deadlock {
  const after = requiredBy === undefined ? 'all prerequisites' : `${requiredBy}, and ${requiredBy} requires ${name}`;
  const reason = requiredBy === unit ? `and ${unit} requires ${name}` : `which muster starts only after ${after}`;
  return {
    message: `prerequisite ${name} waits for ${unit}, ${reason}`,
    remedy: `remove ${name} from the prerequisites, or ${unit} from the services`,
  };
}

function describeDaemonDeadlock(name: string, unit: string, daemon: string): Deadlock {
  return {
    message: `prerequisite ${name} waits for ${unit}, which starts only after ${daemon} and cannot run without it`,
    remedy: `remove ${name} from the prerequisites, or name it in requires: of a service after ${daemon}`,
  };
}

function describeMusterDeadlock(name: string, unit: string, chain: readonly string[]): Deadlock {
  const through = chain.length > 2 ? ` (through ${chain.slice(1, -1).join(', ')})` : '';
  return {
    message: `prerequisite ${name} waits for ${unit}, which systemd starts at boot only after ${chain[0] ?? ''}${through}. muster and ${unit} would wait for each other`,
    remedy: `${adviseRemovingOrdering(chain)}; or remove ${name} from the prerequisites`,
  };
}

/**
 * Finds the `units` that cannot start before a cluster daemon, such as corosync, because they require it and are
 * ordered after it. Maps each to that daemon, and follows indirect dependencies too.
 */
async function unitsNeedingDaemons(units: readonly string[], node: NodeFacts): Promise<ReadonlyMap<string, string>> {
  const found = new Map<string, string>();
  if (units.length === 0) return found;
  const needing = async (name: string) => {
    const { requiredBy, boundBy, before } = await node.unit(name);
    return [...requiredBy, ...boundBy].filter(unit => before.includes(unit));
  };
  const daemons = node.services.filter(unit => clusterDaemonUnits.includes(unit));
  const chains = await walkBreadthFirst(daemons, level => Promise.all(level.map(needing)));

  const down = await readFactsOfInactiveUnits(units, node);
  for (const unit of units) {
    // systemd unloads an inactive unit that nothing pulls in, so it is missing from other units' RequiredBy=. Check its
    // own Requires= and BindsTo= too.
    const needed = requiredFirst(down.get(unit)).find(other => chains.has(other));
    const [daemon] = chains.get(needed ?? unit) ?? [];
    if (daemon !== undefined) found.set(unit, daemon);
  }
  return found;
}

function requiredFirst(facts: UnitFacts | undefined): string[] {
  return facts ? [...facts.requires, ...facts.bindsTo].filter(other => facts.after.includes(other)) : [];
}

/**
 * Returns advice on removing an After= dependency. It recommends `systemctl edit --full`, because a drop-in can only
 * add to After=.
 */
export function adviseRemovingOrdering(chain: readonly string[]): string {
  const [first, last] = [chain[0] ?? '', chain.at(-1) ?? ''];
  return chain.length > 2
    ? `change the start order so that ${last} does not come after ${first}`
    : `remove After=${first} from ${last}: systemctl edit --full ${shellQuote(last)}`;
}

/** Finds units that systemd starts at boot and that stop a service by `Conflicts=`. */
export async function checkConflictingUnits(node: NodeFacts): Promise<CheckOutcome> {
  const parts = await flatMapAsync(node.services, async service =>
    Promise.all(
      (await node.unit(service)).conflictedBy.map(async (other): Promise<CheckOutcome> => {
        const { name: unit, unitFileState, conditionAt, conditionResult } = await node.unit(other);
        // Ignore a conflicting unit that systemd skipped at this boot because of a `Condition…=` line, since it does not
        // run on this node.
        if (unitFileState !== 'enabled' || (conditionAt !== 0 && !conditionResult)) return checkPassed;
        const message = `${unit} is enabled, but it conflicts with ${service}. systemd runs only one of them, and the start of one stops the other`;
        const remedy = mixesClusterAndRemoteDaemons([unit, service])
          ? mixedNodeRolesRemedy
          : `disable it: systemctl disable --now ${shellQuote(unit)}`;
        return inconclusiveWithFinding({ code: 'conflict', severity: 'warning', message, remedy });
      }),
    ),
  );
  return combineCheckOutcomes(parts);
}

/** Reports `nocluster` on the kernel command line, which keeps this node out of the cluster for this boot. */
export async function checkKernelCommandLine(node: NodeFacts): Promise<CheckOutcome> {
  const parts = node.services.map(async (unit): Promise<CheckOutcome> => {
    const condition = await findUnmetKernelCondition(await node.unit(unit), node.files);
    const hold = condition && explainKernelCondition(condition);
    if (!hold) return checkPassed;
    // The parameter may have been typed for this boot alone.
    return inconclusiveWithFinding({
      code: 'nocluster',
      severity: 'error',
      message: `${unit} ${hold.fact}`,
      remedy: hold.remedy,
    });
  });
  return combineCheckOutcomes(await Promise.all(parts));
}
