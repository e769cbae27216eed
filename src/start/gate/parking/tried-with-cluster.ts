/** Tells whether a waiting unit has had its start with the cluster, so that its failure earns it no further one. */
import { clusterDaemonUnits } from '../../../cluster/unit-names.ts';
import { logError } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import type { Ports } from '../../../system/ports.ts';
import { isInThisBoot } from '../../../system/systemd/earlier-boots.ts';
import {
  hasQueuedStartJob,
  isUp,
  isUpOrStarting,
  type Systemd,
  type UnitFacts,
} from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../../system/systemd/unit-graph.ts';
import { bootTargetPattern } from '../job-graph.ts';
import { readParkedUnits, resolvePerBootPath, type ParkedUnit } from './parked-list.ts';
import { hasUnitFailed } from './unit-results.ts';

type RecordPorts = Pick<Ports, 'files' | 'systemd'>;

export async function wasTriedWithCluster(entry: ParkedUnit, facts: UnitFacts, ports: RecordPorts): Promise<boolean> {
  // A unit that has kept its job has waited for the earlier ones, unless a boot target lies between them.
  const mayHaveOvertaken = entry.role === 'beyond' || (entry.role !== 'own' && !entry.wasQueued);
  if (mayHaveOvertaken && (await hasOvertakenWaitingUnit(facts, ports))) return false;
  if (await wasTriedSinceClusterStart(facts, ports.systemd)) return true;
  if (!entry.wasQueued || entry.role === 'own' || clusterDaemonUnits.includes(entry.unit)) return false;
  return wasTriedSinceFirstStart(facts, ports);
}

/** True if systemd has tried to start the unit since the running cluster came up. */
export async function wasTriedSinceClusterStart(facts: UnitFacts, systemd: Systemd): Promise<boolean> {
  const awaited = selectAwaitedDaemon(facts, (await systemd.list(clusterDaemonUnits)).filter(isUpOrStarting));
  if (awaited === undefined || !isUp(awaited)) return false;
  return facts.conditionAt >= (await systemd.unit(awaited.name)).activeEnterAt;
}

/**
 * True if another waiting unit has started after this one, although their jobs would have kept the opposite order. Only a run
 * lets a unit wait under the running cluster, so the script lacks this rule.
 */
async function hasOvertakenWaitingUnit(facts: UnitFacts, ports: RecordPorts): Promise<boolean> {
  const listed = (await readParkedUnits(ports)).filter(({ unit }) => !clusterDaemonUnits.includes(unit));
  const roles = new Map(listed.map(({ unit, role }) => [unit, role]));
  const passesOrderOn = (unit: string): boolean =>
    unit === facts.name || bootTargetPattern.test(unit) || roles.get(unit) === 'beyond';
  const readUnit = createCachedUnitReader(ports.systemd);
  const earlier = await findReachableUnits([facts.name], readUnit, ({ name, after }) =>
    passesOrderOn(name) ? after.filter(unit => passesOrderOn(unit) || roles.has(unit)) : [],
  );
  const parked = await Promise.all([...earlier].filter(unit => !passesOrderOn(unit)).map(readUnit));
  return parked.some(unit => hasFirstStartAfter(facts.conditionAt, unit));
}

function hasFirstStartAfter(time: Milliseconds, unit: UnitFacts): boolean {
  const hasEndedBefore = unit.inactiveEnterAt > 0 && unit.inactiveEnterAt <= time;
  // A restart has overwritten the times of the first start.
  if (hasEndedBefore || unit.activeExitAt > 0) return false;
  if (hasQueuedStartJob(unit)) return true;
  return !hasUnitFailed(unit) && Math.max(unit.inactiveExitAt, unit.activeEnterAt) > time;
}

/**
 * A restart of the cluster overwrites the times of its first start. So muster-catch-up.service records them, as
 * `DAEMON MICROSECONDS` in each line.
 */
async function wasTriedSinceFirstStart(facts: UnitFacts, ports: RecordPorts): Promise<boolean> {
  const text = await ports.files.read(await resolvePerBootPath('first-start', ports)).catch(logError);
  const lines = [...(text ?? '').matchAll(/^(\S+) ([1-9]\d*)$/gm)];
  const starts = lines.map(([, name = '', time]) => ({ name, at: Number(time) / 1000 }));
  const first = selectAwaitedDaemon(facts, starts);
  return first !== undefined && facts.conditionAt >= first.at && (await isInThisBoot(first.at, ports.systemd));
}

/** Returns the last of the daemons that the unit is ordered after, or else the last of all. */
function selectAwaitedDaemon<Daemon extends { readonly name: string }>(
  { after }: UnitFacts,
  daemons: readonly Daemon[],
): Daemon | undefined {
  return daemons.findLast(({ name }) => after.includes(name)) ?? daemons.at(-1);
}
