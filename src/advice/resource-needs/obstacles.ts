/** Builds the warnings about units that resources need, and that are missing or came late. It does no I/O. */
import type { FailedResourceStart } from '../../cluster/logs/failed-starts.ts';
import type { Config } from '../../config/config.ts';
import { findDeferredPrerequisites } from '../../config/deferred-prerequisites.ts';
import { createUniqueNameGenerator } from '../../config/derive-name.ts';
import { describeHowToAddPrerequisite } from '../../config/line-to-add.ts';
import { listPrerequisiteUnits, type PrerequisiteUnit } from '../../config/prerequisite-units.ts';
import type { ConfigFileText } from '../../config/yaml/source-text.ts';
import { formatDuration, formatExactDuration, type Milliseconds } from '../../lib/duration.ts';
import type { ClusterObstacle } from '../../lib/messages/findings/findings.ts';
import { joinClauses, joinNames } from '../../lib/text/phrasing.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import { isResourceStoppedOnPurpose } from '../resources/admin-restrictions.ts';
import { isInStandby } from '../resources/cluster-wide-reasons.ts';
import { isNodeEligibleForResource } from '../resources/failover.ts';
import type { SnapshotWithNodeName } from '../resources/query-snapshot.ts';
import { listNonFencingResourceNames, type ResourceWithInstances } from '../resources/resource-list.ts';
import { listRequiredResources, lookUpByResource } from '../resources/snapshot.ts';
import {
  findLateUnitReadyTime,
  formatNeededUnit,
  isNeededUnitDown,
  proposePrerequisiteForNeed,
  type UnitNeededByResources,
} from './need.ts';

export interface ResourceNeedsCheckInput {
  readonly config: Config;
  /** The main prerequisites file. */
  readonly source: ConfigFileText;
  /** The obstacles that the other checks have found. */
  readonly obstacles: readonly ClusterObstacle[];
}

interface NeedsContext extends ResourceNeedsCheckInput, SnapshotWithNodeName {
  /** Maps the units of the file to their real names, because the file may have an alias. */
  readonly realNames: ReadonlyMap<string, string>;
  /** When pacemaker started, on the monotonic clock. */
  readonly startedAt: Milliseconds;
  readonly failedStarts: readonly FailedResourceStart[];
}

interface Problem {
  readonly need: UnitNeededByResources;
  /** The resources that lack the unit now, or that failed before it came. */
  readonly affected: readonly ResourceWithInstances[];
  /** The resources that failed to start here while the unit was missing. */
  readonly failed: readonly ResourceWithInstances[];
}

/** Puts these warnings before the other obstacles, whose cause they are. */
export function explainMissingOrLateUnits(
  needs: readonly UnitNeededByResources[],
  context: NeedsContext,
): ClusterObstacle[] {
  const problems = needs.map(need => assessNeed(need, context)).filter(problem => isUnresolved(problem, context));
  const explained = problems.flatMap(({ failed }) => failed);
  const others = context.obstacles.map(obstacle => withKnownCause(obstacle, explained));

  // The rolling reboot counts the nodes that cannot take a resource, so each node must name it only once.
  const named = new Set(others.flatMap(({ notHere = [] }) => notHere.flat()));
  const own = problems.map((problem): ClusterObstacle => {
    if (!isNeededUnitDown(problem.need)) return describeLateUnit(problem, context);
    const unnamed = problem.affected.filter(({ id }) => !named.has(id));
    for (const { id } of unnamed) named.add(id);
    return { ...describeMissingUnit(problem, context), notHere: listNonFencingResourceNames(unnamed) };
  });
  return [...own, ...others];
}

/** The CIB cuts its times to whole seconds. */
const cibResolution: Milliseconds = 1000;

function assessNeed(need: UnitNeededByResources, context: NeedsContext): Problem {
  const { snapshot, name, startedAt, failedStarts } = context;
  const until = findLateUnitReadyTime(need, startedAt) ?? -Infinity;
  const meanwhile = failedStarts.filter(
    ({ node, at }) => node === name && at > startedAt - cibResolution && at < until,
  );
  const isRequired = ({ id }: ResourceWithInstances) => need.requiredBy.includes(id);
  const isGivenUp = isNeededUnitDown(need) && !isStarting(need);

  const users = snapshot.resources.filter(
    resource => need.resources.includes(resource.id) && isWantedHere(resource, context),
  );
  const hindered = isGivenUp ? users.filter(isRequired) : users;
  const failed = hindered.filter(({ names }) => meanwhile.some(({ resource }) => names.includes(resource)));
  const lacking = isNeededUnitDown(need) ? users.filter(isRequired) : [];
  return { need, failed, affected: [...new Set([...failed, ...lacking])] };
}

const isStarting = ({ unit }: UnitNeededByResources): boolean =>
  unit.activeState === 'activating' || unit.job !== undefined;

