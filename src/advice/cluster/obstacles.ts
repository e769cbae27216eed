/** Finds what keeps a cluster from doing its work although all daemons of this node run. */
import type { RunningNodeInfo } from '../../cluster/failure-evidence.ts';
import { buildJournalMatchesForUnitUsers } from '../../cluster/logs/log-users.ts';
import { cibPath } from '../../cluster/pacemaker/cib.ts';
import { queryCrmMon, queryLocalNodeName, type CrmMonStatus } from '../../cluster/pacemaker/crm-mon.ts';
import { corosync, pacemaker, pacemakerRemote } from '../../cluster/unit-names.ts';
import { timedOut, withTimeout } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import type { ClusterObstacle } from '../../lib/messages/findings/findings.ts';
import { getErrorMessage } from '../../lib/text/phrasing.ts';
import { isPacemakerRemoteConnected } from '../../start/daemons/pacemaker-remote.ts';
import type { Ports } from '../../system/ports.ts';
import { findFullDaemonDisk, unsavedCibRemedy } from '../node/disk-space.ts';
import { checkClusterResources, type ClusterCheckResult } from '../resources/check-resources.ts';
import { detectUnconnectedRemoteNode } from './isolated-node.ts';
import { explainMissingPeers } from './missing-peers.ts';

const timeout: Milliseconds = 2000;

export const emptyClusterCheckResult: ClusterCheckResult = { obstacles: [], choices: [], failCounts: [] };

export function createNotCheckedResult(subject: string, error: unknown): ClusterCheckResult {
  logError(error);
  return { ...emptyClusterCheckResult, failures: [{ subject, results: [], failure: getErrorMessage(error) }] };
}

export async function checkDaemonDisk(
  { units }: RunningNodeInfo,
  ports: Ports,
  signal: AbortSignal,
): Promise<ClusterCheckResult> {
  const query = async () => {
    const full = await findFullDaemonDisk(units, ports.files);
    return full.length > 0 || !units.includes(pacemaker) ? full : [await detectUnsavedCib(ports, signal)];
  };
  const found = await withTimeout(query(), 2 * timeout, ports.clock, signal);
  if (found === timedOut) throw new Error(`no answer within ${formatDuration(2 * timeout)}`);
  return { ...emptyClusterCheckResult, obstacles: found.filter(obstacle => obstacle !== undefined) };
}

export async function checkRunningRemoteNode(
  running: RunningNodeInfo,
  ports: Ports,
  signal: AbortSignal,
): Promise<ClusterCheckResult> {
  if (running.units.includes(corosync) || !running.units.includes(pacemakerRemote)) return emptyClusterCheckResult;
  const unconnected = await detectUnconnectedRemoteNode(ports);
  if (unconnected) return { ...emptyClusterCheckResult, obstacles: [unconnected] };
  if (!(await isPacemakerRemoteConnected(ports.files))) return emptyClusterCheckResult;

  const [view, node] = await Promise.all([queryCrmMon(ports, signal, 3000), queryLocalNodeName(ports, signal, 3000)]);
  if ('reason' in view) return createNotCheckedResult('the resources', view.reason);
  return checkClusterResources({ ...running, view, node }, ports, signal);
}

/**
 * Looks for missing peers, and then for stopped resources. It skips the resources without quorum or during a fencing,
 * because they are then stopped only as a consequence.
 */
export async function checkPeersAndResources(
  running: RunningNodeInfo,
  ports: Ports,
  signal: AbortSignal,
): Promise<ClusterCheckResult> {
  if (!running.units.includes(corosync)) return emptyClusterCheckResult;
  let { view } = running;
  const askView = async (): Promise<CrmMonStatus | undefined> => {
    const answer = running.units.includes(pacemaker) ? await queryCrmMon(ports, signal, 3000) : undefined;
    view = answer && 'reason' in answer ? undefined : answer;
    return view;
  };

  const peerResult = await explainMissingPeers({ view, askView }, ports, signal).then(
    (obstacles): ClusterCheckResult => ({ ...emptyClusterCheckResult, obstacles }),
    (error: unknown) => createNotCheckedResult('the peers', error),
  );
  if (peerResult.obstacles.some(({ blocks }) => blocks)) return peerResult;
  if (view === undefined) {
    if (peerResult.failures || !running.units.includes(pacemaker)) return peerResult;
    return { ...createNotCheckedResult('the resources', 'no answer from crm_mon'), obstacles: peerResult.obstacles };
  }
  // A `ready:` of the file replaces the check that learns the name of this node.
  const node = running.node ?? (await queryLocalNodeName(ports, signal, timeout).catch(logError));
  const resourceResult = await checkClusterResources({ ...running, view, node }, ports, signal).catch(
    (error: unknown) => createNotCheckedResult('the resources', error),
  );
  const failures = [peerResult, resourceResult].flatMap(part => part.failures ?? []);
  return { ...resourceResult, obstacles: [...peerResult.obstacles, ...resourceResult.obstacles], failures };
}

/**
 * Warns if pacemaker no longer saves its configuration (CIB): it logged `Disabling disk writes`, and cib.xml has an
 * older version than the running cluster. muster requires both signs, because the log line remains after a repair, and
 * `cibadmin --bump` raises the version without saving.
 */
async function detectUnsavedCib({ commands, files }: Ports, signal: AbortSignal): Promise<ClusterObstacle | undefined> {
  const query = async (program: string, ...args: string[]): Promise<string> => {
    const result = await commands.run([program, ...args], { timeout, signal });
    if (result.timedOut) throw new Error(`no answer from ${program}`);
    return result.stdout;
  };
  const errors = [
    '-b',
    '-t',
    'pacemaker-based',
    '-p',
    'err',
    ...(await buildJournalMatchesForUnitUsers(pacemaker, files)),
  ];
  const log = await query('journalctl', '--output=cat', '--lines=1000', ...errors);
  if (!/Disabling (?:CIB )?disk writes/.test(log)) return undefined;

  const parseEpoch = (cib = '') => Number(/\sepoch="(\d+)"/.exec(cib)?.[1] ?? 0);
  const liveCib = await query('cibadmin', '--query', '--xpath', '/cib', '--no-children');
  if (!liveCib.includes('<cib')) throw new Error('no answer from cibadmin');
  const live = parseEpoch(liveCib);
  if (parseEpoch(await files.read(cibPath, 4096)) >= live) return undefined;

  const effect = 'changes of the configuration are not saved';
  const message = `pacemaker has not written ${cibPath} since a write failed, so this node loses later changes when it stops`;
  const remedy = `find the error and fix it: journalctl -b -t pacemaker-based -p err; ${unsavedCibRemedy}`;
  return { code: 'cib-unsaved', severity: 'warning', effect, blocks: false, message, remedy };
}
