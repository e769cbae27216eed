/** Decides whether somebody has stopped the cluster on this node. Without proof of that, it counts as failed. */
import { clusterDaemonUnits, findLastClusterDaemon } from '../../../cluster/unit-names.ts';
import { logErrorAndUse } from '../../../lib/debug-log.ts';
import { hasRunSucceeded } from '../../../report/phrases/outcome.ts';
import { hasClusterRunningMarker, rejoinGuardUnit } from '../../../start/rejoin/crash-records.ts';
import type { Ports } from '../../../system/ports.ts';
import { isUp, type UnitDetails } from '../../../system/systemd/systemd.ts';
import { getReportOfThisBoot, type StatusView } from '../view.ts';

type Facts = Pick<
  StatusView,
  'daemons' | 'report' | 'bootId' | 'isBeforeSoftReboot' | 'running' | 'writtenAtMs' | 'bootUnit' | 'isDisabled'
>;

export async function isClusterStoppedOnPurpose(
  facts: Facts,
  ports: Pick<Ports, 'systemd' | 'files'>,
): Promise<boolean> {
  const stack = facts.daemons.filter(({ unit }) => clusterDaemonUnits.includes(unit));
  const last = findLastClusterDaemon(stack.map(({ unit }) => unit));
  const isDown = stack.some(({ unit, active }) => unit === last && ['inactive', 'deactivating'].includes(active));
  if (!isDown || facts.running || facts.bootUnit?.isStarting) return false;

  const units = await Promise.all(stack.map(({ unit }) => ports.systemd.details(unit)));
  if (units.some(hasEndedBadly)) return false;

  const startedAt = units.find(({ name }) => name === last)?.activeEnterAt ?? 0;
  if (!hasWorked(facts, startedAt)) return isKeptDown(facts);
  return !(await hasLostDependency(units, ports)) && !(await hasGuardSeenCrash(ports));
}

export async function hasClusterStartedSinceRun(
  { daemons, writtenAtMs = Infinity }: Facts,
  { systemd }: Pick<Ports, 'systemd'>,
): Promise<boolean> {
  const last = findLastClusterDaemon(daemons.map(({ unit }) => unit));
  return last !== undefined && (await systemd.unit(last)).activeEnterAt > writtenAtMs;
}

/** systemd counts pacemaker's exit status 100, as after a fencing, as a success. */
function hasEndedBadly({ activeState, service }: UnitDetails): boolean {
  return (
    activeState === 'failed' ||
    (service !== undefined && service.result !== 'success') ||
    service?.mainExitStatus === 100
  );
}

/** True if the last start of the cluster went well, which rules out a rollback by muster. */
function hasWorked(facts: Facts, startedAt: number): boolean {
  const report = getReportOfThisBoot(facts);
  if (!report) return startedAt > 0;
  return hasRunSucceeded(report) || startedAt > (facts.writtenAtMs ?? Infinity);
}

/** True if a person has ended or prevented the start. The rejoin guard holds a node because it has crashed. */
function isKeptDown(facts: Facts): boolean {
  const report = getReportOfThisBoot(facts);
  if (!report) return facts.isDisabled === true;
  if (report.outcome === 'held')
    return report.events.findLast(event => event.type === 'run-ended')?.heldBy !== rejoinGuardUnit;
  // muster.service tries again after a late run, until somebody stops it.
  if (report.outcome === 'late') return report.trigger === 'boot' && facts.bootUnit?.active === 'inactive';
  return report.outcome === 'interrupted';
}

/** systemd stops a daemon in order if a unit that it is bound to goes away, such as a mount whose disk has failed. */
async function hasLostDependency(units: readonly UnitDetails[], { systemd }: Pick<Ports, 'systemd'>): Promise<boolean> {
  const bound = units.flatMap(({ bindsTo }) => bindsTo);
  const needed = [...bound, ...units.flatMap(({ requires }) => requires)].filter(
    unit => !clusterDaemonUnits.includes(unit),
  );
  const down = (await systemd.list(needed)).filter(state => !isUp(state));
  return down.some(
    ({ name, activeState }) => activeState === 'failed' || bound.includes(name) || /\.(mount|device)$/.test(name),
  );
}

/** The guard remembers a bad end even after `systemctl reset-failed`, or after systemd has unloaded the unit. */
async function hasGuardSeenCrash({ systemd, files }: Pick<Ports, 'systemd' | 'files'>): Promise<boolean> {
  const { activeState, unitFileState } = await systemd.unit(rejoinGuardUnit);
  if (activeState !== 'inactive' || unitFileState !== 'enabled') return false;
  return hasClusterRunningMarker(files).catch(logErrorAndUse(false));
}