/** False if an administrator keeps the resource stopped, unmanaged or away from this node. */
function isWantedHere(resource: ResourceWithInstances, { snapshot, name }: SnapshotWithNodeName): boolean {
  const host = snapshot.hosts.find(node => node.name === name);
  if (
    host === undefined ||
    isInStandby(host) ||
    host.maintenance ||
    !isNodeEligibleForResource(host, resource, snapshot)
  )
    return false;
  if (resource.instances.some(({ managed }) => !managed)) return false;
  if (lookUpByResource(resource, snapshot.bans).some(({ node, id }) => node === name && id.startsWith('cli-')))
    return false;

  const chain = new Set([resource]);
  for (const member of chain) for (const [primary] of listRequiredResources(member, snapshot)) chain.add(primary);
  return ![...chain].some(member => isResourceStoppedOnPurpose(member, snapshot));
}

/** A late unit stays a problem until the file waits for it and the failures are cleaned up. */
function isUnresolved({ need, affected }: Problem, context: NeedsContext): boolean {
  if (affected.length === 0) return false;
  if (isNeededUnitDown(need) || findInFile(need, context) === undefined) return true;
  return context.obstacles.some(obstacle => isFailureOf(affected, obstacle));
}

function findInFile(need: UnitNeededByResources, { config, realNames }: NeedsContext): PrerequisiteUnit | undefined {
  const later = findDeferredPrerequisites(config);
  return listPrerequisiteUnits(config).find(
    ({ unit, prerequisite }) => realNames.get(unit) === need.unit.id && !later.has(prerequisite.name),
  );
}

function isFailureOf(
  resources: readonly ResourceWithInstances[],
  { code, notHere = [], unserved = [] }: ClusterObstacle,
): boolean {
  if (code !== 'resource-failed' && code !== 'resource-not-here') return false;
  const names = [...notHere, ...unserved].flat();
  return resources.some(({ id }) => names.includes(id));
}

/** Drops the advice to search the log for the cause. */
function withKnownCause(obstacle: ClusterObstacle, explained: readonly ResourceWithInstances[]): ClusterObstacle {
  if (!obstacle.command?.includes('cleanup') || !isFailureOf(explained, obstacle)) return obstacle;
  return { ...obstacle, remedy: `let pacemaker try again: ${obstacle.command}` };
}

const warning = { severity: 'warning', blocks: false } as const;
const formatIds = (resources: readonly ResourceWithInstances[]): string =>
  joinNames(
    resources.map(({ id }) => id),
    3,
  );

function describeLateUnit({ need, failed }: Problem, context: NeedsContext): ClusterObstacle {
  const { startedAt } = context;
  const delay = formatDuration((findLateUnitReadyTime(need, startedAt) ?? startedAt) - startedAt);
  return {
    code: 'dependency-late',
    ...warning,
    effect: `${formatNeededUnit(need)} came too late for ${formatIds(failed)}`,
    message: `${formatNeededUnit(need)} came up ${delay} after pacemaker, and ${formatIds(failed)} failed to start meanwhile`,
    remedy: adviseOnFile(need, context),
    command: 'muster status',
  };
}

function describeMissingUnit({ need, affected, failed }: Problem, context: NeedsContext): ClusterObstacle {
  const unit = shellQuote(need.unit.id);
  const command = `systemctl ${isStarting(need) ? 'status' : 'start'} ${unit}`;
  const repair = isStarting(need)
    ? `wait for it, or see what it does: ${command}`
    : `see why: journalctl -b -u ${unit}; start it: ${command}`;
  const isSinceBoot = findLateUnitReadyTime(need, context.startedAt) !== undefined;
  const consequence = failed.length > 0 ? `, and ${formatIds(failed)} failed to start without it` : '';
  return {
    code: 'dependency-missing',
    ...warning,
    effect: `this node lacks ${formatNeededUnit(need)} for ${formatIds(affected)}`,
    message: `${need.unit.id} ${describeState(need)}${consequence}`,
    remedy: joinClauses(repair, isSinceBoot ? adviseOnFile(need, context) : ''),
    command,
  };
}

function describeState(need: UnitNeededByResources): string {
  if (isStarting(need)) return 'is still starting';
  return need.unit.activeState === 'failed' ? 'has failed' : `is ${need.unit.activeState}`;
}

function adviseOnFile(need: UnitNeededByResources, context: NeedsContext): string {
  const { config, source } = context;
  const listed = findInFile(need, context);
  if (listed === undefined) {
    const entry = proposePrerequisiteForNeed(need);
    const name = createUniqueNameGenerator(config.prerequisites.map(prerequisite => prerequisite.name))(entry.name);
    const fields = { ...entry.fields, timeout: formatExactDuration(entry.limit), required: false };
    return `for the next boot, ${describeHowToAddPrerequisite(name, fields, source)}; check the file: muster plan`;
  }

  const { name } = listed.prerequisite;
  if (!listed.started && need.unit.activeState === 'failed')
    return `to let muster try again at boot, write the prerequisite ${name} with \`unit: ${need.unit.id}\` and \`start: true\``;
  return `the file has it as ${name}, so see whether and how long this boot waited: muster report`;
}
