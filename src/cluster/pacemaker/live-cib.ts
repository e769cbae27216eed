/**
 * Asks the running cluster for what crm_mon does not show: its whole configuration (CIB), and whether its coordinating
 * node (DC) has actions pending.
 */
import type { Milliseconds } from '../../lib/duration.ts';
import {
  collectNameValuePairs,
  extractClusterOptions,
  filterElementsByName,
  flattenElementTree,
  parseCibElements,
  resourceElementNames,
  type CibElement,
} from './cib-elements.ts';
import { parsePacemakerBoolean } from './cib.ts';
import { extractResourceConstraints, type ResourceConstraints } from './constraints.ts';
import {
  hardAgentErrorsByExitCode,
  stripCloneInstanceNumber,
  type CommandRunnerPorts,
  type FailedResourceOperation,
} from './crm-mon.ts';

export interface LiveCib extends ResourceConstraints {
  readonly options: ReadonlyMap<string, string>;
  /** The meta attributes that each resource sets itself. */
  readonly meta: ReadonlyMap<string, ReadonlyMap<string, string>>;
  /**
   * The ids of the resources with `utilization` attributes, which claim a share of a node's capacity, such as CPU or
   * memory.
   */
  readonly withUtilization: ReadonlySet<string>;
  /**
   * The tickets that are granted to this site and not in standby. In a multi-site cluster, a ticket permits one site to
   * run certain resources.
   */
  readonly heldTickets: ReadonlySet<string>;
  /** The names of the node attributes that last through a reboot. */
  readonly permanentAttributes: ReadonlySet<string>;
  /** Maps each node attribute that a ping or ethmonitor resource sets to the id of that resource. */
  readonly measuredAttributes: ReadonlyMap<string, string>;
  /** The nodes whose standby lasts only until their next boot. */
  readonly inStandbyUntilReboot: ReadonlySet<string>;
  /**
   * The failed probes that keep a resource off a node. A probe is Pacemaker's first check of whether a resource already
   * runs there. Since Pacemaker 2.1.3, crm_mon omits these failures, so they come from the CIB.
   */
  readonly failedProbes: readonly FailedResourceOperation[];
  /**
   * Maps a resource to the shut-down node for which the option `shutdown-lock` reserves it. It comes from the CIB,
   * because crm_mon of Pacemaker 2.0 does not show it.
   */
  readonly lockedTo: ReadonlyMap<string, string>;
  /** The time on the wall clock at which each resource was last started. */
  readonly startedAt: ReadonlyMap<string, Milliseconds>;
  /** The failed starts and probes that nobody has cleaned up, each with its time on the wall clock. */
  readonly failedStarts: readonly { readonly resource: string; readonly node: string; readonly at: Milliseconds }[];
  /** The nodes that have a history of operations. A fencing erases it until the node joins, but a shutdown does not. */
  readonly withHistory: ReadonlySet<string>;
  /** Maps each node to the resources that have a history there. A probe begins that history. */
  readonly probedOn: ReadonlyMap<string, ReadonlySet<string>>;
}

const timeout: Milliseconds = 4000;

/** Returns the CIB of the running cluster, or undefined if cibadmin fails. It rejects only on abort. */
export async function queryLiveCib(tools: CommandRunnerPorts, signal: AbortSignal): Promise<LiveCib | undefined> {
  const text = await queryCibXml(tools, signal);
  return text === undefined ? undefined : parseLiveCib(text);
}

/** Returns the XML of the running cluster's CIB, which may hold passwords. */
export async function queryCibXml({ commands }: CommandRunnerPorts, signal: AbortSignal): Promise<string | undefined> {
  const options = { timeout, signal, maxOutput: 64 * 1024 * 1024 };
  const { exitCode, stdout } = await commands.run(['cibadmin', '--query'], options);
  return exitCode === 0 ? stdout : undefined;
}

export function parseLiveCib(text: string): LiveCib | undefined {
  const all = parseCibElements(text);
  if (all === undefined) return undefined;

  const resources = filterElementsByName(all, ...resourceElementNames);
  const nodes = filterElementsByName(all, 'node_state');
  const operations = nodes.flatMap(listOperations);
  const starts = operations.filter(({ result }) => result.get('operation') === 'start');
  const times = starts.map(({ resource, result }) => [resource, 1000 * Number(result.get('last-rc-change'))] as const);

  return {
    ...extractResourceConstraints(all),
    options: extractClusterOptions(all),
    meta: new Map(
      resources.map(element => [
        element.get('id'),
        collectNameValuePairs(filterElementsByName(element.children, 'meta_attributes')),
      ]),
    ),
    withUtilization: collectAttribute('id', resources.filter(hasUtilization)),
    heldTickets: collectAttribute('id', filterElementsByName(all, 'ticket_state').filter(isHeld)),
    permanentAttributes: collectAttribute(
      'name',
      filterElementsByName(filterElementsByName(all, 'nodes').flatMap(flattenElementTree), 'nvpair'),
    ),
    measuredAttributes: new Map(resources.flatMap(attributeMeasuredBy)),
    inStandbyUntilReboot: collectAttribute('uname', nodes.filter(hasTransientStandby)),
    failedProbes: operations.flatMap(asFailedProbe),
    failedStarts: operations.flatMap(asFailedStart),
    lockedTo: new Map(nodes.flatMap(listShutdownLocks)),
    startedAt: new Map(times.toSorted(([, first], [, second]) => first - second)),
    withHistory: collectAttribute('uname', nodes.filter(hasHistory)),
    probedOn: new Map(
      nodes.map(state => [state.get('uname'), new Set(listOperations(state).map(({ resource }) => resource))]),
    ),
  };
}

