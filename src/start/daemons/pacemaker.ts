/** Checks whether pacemaker is ready, by asking crm_mon about this node. */
import { queryCrmMon, queryLocalNodeName, type CrmMonStatus } from '../../cluster/pacemaker/crm-mon.ts';
import { timedOut, withTimeout } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Ports } from '../../system/ports.ts';
import {
  createNotReadyResult,
  type ReadinessCheck,
  type ReadinessClusterFacts,
  type ReadinessResult,
} from './readiness.ts';

/**
 * A working pacemaker-controld answers `crm_node` within this time, so the first check waits no longer for the node's
 * name.
 */
const nodeNameTimeoutMs: Milliseconds = 500;
const minIntervalMs: Milliseconds = 500;
const intervalPerNodeMs: Milliseconds = 16;
const maxIntervalMs: Milliseconds = 5000;
/** muster reuses the last answer of crm_mon while pacemaker's log is unchanged, but for no longer than this. */
const maxCacheAgeMs: Milliseconds = 2000;
/** The log only saves runs of crm_mon, so a /var/log that hangs must not delay the check. */
const logTimeoutMs: Milliseconds = 500;

/**
 * pacemaker is ready when this node is `online`, not `pending` and not `unclean`, and there is a DC, according to
 * crm_mon's XML. Neither the state active, nor exit status 0 of crm_mon, nor `crmadmin -P` proves that. The name of the
 * node comes from crm_node, because it may differ from the host name.
 */
export function createPacemakerReadinessCheck(ports: Pick<Ports, 'clock' | 'commands' | 'files'>): ReadinessCheck {
  let nodeName: string | undefined;
  let nodes = 0;
  let isFirst = true;
  let last: { readonly at: Milliseconds; readonly result: ReadinessResult } | undefined;
  const isLogUnchanged = createLogChangeTracker(ports);

  return {
    /**
     * The pause between runs of crm_mon grows with the number of nodes, to keep it below a quarter of a CPU core. A run
     * costs about 50 ms of CPU plus 3 to 4 ms per further node, and `--exclude` would save only a third. muster cannot
     * use a run's duration instead, because crm_mon blocks while pacemaker starts.
     */
    get every() {
      return Math.max(minIntervalMs, Math.min(nodes * intervalPerNodeMs, maxIntervalMs));
    },
    async check(signal) {
      const at = ports.clock.now();
      const readingLog = isLogUnchanged(signal);
      // The first result is never reused, so crm_mon need not wait for the time of the log then.
      const isUnchanged = !isFirst && (await readingLog);
      if (isUnchanged && last && at - last.at < maxCacheAgeMs) return last.result;
      last = undefined;

      // The first check runs crm_mon and crm_node in parallel, to finish quickly if pacemaker already works. If
      // crm_node does not answer, muster asks it again once crm_mon lists nodes.
      const querying = queryCrmMon(ports, signal);
      const [view, name] = await Promise.all([
        querying,
        isFirst ? queryLocalNodeName(ports, signal, nodeNameTimeoutMs) : undefined,
        readingLog,
      ]);
      isFirst = false;
      nodeName ??= name;
      if ('reason' in view) return view;

      nodes = view.nodes.length;
      if (nodes > 0) nodeName ??= await queryLocalNodeName(ports, signal);

      const result: ReadinessResult = { ...evaluateNodeReadiness(view, nodeName), view, node: nodeName };
      // muster reuses a result of crm_mon while pacemaker.log is unchanged, but only a result that includes this node's
      // state. An unresponsive pacemaker may begin to answer without logging anything.
      if (result.cluster !== undefined) last = { at, result };
      return result;
    },
  };
}

/**
 * Returns a function that is true if pacemaker.log is unchanged since its last call. muster can then skip crm_mon,
 * because pacemaker logs each change of the cluster state at once, whereas a daemonised crm_mon lags by 1.75 s. The
 * function stays false until the log has grown once, because pacemaker may log elsewhere or not at all.
 */
function createLogChangeTracker({
  clock,
  files,
}: Pick<Ports, 'clock' | 'files'>): (signal: AbortSignal) => Promise<boolean> {
  let last: Milliseconds | undefined;
  let grows = false;
  let hasHung = false;

  return async signal => {
    if (hasHung) return false;
    const reading = files.entry('/var/log/pacemaker/pacemaker.log');
    const entry = await withTimeout(reading, logTimeoutMs, clock, signal).catch(logError);
    if (entry === timedOut) {
      hasHung = true;
      return false;
    }

    const isLogUnchanged = entry?.modifiedAt === last;
    grows ||= last !== undefined && !isLogUnchanged;
    last = entry?.modifiedAt;
    return grows && isLogUnchanged;
  };
}

type Flag = 'online' | 'pending' | 'unclean' | 'standby' | 'maintenance';
type NodeState = Pick<CrmMonStatus['nodes'][number], 'name' | 'health' | Flag>;

interface NodesView extends Pick<CrmMonStatus, 'dc' | 'maintenanceMode'> {
  readonly nodes: readonly NodeState[];
}

export function evaluateNodeReadiness(view: NodesView, name?: string): ReadinessResult {
  const { dc, maintenanceMode, nodes } = view;
  if (nodes.length === 0)
    return createNotReadyResult('the controller of pacemaker has not joined yet, so pacemaker knows no nodes', {
      reasonCode: 'no-nodes',
    });
  if (name === undefined)
    return createNotReadyResult('pacemaker-controld does not answer, so this node has not joined');

  const node = nodes.find(candidate => candidate.name === name);
  if (node === undefined)
    return createNotReadyResult(`pacemaker does not list this node (${name})`, { reasonCode: 'not-listed' });

  // muster tests `pending` before it reads `standby`, because pacemaker also reports a joining node as standby.
  if (node.pending && !node.unclean)
    return createNotReadyResult(`node ${name} is still joining (pending)`, { reasonCode: 'pending' });

  const { standby } = node;
  const maintenance = maintenanceMode || node.maintenance;
  const cluster: ReadinessClusterFacts = { standby, maintenance, ...(dc === undefined ? {} : { dc }) };
  // Without a DC, the state of the node means nothing. Before the first election, crm_mon calls every node unclean, and
  // just after it a node can be online for some milliseconds before the CIB has a DC.
  if (dc === undefined) {
    const state = node.online ? 'online' : 'not online';
    // The message says that this node has not found a coordinator (DC), because the peers may well have one. A newly
    // started node shows no DC until that DC has answered it.
    const reason = `node ${name} is ${state}, and has not found a DC yet (election after dc-deadtime, 20s by default)`;
    return createNotReadyResult(reason, { reasonCode: 'no-dc', cluster });
  }

  if (node.unclean)
    return createNotReadyResult(`node ${name} is UNCLEAN, and its peers want to fence it`, {
      reasonCode: 'unclean',
      cluster,
    });
  if (!node.online) return createNotReadyResult(`node ${name} is OFFLINE`, { reasonCode: 'offline', cluster });
  return { status: 'met', reason: `node ${name} is ${describeOnline(node, maintenance)}; DC is ${dc}`, cluster };
}

/** Lists the state of a node that is online, as in `online, standby, health red`. */
function describeOnline({ standby, health }: NodeState, isInMaintenance: boolean): string {
  const states = ['online'];
  if (standby) states.push('standby');
  if (isInMaintenance) states.push('maintenance');
  if (health !== undefined && health !== 'green') states.push(`health ${health}`);
  return states.join(', ');
}
