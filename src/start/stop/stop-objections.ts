/**
 * Finds reasons why stopping the cluster on this node would do harm, such as lost quorum. muster checks them before
 * every stop without `--force`.
 */
import { readCib } from '../../cluster/pacemaker/cib.ts';
import {
  listResourcesActiveOnNode,
  queryCrmMon,
  queryLocalNodeName,
  type ClusterResource,
  type CommandRunnerPorts,
  type CrmMonStatus,
} from '../../cluster/pacemaker/crm-mon.ts';
import { adaptCommandsToNode } from '../../cluster/remedies.ts';
import { findDlmLockUsersOutsideResources } from '../../cluster/storage/dlm.ts';
import { corosync, lockManagerUnits, pacemaker, pacemakerRemote } from '../../cluster/unit-names.ts';
import type { StopObjectionCode } from '../../lib/messages/stop-objections.ts';
import { formatCount, formatShortList, getErrorMessage, joinClauses } from '../../lib/text/phrasing.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import type { Ports } from '../../system/ports.ts';
import { isUp } from '../../system/systemd/systemd.ts';
import { getFirstOutputLine, runQuorumTool } from '../daemons/corosync.ts';
import { countVotesAfterLeaving, findTieBreakerNodeId, wouldPeersLoseQuorum } from './quorum-after-leaving.ts';

export interface StopObjection {
  readonly code: StopObjectionCode;
  /**
   * The text that tells the administrator why the cluster should not stop on this node, and what a stop would cause.
   */
  readonly message: string;
  readonly remedy: string;
}

const memberDaemons = 'corosync pacemaker';
type DaemonNames = typeof memberDaemons | 'pacemaker_remote';

const timeout = 10_000;
const nodeNameTimeoutMs = 5000;
/** If a lock manager runs, as a unit or as such a resource, muster checks before a stop who uses its locks. */
const lockAgents = ['ocf:pacemaker:controld', 'ocf:heartbeat:lvmlockd'];
const tieBreakerCommand = ['corosync-cmapctl', '-g', 'quorum.auto_tie_breaker_node'];

/**
 * Returns all reasons against stopping the cluster on this node; a check that gets no answer counts as one too. With
 * `isCorosyncBroken`, corosync need not answer. It ends within a time limit, and rejects only on abort or if systemd does
 * not answer.
 */
export async function findObjectionsToStop(
  ports: Ports,
  signal: AbortSignal,
  { isCorosyncBroken = false } = {},
): Promise<StopObjection[]> {
  const daemons = [corosync, pacemaker, pacemakerRemote];
  const states = await ports.systemd.list([...daemons, ...lockManagerUnits]);
  // A daemon that is starting or stopping counts as running, so muster also checks what stopping it would do.
  const down = ['inactive', 'failed'];
  const [corosyncRuns, pacemakerRuns, remoteRuns] = states.map(unit => !down.includes(unit.activeState));
  const [quorum, resources] = await Promise.all([
    corosyncRuns ? predictQuorumLoss(ports, signal) : undefined,
    pacemakerRuns || remoteRuns ? queryLocalResources(ports, signal) : undefined,
  ]);

  const known = resources && 'here' in resources ? resources : undefined;
  const here = known?.here ?? [];
  const hasLocks = states.slice(daemons.length).some(isUp) || here.some(({ agent }) => lockAgents.includes(agent));
  const found = [
    ...findResourceObjections(resources, remoteRuns ? 'pacemaker_remote' : memberDaemons),
    findQuorumObjection(quorum, known?.view, isCorosyncBroken),
    hasLocks ? await findLockObjection(here, ports.files) : undefined,
  ].filter(objection => objection !== undefined);
  return Promise.all(
    found.map(async objection => ({ ...objection, remedy: await adaptCommandsToNode(objection.remedy, ports.files) })),
  );
}