/**
 * True if the cluster's coordinating node (DC) has no actions pending. A resource that is stopped then is not about to
 * start.
 */
export async function isDcIdle(dc: string, tools: CommandRunnerPorts, signal: AbortSignal): Promise<boolean> {
  return (await queryControllerState(dc, tools, signal)) === 'S_IDLE';
}

/** True if the DC says that it plans or runs actions. No answer counts as neither busy nor idle. */
export async function isDcBusy(dc: string, tools: CommandRunnerPorts, signal: AbortSignal): Promise<boolean> {
  return ['S_POLICY_ENGINE', 'S_TRANSITION_ENGINE'].includes(await queryControllerState(dc, tools, signal));
}

async function queryControllerState(
  node: string,
  { commands }: CommandRunnerPorts,
  signal: AbortSignal,
): Promise<string> {
  const { stdout } = await commands.run(['crmadmin', '--status', node], { timeout: timeout / 2, signal });
  return /\bS_[A-Z_]+\b/.exec(stdout)?.[0] ?? '';
}

function collectAttribute(attribute: string, elements: readonly CibElement[]): Set<string> {
  return new Set(elements.map(element => element.get(attribute)));
}

function attributeMeasuredBy(resource: CibElement): [attribute: string, resource: string][] {
  const type = resource.get('type');
  if (!['ping', 'pingd', 'ethmonitor'].includes(type)) return [];
  const parameters = collectNameValuePairs(filterElementsByName(resource.children, 'instance_attributes'));
  const byDefault = type === 'ethmonitor' ? `ethmonitor-${parameters.get('interface') ?? ''}` : 'pingd';
  return [[parameters.get('name') ?? byDefault, resource.get('id')]];
}

function hasUtilization({ children }: CibElement): boolean {
  return collectNameValuePairs(filterElementsByName(children, 'utilization')).size > 0;
}

function hasHistory({ children }: CibElement): boolean {
  return filterElementsByName(children, 'lrm').length > 0;
}

function isHeld(ticket: CibElement): boolean {
  return parsePacemakerBoolean(ticket.get('granted')) === true && parsePacemakerBoolean(ticket.get('standby')) !== true;
}

function hasTransientStandby({ children }: CibElement): boolean {
  const sets = filterElementsByName(children, 'transient_attributes').flatMap(element => element.children);
  return parsePacemakerBoolean(collectNameValuePairs(sets).get('standby') ?? '') === true;
}

function listShutdownLocks(state: CibElement): [resource: string, node: string][] {
  const locked = filterElementsByName(flattenElementTree(state), 'lrm_resource').filter(
    history => Number(history.get('shutdown-lock')) > 0,
  );
  return locked.map(history => [history.get('id'), state.get('uname')]);
}

interface Operation {
  readonly node: string;
  readonly resource: string;
  readonly result: CibElement;
}

function listOperations(state: CibElement): Operation[] {
  return filterElementsByName(flattenElementTree(state), 'lrm_resource').flatMap(history =>
    history.children.map(result => ({
      node: state.get('uname'),
      resource: stripCloneInstanceNumber(history.get('id')),
      result,
    })),
  );
}

function asFailedStart(operation: Operation): LiveCib['failedStarts'] {
  const { node, resource, result } = operation;
  const isPending = result.get('op-status') === '-1';
  const hasFailed = result.get('operation') === 'start' && result.get('rc-code') !== '0' && !isPending;
  if (!hasFailed && asFailedProbe(operation).length === 0) return [];
  return [{ resource, node, at: 1000 * Number(result.get('last-rc-change')) }];
}

function asFailedProbe({ node, resource, result }: Operation): FailedResourceOperation[] {
  const error = hardAgentErrorsByExitCode[result.get('rc-code')];
  if (error === undefined || result.get('operation') !== 'monitor' || result.get('interval') !== '0') return [];
  const agentReason = result.get('exit-reason');
  const failure = { operation: `${resource}_monitor_0`, resource, action: 'probe', node };
  return [{ ...failure, reason: agentReason || error, isBare: agentReason === '', isHard: true }];
}
