/** Keeps the boot's queued jobs in the order of muster.yaml, and parks as few as systemd's own ordering allows. */
import { readCib } from '../../cluster/pacemaker/cib.ts';
import { findUnitsOfResources } from '../../cluster/pacemaker/resource-units.ts';
import {
  clusterDaemonUnits,
  corosync,
  listServicesAfterDaemons,
  pacemaker,
  qdevice,
} from '../../cluster/unit-names.ts';
import type { Config } from '../../config/config.ts';
import { logError } from '../../lib/debug-log.ts';
import { gateUnit, isMusterUnit } from '../../system/muster-units.ts';
import type { Ports } from '../../system/ports.ts';
import { isUp, type Systemd, type UnitCondition, type UnitFacts } from '../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits, listPulledInUnits } from '../../system/systemd/unit-graph.ts';
import { isBootRun, listConfiguredDaemons, listServiceUnits, type RunContext } from '../context/run-context.ts';
import { isNeverParked, jobWaitsForAnyUnit, type WaitingJobGraph } from '../gate/job-graph.ts';
import { isStartedByMusterAtBoot } from '../gate/queued-units.ts';
import { getServiceId, listServicesWithOwnWait } from '../gate/unit-ids.ts';

export function comesBeforeDaemons(unit: string, config: Config): boolean {
  const units = listServiceUnits(config);
  return units.indexOf(unit) < units.findIndex(other => clusterDaemonUnits.includes(other));
}

/** True for a service such as dlm. corosync runs without pacemaker for as long as muster waits for it. */
export function comesBetweenDaemons(unit: string, config: Config): boolean {
  const units = listServiceUnits(config);
  const isBeforeLast = units.indexOf(unit) < units.findLastIndex(other => clusterDaemonUnits.includes(other));
  return isBeforeLast && !clusterDaemonUnits.includes(unit) && !comesBeforeDaemons(unit, config);
}

/**
 * Lets a service before the daemons pass the shut gate, once nothing else holds it. Returns false if muster has to park
 * the other jobs instead.
 */
export async function letServicePassGate(unit: string, graph: WaitingJobGraph, systemd: Systemd): Promise<boolean> {
  const atGate = graph.get(gateUnit) ?? [];
  const gated = atGate.map(queued => queued.unit);
  const job = atGate.find(queued => queued.unit === unit);
  if (!job || jobWaitsForAnyUnit(graph, unit, gated)) return false;
  if ((await systemd.jobsBefore(job.id)).length !== 1) return true;
  return (await systemd.releaseJob(job)) === undefined;
}

/** True if the daemons are all that muster starts, and nothing can put their jobs out of order. */
export function startsOnlyClusterDaemons(context: RunContext): boolean {
  const { config } = context;
  if (mustStartCorosyncFirst(context)) return false;
  const units = [...listStackUnits(config), ...config.services.filter(isStartedByMusterAtBoot).map(({ unit }) => unit)];
  return units.length > 0 && units.every(unit => clusterDaemonUnits.includes(unit));
}

/** False if the file lists a service between corosync and pacemaker that systemd does not order there. */
export function doesSystemdKeepStackOrder(context: RunContext, graph: WaitingJobGraph): boolean {
  const { config, unitStates } = context;
  if (listConfiguredDaemons(config).length === 0) return false;
  const down = listStackUnits(config)
    .filter(unit => !isUp(unitStates.get(unit)))
    .map(unit => getServiceId(context, unit));
  if (down.every(unit => clusterDaemonUnits.includes(unit))) return true;
  return down.slice(1).every((unit, index) => jobWaitsForAnyUnit(graph, unit, down.slice(index, index + 1)));
}

/**
 * A boot lets pacemaker start although systemd has skipped corosync, because each restart of pacemaker tries corosync
 * again. After a trial of corosync, the next run waits until the check of corosync.conf passes instead.
 */
export function leavesSkippedCorosyncToPacemaker(context: RunContext): boolean {
  return isBootRun(context) && !context.progress.isCorosyncOnTrial && context.config.stack.onFailure !== 'stop';
}

