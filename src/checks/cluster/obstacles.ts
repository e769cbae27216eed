/** Finds what keeps a cluster from doing its work although all daemons of this node run. */
import { cibPath } from '../../cluster/cib.ts';
import { askCrmMon, askNodeName, type CrmView } from '../../cluster/crm-mon.ts';
import type { Running } from '../../cluster/evidence.ts';
import { fromOwnUsers } from '../../cluster/log-users.ts';
import { corosync, pacemaker, pacemakerRemote } from '../../cluster/units.ts';
import { logError } from '../../lib/debug-log.ts';
import { fullDisk, saveCib } from '../node/space.ts';
import { timedOut, within } from '../../lib/async.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { messageOf } from '../../lib/text.ts';
import type { Obstacle } from '../../messages/findings.ts';
import type { Ports } from '../../ports.ts';
import { isRemoteConnected } from '../../services/pacemaker-remote.ts';
import { unconnectedRemote } from './lone-node.ts';
import { missingPeers } from './missing-peers.ts';
import { examineResources, type Examined } from './resources/examine.ts';

const timeout: Milliseconds = 2000;

export const nothing: Examined = { obstacles: [], choices: [], failCounts: [] };

export function unchecked(subject: string, error: unknown): Examined {
  logError(error);
  return { ...nothing, failures: [{ subject, results: [], failure: messageOf(error) }] };
}

export async function examineDisk({ units }: Running, ports: Ports, signal: AbortSignal): Promise<Examined> {
  const query = async () => {
    const full = await fullDisk(units, ports.files);
    return full.length > 0 || !units.includes(pacemaker) ? full : [await detectUnsavedCib(ports, signal)];
  };
  const found = await within(query(), 2 * timeout, ports.clock, signal);
  if (found === timedOut) throw new Error(`no answer within ${formatDuration(2 * timeout)}`);
  return { ...nothing, obstacles: found.filter(obstacle => obstacle !== undefined) };
}

export async function examineRemoteNode(running: Running, ports: Ports, signal: AbortSignal): Promise<Examined> {
  if (running.units.includes(corosync) || !running.units.includes(pacemakerRemote)) return nothing;
  const unconnected = await unconnectedRemote(ports);
  if (unconnected) return { ...nothing, obstacles: [unconnected] };
  if (!(await isRemoteConnected(ports.files))) return nothing;

  const [view, node] = await Promise.all([askCrmMon(ports, signal, 3000), askNodeName(ports, signal, 3000)]);
  if ('reason' in view) return unchecked('the resources', view.reason);
  return examineResources({ ...running, view, node }, ports, signal);
}

/**
 * Looks for missing peers, and then for stopped resources. It skips the resources without quorum or during a fencing,
 * because they are then stopped only as a consequence.
 */
export async function examineCluster(running: Running, ports: Ports, signal: AbortSignal): Promise<Examined> {
  if (!running.units.includes(corosync)) return nothing;
  let { view } = running;
  const askView = async (): Promise<CrmView | undefined> => {
    const answer = running.units.includes(pacemaker) ? await askCrmMon(ports, signal, 3000) : undefined;
    view = answer && 'reason' in answer ? undefined : answer;
    return view;
  };

  const peerResult = await missingPeers({ view, askView }, ports, signal).then(
    (obstacles): Examined => ({ ...nothing, obstacles }),
    (error: unknown) => unchecked('the peers', error),
  );
  if (peerResult.obstacles.some(({ blocks }) => blocks)) return peerResult;
  if (view === undefined) {
    if (peerResult.failures || !running.units.includes(pacemaker)) return peerResult;
    return { ...unchecked('the resources', 'no answer from crm_mon'), obstacles: peerResult.obstacles };
  }
  // A `ready:` of the file replaces the check that learns the name of this node.
  const node = running.node ?? (await askNodeName(ports, signal, timeout).catch(logError));
  const resourceResult = await examineResources({ ...running, view, node }, ports, signal).catch((error: unknown) =>
    unchecked('the resources', error),
  );
  const failures = [peerResult, resourceResult].flatMap(part => part.failures ?? []);
  return { ...resourceResult, obstacles: [...peerResult.obstacles, ...resourceResult.obstacles], failures };
}

/**
 * Warns if pacemaker no longer saves its configuration (CIB): it logged `Disabling disk writes`, and cib.xml has an
 * older version than the running cluster. muster requires both signs, because the log line remains after a repair, and
 * `cibadmin --bump` raises the version without saving.
 */
async function detectUnsavedCib({ commands, files }: Ports, signal: AbortSignal): Promise<Obstacle | undefined> {
  const query = async (program: string, ...args: string[]): Promise<string> => {
    const result = await commands.run([program, ...args], { timeout, signal });
    if (result.timedOut) throw new Error(`no answer from ${program}`);
    return result.stdout;
  };
  const errors = ['-b', '-t', 'pacemaker-based', '-p', 'err', ...(await fromOwnUsers(pacemaker, files))];
  const log = await query('journalctl', '--output=cat', '--lines=1000', ...errors);
  if (!/Disabling (?:CIB )?disk writes/.test(log)) return undefined;

  const parseEpoch = (cib = '') => Number(/\sepoch="(\d+)"/.exec(cib)?.[1] ?? 0);
  const live = parseEpoch(await query('cibadmin', '--query', '--xpath', '/cib', '--no-children'));
  if (parseEpoch(await files.read(cibPath, 4096)) >= live) return undefined;

  const effect = 'changes of the configuration are not saved';
  const message = `pacemaker has not written ${cibPath} since a write failed, so this node loses later changes when it stops`;
  const remedy = `find the error and fix it: journalctl -b -t pacemaker-based -p err; ${saveCib}`;
  return { code: 'cib-unsaved', severity: 'warning', effect, blocks: false, message, remedy };
}