function findResourceObjections(
  resources: ResourcesHere | UnknownState | undefined,
  daemons: DaemonNames,
): (StopObjection | undefined)[] {
  if (resources === undefined) return [];
  if ('reason' in resources) return [createUnknownStateObjection(resources, daemons)];
  return [findUnmanagedObjection(resources.here), findPendingFencingObjection(resources.view)];
}

function findQuorumObjection(
  loss: QuorumLoss | UnknownState | undefined,
  view: CrmMonStatus | undefined,
  isCorosyncBroken: boolean,
): StopObjection | undefined {
  if (loss === undefined) return undefined;
  if ('reason' in loss) return isCorosyncBroken ? undefined : createUnknownStateObjection(loss);
  return describeQuorumLoss(loss.lack, view?.noQuorumPolicy);
}

type QuorumLoss = { readonly lack: string };
type ResourcesHere = { readonly view: CrmMonStatus; readonly name: string; readonly here: readonly ClusterResource[] };
type UnknownState = { readonly reason: string };

/** Returns the resources that are active on this node, or why they are unknown. */
export async function queryLocalResources(
  ports: CommandRunnerPorts,
  signal: AbortSignal,
): Promise<ResourcesHere | UnknownState> {
  const [view, reportedName] = await Promise.all([
    queryCrmMon(ports, signal),
    queryLocalNodeName(ports, signal, nodeNameTimeoutMs),
  ]);
  if ('reason' in view) return { reason: view.reason };
  if (view.nodes.length === 0) return pacemakerKnowsNoNodesReason;
  const name = reportedName ?? (await queryNameByCorosync(ports, view, signal));
  if (!name) return { reason: 'neither crm_node nor corosync-quorumtool reports the name of this node' };
  return { view, name, here: listResourcesActiveOnNode(name, view) };
}

/**
 * Finds the name of this node by looking up its corosync node id in the output of crm_mon. muster needs that if
 * pacemaker-controld hangs, so that crm_node does not answer.
 */
async function queryNameByCorosync(
  ports: CommandRunnerPorts,
  { nodes }: CrmMonStatus,
  signal: AbortSignal,
): Promise<string | undefined> {
  const id = /^Node ID:\s*(\d+)/m.exec((await runQuorumTool(ports, signal, timeout)).stdout)?.[1];
  return id === undefined ? undefined : nodes.find(node => node.id === id)?.name;
}

/**
 * Describes how many votes the other nodes would lack for quorum if this node stopped. Returns undefined if they would
 * keep quorum.
 */
export async function predictQuorumLoss(
  ports: CommandRunnerPorts,
  signal: AbortSignal,
): Promise<QuorumLoss | UnknownState | undefined> {
  const result = await runQuorumTool(ports, signal, timeout);
  const after = countVotesAfterLeaving(result);
  if (after === undefined) {
    if (result.timedOut)
      return { reason: 'corosync-quorumtool did not answer within 10s: corosync hangs or is stopped' };
    const message = getFirstOutputLine(result.stderr) || 'corosync does not answer';
    return { reason: `corosync-quorumtool does not report the votes: ${message}` };
  }

  const setting = after.hasTieBreaker ? await ports.commands.run(tieBreakerCommand, { timeout, signal }) : undefined;
  const decider = setting && findTieBreakerNodeId(after, setting);
  if (!wouldPeersLoseQuorum(after, decider)) return undefined;

  const tie = decider === after.own ? ' (auto_tie_breaker prefers this node)' : '';
  return { lack: `has ${formatCount(after.remainingVotes, 'vote')} and needs ${after.quorum}${tie}` };
}

const policyEffects: Readonly<Record<string, string>> = {
  freeze: 'cannot start, move or recover anything',
  suicide: 'fences itself',
  fence: 'fences itself',
  demote: 'demotes its promotable resources and stops all others',
};