/** True if the run has to keep pacemaker back, because systemd may skip corosync for a Condition…=. */
export function mustStartCorosyncFirst(context: RunContext): boolean {
  const { progress, unitStates } = context;
  // An ordinary boot would have to park its jobs for that, although the condition usually holds.
  if (isBootRun(context) && !progress.isCorosyncOnTrial) return false;
  if (!progress.unitFacts.has(pacemaker) || isUp(unitStates.get(corosync))) return false;
  // muster has ended the run earlier if the kernel command line has that word.
  const isNocluster = ({ type, parameter, negated }: UnitCondition) =>
    type === 'ConditionKernelCommandLine' && parameter === 'nocluster' && negated;
  return progress.unitFacts.get(corosync)?.conditions.some(condition => !isNocluster(condition)) === true;
}

/**
 * Returns the ids of the services after pacemaker that muster has to park. The first of them has something of its own to wait for,
 * or systemd does not order it after the service before it.
 */
export async function findLaterServicesToPark(
  context: RunContext,
  graph: WaitingJobGraph,
  jobsLetThrough: ReadonlySet<number>,
): Promise<string[]> {
  const { config, unitStates, progress } = context;
  const isDue = (unit: string): boolean => {
    const state = unitStates.get(unit);
    return !isUp(state) && !progress.requested.has(unit) && !jobsLetThrough.has(state?.job?.id ?? 0);
  };
  const later = listServicesAfterDaemons(config.services)
    .filter(service => isStartedByMusterAtBoot(service) && isDue(service.unit))
    .map(({ unit, requires }) => ({ id: getServiceId(context, unit), requires }));
  const first = later.findIndex(({ id, requires }, index) => {
    const before = later[index - 1]?.id ?? listConfiguredDaemons(config).at(-1) ?? '';
    return requires.length > 0 || !jobWaitsForAnyUnit(graph, id, [before]);
  });
  if (first === -1) return [];

  // If the unit files order a service before a job that stays queued, that order wins over the list.
  const earlier = [...listConfiguredDaemons(config), ...later.slice(0, first).map(({ id }) => id)];
  const listQueued = (facts: UnitFacts): string[] =>
    listPulledInUnits(facts).filter(unit => graph.has(unit) && !isMusterUnit(unit) && !isNeverParked(unit));
  const staying = [...(await findReachableUnits(earlier, createCachedUnitReader(context.ports.systemd), listQueued))];
  const isAwaited = (id: string): boolean => staying.some(unit => jobWaitsForAnyUnit(graph, unit, [id]));
  const withOwnWait = listServicesWithOwnWait(context);
  const toPark = later
    .slice(first)
    .map(({ id }) => id)
    .filter(id => withOwnWait.includes(id) || !isAwaited(id));
  const unordered = toPark.filter(id => !withOwnWait.includes(id) && !jobWaitsForAnyUnit(graph, id, [pacemaker]));
  const aheadOfResources = await findUnitsAheadOfResources(unordered, context.ports);
  return toPark.filter(id => !aheadOfResources.includes(id));
}

/** A resource waits for such a unit only while that has a job. */
async function findUnitsAheadOfResources(units: readonly string[], { files, systemd }: Ports): Promise<string[]> {
  if (units.length === 0) return [];
  const cib = await readCib(files).catch(logError);
  const readUnit = createCachedUnitReader(systemd);
  const ofResources = await findUnitsOfResources(cib?.resources ?? [], readUnit);
  const facts = await Promise.all([...ofResources.keys()].map(readUnit));
  return units.filter(unit => facts.some(({ id, after }) => id === unit || after.includes(unit)));
}

/** Returns the services from the first daemon to the last. pacemaker does not wait for an optional corosync-qdevice. */
function listStackUnits({ services }: Config): string[] {
  const units = services.filter(({ unit, required }) => required || unit !== qdevice).map(({ unit }) => unit);
  const isDaemon = (unit: string) => clusterDaemonUnits.includes(unit);
  return units.slice(units.findIndex(isDaemon), units.findLastIndex(isDaemon) + 1);
}
