/** Finds lines of /etc/fstab that need the cluster, because a long wait lets the units after them run without them. */
import { fstabPath, isAutomount, isNoauto, readFstab } from '../../cluster/storage/fstab.ts';
import { clusterDaemonUnits } from '../../cluster/unit-names.ts';
import { formatDuration } from '../../lib/duration.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { formatShortList } from '../../lib/text/phrasing.ts';
import { isSiteUnit } from '../../start/gate/job-graph.ts';
import type { NodeFacts } from '../checks/node-facts.ts';
import { findUnitsOrderedAfter } from '../checks/unit-order.ts';

const remoteFs = 'remote-fs.target';

export async function checkMountsThatNeedCluster(node: NodeFacts): Promise<Finding[]> {
  const lines = (await readFstab(node.files)).filter(line => !isNoauto(line) && !isAutomount(line));
  const daemons = node.services.filter(unit => clusterDaemonUnits.includes(unit));
  const ways = await findUnitsOrderedAfter(
    daemons,
    lines.flatMap(({ unit }) => unit ?? []),
    node,
  );

  return flatMapAsync(lines, async ({ path, unit = '' }): Promise<Finding[]> => {
    const daemon = ways.get(unit)?.[0];
    if (daemon === undefined) return [];
    const message = `${fstabPath} mounts ${path} only after ${daemon}. ${await effectOfLongWait(unit, node)}`;
    const remedy = `let the cluster mount it, or give each unit that uses it RequiresMountsFor=${path}`;
    return [{ code: 'mount-needs-cluster', severity: 'warning', message, remedy }];
  });
}

async function effectOfLongWait(mount: string, node: NodeFacts): Promise<string> {
  const afterMount = await node.order(mount, 'before');
  // With `nofail`, the boot does not wait for the mount.
  if (!afterMount.includes(remoteFs))
    return 'While muster waits, only the units that are ordered after this mount wait for it';

  const exposed = (await node.order(remoteFs, 'before')).filter(unit => isSiteUnit(unit) && !afterMount.includes(unit));
  const limit = formatDuration(Math.min(node.config.bootWait, node.config.deadline));
  const names = exposed.length > 0 ? `: ${formatShortList(exposed.toSorted())}` : '';
  return `While muster waits, so do logins, for up to ${limit}. Then the units after ${remoteFs} start without this mount${names}`;
}
