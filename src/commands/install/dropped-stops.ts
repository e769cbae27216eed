/** Completes a shutdown from which systemd has dropped stop jobs to break an ordering cycle. */
import { clusterDaemonUnits } from '../../cluster/unit-names.ts';
import { stopOrderTarget, stopOrderUnit } from '../../system/muster-units.ts';
import { hasQueuedStartJob, isUpWithoutJob, type Systemd, type UnitFacts } from '../../system/systemd/systemd.ts';

/** Every ordinary service requires this target, so systemd drops its stop along with that of any service. */
const sysinitTarget = 'sysinit.target';

interface RequeueContext {
  readonly systemd: Pick<Systemd, 'unit' | 'list' | 'stop'>;
  readonly printProgress: (line: string) => void;
}

/** systemd refuses a stop that would close the cycle again. */
export async function requeueDroppedStops({ systemd, printProgress }: RequeueContext): Promise<void> {
  const dropped = await findDroppedStops(systemd);
  if (!dropped.includes(sysinitTarget) && !dropped.includes(stopOrderTarget)) return;

  // This queues the stops of all services in one transaction. systemd refuses it if the site has a cycle of its own.
  const isRefused = dropped.includes(sysinitTarget) && 'refused' in (await systemd.stop(sysinitTarget));
  for (const unit of await findDroppedStops(systemd)) {
    if (!isRefused || clusterDaemonUnits.includes(unit)) await systemd.stop(unit);
  }
  const left = await findDroppedStops(systemd);
  const requeued = dropped.filter(unit => !left.includes(unit));
  if (requeued.length > 0) printProgress(`queued the stop jobs that systemd had dropped: ${requeued.join(' ')}`);
  if (left.length > 0) printProgress(`an ordering cycle leaves these units without a stop job: ${left.join(' ')}`);
}

async function findDroppedStops(systemd: Pick<Systemd, 'unit' | 'list'>): Promise<string[]> {
  const readUnit = (unit: string): Promise<UnitFacts> => systemd.unit(unit);
  const targets = await Promise.all(['shutdown.target', 'umount.target'].map(readUnit));
  const conflicting = targets.filter(hasQueuedStartJob).flatMap(({ conflictedBy }) => conflictedBy);
  if (conflicting.length === 0) return [];

  const running = (await systemd.list([...new Set(conflicting)])).filter(isUpWithoutJob);
  const facts = await Promise.all(running.map(({ name }) => readUnit(name)));
  // A unit that is newer than the shutdown never had a job. A stop script may just have mounted it.
  const shutdownAt = (await readUnit(stopOrderUnit)).activeExitAt;
  return facts.filter(({ activeEnterAt }) => activeEnterAt < shutdownAt).map(({ name }) => name);
}
