/** A oneshot of muster.yaml may have run before its turn, and a second run may fail, as `ip link add` does. */
import { clusterDaemonUnits } from '../../cluster/unit-names.ts';
import type { RunContext } from '../context/run-context.ts';
import { isInThisBoot } from '../gate/parking/parked-list.ts';
import { hasUnitFailed } from '../gate/parking/pending-starts.ts';

/** True for a oneshot that has succeeded since the cluster last ran. */
export async function hasFinishedForThisStart({ ports, progress }: RunContext, unit: string): Promise<boolean> {
  const details = await ports.systemd.details(unit);
  const { activeState, job, service, inactiveExitAt } = details;
  if (service?.type !== 'oneshot' || service.remainAfterExit || service.result !== 'success') return false;
  if (activeState !== 'inactive' || job !== undefined || hasUnitFailed(details)) return false;
  const daemonStops = clusterDaemonUnits.map(daemon => progress.unitFacts.get(daemon)?.activeExitAt ?? 0);
  return inactiveExitAt > Math.max(...daemonStops) && (await isInThisBoot(inactiveExitAt, ports.systemd));
}
