/** Works out how each unit behind the gate depends on the cluster. */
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
import { gateUnit, isMusterUnit } from '../../system/muster-units.ts';
import { listUnitsThatStart, type Systemd, type UnitFacts } from '../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits, listPulledInUnits } from '../../system/systemd/unit-graph.ts';
import {
  isNeverParked,
  isSiteUnit,
  jobWaitsForAnyUnit,
  listWaitingJobsInOrder,
  type WaitingJobGraph,
} from './job-graph.ts';
import { listUnitsWaitingWith } from './parking/own-wait.ts';
import type { ParkedUnit, ParkedUnitRole } from './parking/parked-list.ts';

export type ConfiguredServiceUnits = readonly (Pick<Service, 'unit' | 'evenIfHeld'> &
  Partial<Pick<Service, 'requires'>>)[];

export interface UnitQueuedBehindGate extends ParkedUnit {
  readonly jobId: number;
  /**
   * True if a cluster daemon pulls the unit in, as corosync does with sbd. If muster cancels the unit's job, starting
   * the daemon brings it back. It is false if muster may have to request the unit earlier.
   */
  readonly comesWithDaemon: boolean;
  /** True if muster has to know of the parked unit to keep an order, even if it comes with a daemon. */
  readonly staysListed: boolean;
  /** True if the unit waits with a service that has `requires` of its own, even if it comes with a daemon. */
  readonly followsOwnWait: boolean;
  /** True if the unit's job waits directly for muster-gate.service, and not only through another waiting job. */
  readonly isAtGate: boolean;
  /**
   * The running units that systemd stops if muster removes this unit's start job, because they have BindsTo= on it
   * without After=.
   */
  readonly boundBy: readonly string[];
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
  const withOwnWait = later.filter(({ requires = [] }) => requires.length > 0).map(({ unit }) => unit);
  const afterOwnWait = listUnitsWaitingWith(withOwnWait, {
    graph,
    queued: queued.map(({ facts }) => facts),
    services: [...own],
    pulledInByDaemons,
  }).filter(unit => !isPartOfStack(unit));
  const late = new Set([...lateRoots, ...lateJobs.map(({ unit }) => unit), ...afterOwnWait]);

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

  const earlierWithoutJob = [...own].filter(
    unit => !inQueue.has(unit) && !isPartOfStack(unit) && !laterUnits.includes(unit),
  );
  // The daemon would bring such a unit too late for the units that muster requests before that daemon.
  const mayBeNeededEarlier = ({ name, before, refuseManualStart }: UnitFacts): boolean => {
    if (own.size === ownDaemons.length || laterUnits.includes(name) || refuseManualStart) return false;
    if (!isPartOfStack(name) && before.some(unit => earlierWithoutJob.includes(unit))) return true;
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
      isLate: late.has(unit) && (!own.has(unit) || pulledInByDaemons.has(unit)),
      wasEnabled: facts.unitFileState === 'enabled',
      comesWithDaemon: pulledInByDaemons.has(unit) && !ownDaemons.includes(unit) && !mayBeNeededEarlier(facts),
      staysListed: pulledInEarly.has(unit) || delaysAnyUnit(facts, pulledInEarly, graph),
      followsOwnWait: afterOwnWait.includes(unit),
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

/** True for a unit of the site between pacemaker and one of the `later` units, or else right before that one. */
function delaysAnyUnit({ name, before }: UnitFacts, later: ReadonlySet<string>, graph: WaitingJobGraph): boolean {
  if (later.size === 0 || isPartOfStack(name)) return false;
  const isAfterPacemaker = (unit: string): boolean => jobWaitsForAnyUnit(graph, unit, [pacemaker]);
  if (!isAfterPacemaker(name)) return before.some(unit => later.has(unit) && !isAfterPacemaker(unit));
  return listWaitingJobsInOrder(graph, [name], () => false).some(({ unit }) => later.has(unit));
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

/**
 * True if muster itself asks systemd to start this service at boot. It is false for pcsd, which starts without muster,
 * and for corosync-qdevice, which corosync pulls in.
 */
export function isStartedByMusterAtBoot({ unit, evenIfHeld }: ConfiguredServiceUnits[number]): boolean {
  return !evenIfHeld && unit !== qdevice;
}
