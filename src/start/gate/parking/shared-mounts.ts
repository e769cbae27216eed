/**
 * The volume of a GFS2 or OCFS2 file system may appear only with the cluster. Its mount then waits for the cluster
 * without any order, and systemd gives it up after 90 s.
 */
import { readFstab } from '../../../cluster/storage/fstab.ts';
import { logError } from '../../../lib/debug-log.ts';
import type { Ports } from '../../../system/ports.ts';
import { isUp, type Systemd } from '../../../system/systemd/systemd.ts';
import { isSiteUnit, listWaitingJobsInOrder, readJobsBehind } from '../job-graph.ts';
import { toBeyondEntry } from '../queued-units.ts';
import type { ParkedUnit } from './parked-list.ts';

/** Returns such mounts and the units whose jobs wait for them. Those that fail get another start with the cluster. */
export async function readUnitsOfSharedMounts({
  files,
  systemd,
}: Pick<Ports, 'files' | 'systemd'>): Promise<ParkedUnit[]> {
  const lines = (await readFstab(files).catch(logError)) ?? [];
  const mounts = lines.filter(({ type }) => type === 'gfs2' || type === 'ocfs2').flatMap(({ unit }) => unit ?? []);
  const queued: string[] = [];
  for (const mount of mounts) {
    if (!(await lacksVolume(mount, systemd))) continue;
    const graph = await readJobsBehind(mount, systemd);
    if (graph.size > 0) queued.push(mount, ...listWaitingJobsInOrder(graph, [mount]).map(({ unit }) => unit));
  }
  const units = [...new Set(queued)].filter(isSiteUnit);
  return (await Promise.all(units.map(unit => systemd.unit(unit)))).map(toBeyondEntry);
}

/** A mount that has its volume fails without muster too. If it then came up unordered, it could block the stop of dlm. */
async function lacksVolume(mount: string, systemd: Systemd): Promise<boolean> {
  const { requires, bindsTo } = await systemd.unit(mount);
  const requirements = await systemd.list([...requires, ...bindsTo]);
  return !requirements.every(isUp);
}
