/** Completes a shutdown from which systemd has dropped stop jobs to break an ordering cycle. */
import { clusterDaemonUnits } from '../../cluster/unit-names.ts';
import { stopOrderTarget } from '../../system/muster-units.ts';
import { isUp, type Systemd } from '../../system/systemd/systemd.ts';

/** Every ordinary service requires this target, so systemd drops its stop along with that of any service. */
const sysinitTarget = 'sysinit.target';

/** Call this once the cycle is gone. Returns the units that have a stop job again. */
export async function requeueDroppedStops(systemd: Pick<Systemd, 'unit' | 'list' | 'stop'>): Promise<string[]> {
  const dropped = await findDroppedStops(systemd);
  // Without a cycle, only what has come since the shutdown began lacks a job, such as the mount of a stop script.
  if (!dropped.includes(sysinitTarget) && !dropped.includes(stopOrderTarget)) return [];

  // This queues the stops of all services in one transaction. systemd refuses it if the site has a cycle of its own.
  const isRefused = dropped.includes(sysinitTarget) && 'refused' in (await systemd.stop(sysinitTarget));
  for (const unit of await findDroppedStops(systemd)) {
    if (!isRefused || clusterDaemonUnits.includes(unit)) await systemd.stop(unit);
  }
  const left = await findDroppedStops(systemd);
  return dropped.filter(unit => !left.includes(unit));
}

async function findDroppedStops(systemd: Pick<Systemd, 'unit' | 'list'>): Promise<string[]> {
  const targets = await systemd.list(['shutdown.target', 'umount.target']);
  const queued = await Promise.all(
    targets.filter(({ job }) => job?.type === 'start').map(({ name }) => systemd.unit(name)),
  );
  if (queued.length === 0) return [];
  const units = await systemd.list([...new Set(queued.flatMap(({ conflictedBy }) => conflictedBy))]);
  return units.filter(unit => isUp(unit) && unit.job === undefined).map(({ name }) => name);
}
