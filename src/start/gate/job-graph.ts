/**
 * Finds the systemd jobs that wait for muster-gate.service ("the gate"), which holds the cluster back at boot. It also
 * works out how each unit depends on the cluster.
 */
import {
  clusterDaemonUnits,
  corosync,
  pacemaker,
  pacemakerRemote,
  listServicesAfterDaemons,
  qdevice,
  resourceAgentsDepsTarget,
  sbdUnits,
} from '../../cluster/unit-names.ts';
import type { Service } from '../../config/config.ts';
import { walkBreadthFirst } from '../../lib/graph.ts';
import { gateUnit, isMusterUnit } from '../../system/muster-units.ts';
import { listUnitsThatStart, type ListedJob, type Systemd, type UnitFacts } from '../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits, listPulledInUnits } from '../../system/systemd/unit-graph.ts';
import type { ParkedUnit, ParkedUnitRole } from './parking/parked-list.ts';

export type ConfiguredServiceUnits = readonly Pick<Service, 'unit' | 'evenIfHeld'>[];

/** Maps each unit to the jobs that wait for its job. */
export type WaitingJobGraph = ReadonlyMap<string, readonly ListedJob[]>;

export interface UnitQueuedBehindGate extends ParkedUnit {
  readonly jobId: number;
  /**
   * True if a cluster daemon pulls the unit in, as corosync does with sbd. If muster cancels the unit's job, starting
   * the daemon brings it back. It is false if muster may have to request the unit earlier.
   */
  readonly comesWithDaemon: boolean;
  /** True if muster has to know of the parked unit to keep an order, even if it comes with a daemon. */
  readonly staysListed: boolean;
  /** True if the unit's job waits directly for muster-gate.service, and not only through another waiting job. */
  readonly isAtGate: boolean;
  /**
   * The running units that systemd stops if muster removes this unit's start job, because they have BindsTo= on it
   * without After=.
   */
  readonly boundBy: readonly string[];
}

/**
 * systemd's standard boot targets (systemd.special(7)). muster never cancels their jobs or follows the ordering past
 * them, because the boot must continue through them.
 */
const bootTargetPattern =
  /^(multi-user|graphical|default|basic|sysinit|timers|sockets|paths|getty(-pre)?|network(-pre|-online)?|(local|remote)-fs(-pre)?|(remote-)?cryptsetup|swap|nss-(user-)?lookup|time-(set|sync)|rpcbind|machines|boot-complete|cloud-(init|config))\.target$/;
/**
 * The units needed for a login, whose jobs muster never cancels. One line of fstab can order them after the cluster,
 * but an administrator must still get in.
 */
const loginUnitPattern =
  /^(systemd-(user-sessions|logind)|sshd?|dropbear|dbus(-broker)?|display-manager|(console-|container-|serial-)?getty(@.*)?|muster)\.(service|socket)$/;

export const isNeverParked = (unit: string): boolean => bootTargetPattern.test(unit) || loginUnitPattern.test(unit);

