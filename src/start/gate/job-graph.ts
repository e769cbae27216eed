/** Finds the systemd jobs that wait for muster-gate.service ("the gate"), which holds the cluster back at boot. */
import { walkBreadthFirst } from '../../lib/graph.ts';
import { gateUnit, isMusterUnit } from '../../system/muster-units.ts';
import type { ListedJob, Systemd } from '../../system/systemd/systemd.ts';

/** Maps each unit to the jobs that wait for its job. */
export type WaitingJobGraph = ReadonlyMap<string, readonly ListedJob[]>;

/**
 * systemd's standard boot targets (systemd.special(7)). muster never cancels their jobs or follows the ordering past
 * them, because the boot must continue through them.
 */
export const bootTargetPattern =
  /^(multi-user|graphical|default|basic|sysinit|timers|sockets|paths|getty(-pre)?|network(-pre|-online)?|(local|remote)-fs(-pre)?|(remote-)?cryptsetup|swap|nss-(user-)?lookup|time-(set|sync)|rpcbind|machines|boot-complete|cloud-(init|config))\.target$/;
/**
 * The units needed for a login, whose jobs muster never cancels. One line of fstab can order them after the cluster,
 * but an administrator must still get in.
 */
export const loginUnitPattern =
  /^(systemd-(user-sessions|logind)|sshd?|dropbear|dbus(-broker)?|display-manager|(console-|container-|serial-)?getty(@.*)?|muster)\.(service|socket)$/;

export const isNeverParked = (unit: string): boolean => bootTargetPattern.test(unit) || loginUnitPattern.test(unit);

/** A container belongs to the site, although systemd provides its unit. */
export const isPartOfSystemd = (unit: string): boolean => /^systemd-(?!nspawn@)/.test(unit);

/** False for targets, logins, and the units of systemd and muster. */
export function isSiteUnit(unit: string): boolean {
  return !isNeverParked(unit) && !isMusterUnit(unit) && !isPartOfSystemd(unit) && !unit.endsWith('.target');
}

/**
 * Returns all systemd jobs that wait for muster-gate.service, directly or through other jobs. The graph is empty if
 * that unit has no start job, or is ending.
 */
export function readJobsBehindGate(systemd: Systemd): Promise<WaitingJobGraph> {
  return readJobsBehind(gateUnit, systemd);
}

export async function readJobsBehind(root: string, systemd: Systemd): Promise<WaitingJobGraph> {
  const graph = new Map<string, readonly ListedJob[]>();
  const [state] = await systemd.list([root]);
  if (state?.job?.type !== 'start' || state.activeState === 'deactivating') return graph;

  const jobIds = new Map([[root, state.job.id]]);
  const addWaitingJobs = async (unit: string): Promise<string[]> => {
    const jobs = await systemd.jobsAfter(jobIds.get(unit) ?? 0);
    graph.set(unit, jobs);
    for (const job of jobs) jobIds.set(job.unit, job.id);
    return jobs.map(job => job.unit);
  };

  await walkBreadthFirst([root], level => Promise.all(level.map(addWaitingJobs)));
  return graph;
}

/** True if the job of `unit` waits for that of one of the units in `roots`, directly or through other jobs. */
export function jobWaitsForAnyUnit(graph: WaitingJobGraph, unit: string, roots: readonly string[]): boolean {
  return listWaitingJobsInOrder(graph, roots, () => false).some(job => job.unit === unit);
}

/** True if one of these jobs waits for a job that the gate does not block. */
export async function waitsForJobOutsideGate(
  jobs: readonly { readonly id: number }[],
  graph: WaitingJobGraph,
  systemd: Systemd,
): Promise<boolean> {
  const ahead = await Promise.all(jobs.map(({ id }) => systemd.jobsBefore(id)));
  const unitsAhead = ahead.flat().map(job => job.slice(0, job.lastIndexOf('/')));
  return unitsAhead.some(unit => !graph.has(unit));
}

/**
 * Returns the systemd jobs that wait, directly or not, for the units in `roots`, sorted in start order. systemd allows
 * no cycle among jobs, so that order exists. The search does not enter a unit for which `endsAt` is true.
 */
export function listWaitingJobsInOrder(
  graph: WaitingJobGraph,
  roots: readonly string[],
  endsAt = isNeverParked,
): ListedJob[] {
  const seen = new Set<string>();
  const lastFirst: ListedJob[] = [];

  const visit = (unit: string): void => {
    for (const job of graph.get(unit) ?? []) {
      if (seen.has(job.unit) || endsAt(job.unit)) continue;
      seen.add(job.unit);
      visit(job.unit);
      lastFirst.push(job);
    }
  };

  roots.forEach(visit);
  return lastFirst.reverse();
}
