/**
 * After muster has given up, the fallback starts the units that only want the cluster. The Restart= of such a unit would
 * start corosync alone, or the cluster without a required service.
 */
import { clusterDaemonUnits } from '../../../cluster/unit-names.ts';
import { listServiceUnits, type RunContext } from '../../context/run-context.ts';
import { readParkedUnits, replaceParkedEntries, writeParkedList, type ParkedUnit } from './parked-list.ts';

export async function keepRestartingUnitsParked({ config, ports }: RunContext, culprit = ''): Promise<void> {
  // If a daemon itself has failed, such a unit does the same on an enabled node.
  if (clusterDaemonUnits.includes(culprit) || !listServiceUnits(config).includes(culprit)) return;

  const listed = await readParkedUnits(ports);
  const restarting: ParkedUnit[] = [];
  for (const entry of listed.filter(({ role, wasQueued }) => role === 'wants' && !wasQueued)) {
    const { restart = 'no' } = (await ports.systemd.settings(entry.unit)) ?? {};
    if (restart !== 'no') restarting.push({ ...entry, role: 'needs' });
  }
  if (restarting.length > 0) await writeParkedList(replaceParkedEntries(listed, restarting), ports);
}