function describeQuorumLoss(lack: string, policy = 'stop'): StopObjection | undefined {
  if (policy === 'ignore') return undefined;
  const effect = `${policyEffects[policy] ?? 'stops all its resources'} (no-quorum-policy: ${policy})`;
  const message = `without this node the rest of the cluster ${lack}, so it loses quorum and ${effect}`;
  const remedy =
    'start another node first; to see which ones run: corosync-quorumtool -s; or stop the whole cluster: pcs cluster stop --all';
  return { code: 'quorum', message, remedy };
}

function findUnmanagedObjection(here: readonly ClusterResource[]): StopObjection | undefined {
  const leftRunning = here.filter(({ managed, agent }) => !managed && !agent.startsWith('stonith:'));
  if (leftRunning.length === 0) return undefined;

  const message = `resources that are unmanaged or in maintenance are active here: ${formatNames(leftRunning.map(({ id }) => id))}. They would keep running without Pacemaker, and another node may start them a second time once they are managed again`;
  const id = shellQuote(leftRunning[0]?.id.replace(/:\d+$/, '') ?? '');
  const remedy = joinClauses(
    'stop them by hand, or let the cluster manage each of them again',
    `if it is unmanaged: pcs resource manage ${id}`,
    `if it is in maintenance: crm_resource --resource ${id} --meta --delete-parameter maintenance`,
    'if this node is in maintenance: pcs node unmaintenance',
    'if the cluster is in maintenance: pcs property set maintenance-mode=false',
  );
  return { code: 'unmanaged', message, remedy };
}

export function findPendingFencingObjection({
  toBeFenced,
}: Pick<CrmMonStatus, 'toBeFenced'>): StopObjection | undefined {
  if (toBeFenced.length === 0) return undefined;
  const message = `fencing of ${formatNames(toBeFenced)} is pending. Until it is done, Pacemaker does not stop on this node, and no node recovers what ran there`;
  const remedy = `wait until it is done: crm_mon; stonith_admin --history "*"; if it cannot succeed, first make sure that the peer is powered off, and only then confirm that: stonith_admin --confirm ${shellQuote(toBeFenced[0] ?? 'NODE')}`;
  return { code: 'fencing', message, remedy };
}

/**
 * Objects to a stop if a mount or volume that is no cluster resource uses dlm locks. dlm could then not stop, and the
 * node would be fenced. Cluster resources do not matter, because pacemaker stops them before dlm.
 */
async function findLockObjection(
  here: readonly ClusterResource[],
  files: Ports['files'],
): Promise<StopObjection | undefined> {
  // crm_mon may name a clone instance `NAME:0`, but the CIB knows only `NAME`, so the number is removed.
  const ids = new Set(here.map(({ id }) => id.replace(/:\d+$/, '')));

  try {
    const active = ((await readCib(files))?.resources ?? []).filter(({ id }) => ids.has(id));
    const users = await findDlmLockUsersOutsideResources(active, files);
    if (users.length === 0) return undefined;
    const message = `locks of the cluster are in use outside of its resources: ${formatNames(users)}. dlm could not stop, and this node would be fenced`;
    const remedy = 'unmount or deactivate that first (umount; lvchange -an), and repeat the command; see: dlm_tool ls';
    return { code: 'locks', message, remedy };
  } catch (error) {
    return createUnknownStateObjection({
      reason: `it cannot read who holds locks of the cluster here (${getErrorMessage(error)})`,
    });
  }
}

export const pacemakerKnowsNoNodesReason: UnknownState = {
  reason: 'pacemaker knows no nodes, because its controller has not joined',
};

export function createUnknownStateObjection(
  { reason }: UnknownState,
  daemons: DaemonNames = memberDaemons,
): StopObjection {
  const message = `muster cannot find out what a stop would do to the cluster: ${reason}`;
  const remedy = `check the daemons: systemctl status ${daemons}; check what is running here (processes, mounts, addresses); if it may be stopped, add --force`;
  return { code: 'unseen', message, remedy };
}

function formatNames(all: readonly string[]): string {
  return formatShortList([...new Set(all)]);
}
