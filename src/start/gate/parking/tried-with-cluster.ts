/** Tells whether a waiting unit has had its start with the cluster, so that its failure earns it no further one. */
import { clusterDaemonUnits } from '../../../cluster/unit-names.ts';
import { logError } from '../../../lib/debug-log.ts';
import type { Ports } from '../../../system/ports.ts';
import { isInThisBoot } from '../../../system/systemd/earlier-boots.ts';
import { isUp, type Systemd, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { isUpOrStarting } from '../stops/stopped-units.ts';
import { resolvePerBootPath, type ParkedUnit } from './parked-list.ts';

type RecordPorts = Pick<Ports, 'files' | 'systemd'>;

export async function wasTriedWithCluster(entry: ParkedUnit, facts: UnitFacts, ports: RecordPorts): Promise<boolean> {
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