/** False for targets, logins, and the units of systemd and muster. */
export function isSiteUnit(unit: string): boolean {
  return !isNeverParked(unit) && !isMusterUnit(unit) && !/^systemd-|\.target$/.test(unit);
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

/** Returns the inactive units whose start jobs wait for muster-gate.service, in start order. */
export async function readUnitsBehindGate(
  graph: WaitingJobGraph,
  services: ConfiguredServiceUnits,
  systemd: Systemd,
  isIgnored: (unit: string) => boolean = () => false,
): Promise<UnitQueuedBehindGate[]> {
  const parkable = findParkableUnits(graph);
  const jobs = listWaitingJobsInOrder(graph, [gateUnit], () => false).filter(
    ({ unit, type }) => type === 'start' && parkable.has(unit) && !isIgnored(unit),
  );
  const own = new Set(services.filter(isStartedByMusterAtBoot).map(({ unit }) => unit));
  // The search for units that depend on the daemons delays the boot. It is needless if only services of muster.yaml wait.
  const daemons = jobs.every(({ unit }) => own.has(unit)) ? [] : clusterDaemonUnits;
  const readUnit = createCachedUnitReader(systemd);
  const later = listServicesAfterDaemons(services).filter(isStartedByMusterAtBoot);
  const laterUnits = later.map(({ unit }) => unit);
  const [queued, needingCluster, wantingCluster, wantingLaterService] = await Promise.all([
    Promise.all(jobs.map(async job => ({ job, facts: await readUnit(job.unit) }))),
    findReachableUnits(daemons, readUnit, ({ requiredBy, boundBy }) => [...requiredBy, ...boundBy]),
    findReachableUnits(daemons, readUnit, listUnitsThatStart),
    findReachableUnits(laterUnits, readUnit, listUnitsThatStart),
  ]);

  const inQueue = new Set(jobs.map(({ unit }) => unit));
  const listQueuedDependencies = (facts: UnitFacts) => listPulledInUnits(facts).filter(unit => inQueue.has(unit));
  const ownDaemons = clusterDaemonUnits.filter(unit => own.has(unit));
  const pulledInByDaemons = await findReachableUnits(ownDaemons, readUnit, listQueuedDependencies);

  // Some services of muster.yaml start only after pacemaker. Set `isLate` on each unit that pulls in such a service or
  // waits for one that does. muster then delays that unit too.
  const startsWithDaemons = (unit: string): boolean => clusterDaemonUnits.includes(unit) || pulledInByDaemons.has(unit);
  const lateRoots = [...wantingLaterService].filter(unit => inQueue.has(unit) && !startsWithDaemons(unit));
  const lateJobs = listWaitingJobsInOrder(graph, lateRoots, unit => isNeverParked(unit) || startsWithDaemons(unit));
  const late = new Set([...lateRoots, ...lateJobs.map(({ unit }) => unit)]);

  const classifyRole = ({ name, requisite }: UnitFacts): ParkedUnitRole => {
    if (own.has(name)) return 'own';
    if ([name, ...requisite].some(unit => needingCluster.has(unit))) return 'needs';
    return wantingCluster.has(name) || wantingLaterService.has(name) ? 'wants' : 'follows';
  };

  // A run does not lift the RefuseManualStart= of a daemon, so it could not request a cancelled job again.
  const canBeRequestedAgain = (facts: UnitFacts): boolean => {
    if (!facts.refuseManualStart || !clusterDaemonUnits.includes(facts.name)) return true;
    return listUnitsThatStart(facts).some(starter => inQueue.has(starter));
  };

  // The daemon would bring such a unit too late for the units that muster requests before that daemon.
  const mayBeNeededEarlier = ({ name, refuseManualStart }: UnitFacts): boolean => {
    if (own.size === ownDaemons.length || laterUnits.includes(name) || refuseManualStart) return false;
    return precedesOtherJobs(graph, name, pulledInByDaemons);
  };

  const earlyRoots = queued.flatMap(({ facts }) =>
    listQueuedDependencies(facts).filter(dependency => mayPullInEarly(facts, dependency, graph)),
  );
  const pulledInEarly = await findReachableUnits(earlyRoots, readUnit, facts =>
    listQueuedDependencies(facts).filter(unit => !isPartOfStack(unit)),
  );

  return queued
    .filter(({ facts }) => ['inactive', 'failed'].includes(facts.activeState) && canBeRequestedAgain(facts))
    .map(({ job: { id, unit }, facts }) => ({
      unit,
      jobId: id,
      role: classifyRole(facts),
      isLate: !own.has(unit) && late.has(unit),
      wasEnabled: facts.unitFileState === 'enabled',
      comesWithDaemon: pulledInByDaemons.has(unit) && !ownDaemons.includes(unit) && !mayBeNeededEarlier(facts),
      staysListed: pulledInEarly.has(unit) || [...pulledInEarly].some(early => delaysUnit(facts, early, graph)),
      isAtGate: graph.get(gateUnit)?.some(job => job.id === id) === true,
      boundBy: facts.boundBy.filter(other => !inQueue.has(other) && !isMusterUnit(other)),
    }));
}

/** A unit that a daemon pulls in never starts without that daemon, whatever its own dependencies say. */
export function toListEntry(unit: UnitQueuedBehindGate): ParkedUnit {
  return unit.comesWithDaemon && unit.role !== 'own' ? { ...unit, role: 'needs' } : unit;
}

function isHelperOfDaemons(unit: string): boolean {
  return isMusterUnit(unit) || [...sbdUnits, qdevice, resourceAgentsDepsTarget].includes(unit);
}

const isPartOfStack = (unit: string): boolean => clusterDaemonUnits.includes(unit) || isHelperOfDaemons(unit);

/** True for a unit of the site between pacemaker and the `later` one, or else right before that one. */
function delaysUnit({ name, before }: UnitFacts, later: string, graph: WaitingJobGraph): boolean {
  if (isPartOfStack(name)) return false;
  if (!jobWaitsForAnyUnit(graph, later, [pacemaker])) return before.includes(later);
  return jobWaitsForAnyUnit(graph, name, [pacemaker]) && jobWaitsForAnyUnit(graph, later, [name]);
}

/** True if a request for `unit` may come before that for pacemaker, and would then start its `dependency` too soon. */
function mayPullInEarly({ name, after }: UnitFacts, dependency: string, graph: WaitingJobGraph): boolean {
  if (isPartOfStack(dependency) || after.includes(dependency)) return false;
  if (name === corosync) return jobWaitsForAnyUnit(graph, dependency, [pacemaker]);
  return !isPartOfStack(name) && !jobWaitsForAnyUnit(graph, name, [pacemaker, pacemakerRemote]);
}

function findParkableUnits(graph: WaitingJobGraph): Set<string> {
  return new Set(listWaitingJobsInOrder(graph, [gateUnit]).map(({ unit }) => unit));
}

/** True for a unit of the site before pacemaker that delays corosync, or a job which no daemon pulls in. */
function precedesOtherJobs(graph: WaitingJobGraph, unit: string, pulledInByDaemons: ReadonlySet<string>): boolean {
  if (isHelperOfDaemons(unit)) return false;
  if (jobWaitsForAnyUnit(graph, unit, [pacemaker, pacemakerRemote])) return false;
  // `pcs cluster start` requests corosync alone at first.
  if (jobWaitsForAnyUnit(graph, corosync, [unit])) return true;
  const endsAt = (other: string): boolean => isNeverParked(other) || clusterDaemonUnits.includes(other);
  return listWaitingJobsInOrder(graph, [unit], endsAt).some(job => !pulledInByDaemons.has(job.unit));
}

/** Returns the units of the site that wait for the gate only through a boot target or a login service. */
export async function readUnitsAfterBootTargets(graph: WaitingJobGraph, systemd: Systemd): Promise<ParkedUnit[]> {
  const parkable = findParkableUnits(graph);
  const allJobs = listWaitingJobsInOrder(graph, [gateUnit], () => false);
  const jobs = allJobs.filter(({ unit }) => !parkable.has(unit) && isSiteUnit(unit));
  const found = await Promise.all(jobs.filter(({ type }) => type === 'start').map(({ unit }) => systemd.unit(unit)));
  return found.map(toBeyondEntry);
}

export function toBeyondEntry({ name, unitFileState }: UnitFacts): ParkedUnit {
  return { unit: name, role: 'beyond', isLate: false, wasEnabled: unitFileState === 'enabled', wasQueued: true };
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
 * True if muster itself asks systemd to start this service at boot. It is false for pcsd, which starts without muster,
 * and for corosync-qdevice, which corosync pulls in.
 */
export function isStartedByMusterAtBoot({ unit, evenIfHeld }: ConfiguredServiceUnits[number]): boolean {
  return !evenIfHeld && unit !== qdevice;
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
