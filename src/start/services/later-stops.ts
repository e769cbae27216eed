/**
 * Records that somebody stops a service after the daemons once it has had its turn. A run goes through the services
 * again after a new start of the cluster, and must then start only those that have stopped with the cluster.
 */
import { listServicesAfterDaemons } from '../../cluster/unit-names.ts';
import { isUpWithoutJob, type UnitState } from '../../system/systemd/systemd.ts';
import { listConfiguredDaemons, type RunContext } from '../context/run-context.ts';
import { isDownWithoutRestart, watchForManualStop } from '../verify/service-failure.ts';

export function watchStopsOfLaterServices(context: RunContext): void {
  const { config, unitStates, progress, finished } = context;
  const isClusterUntouched = (): boolean =>
    listConfiguredDaemons(config).every(daemon => isUpWithoutJob(unitStates.get(daemon)));

  for (const { unit } of listServicesAfterDaemons(config.services)) {
    const wasStopped = watchForManualStop(unit, context, finished);
    let wasDown = isDownWithoutRestart(unitStates.get(unit));
    const record = (state: UnitState): void => {
      const hasGoneDown = !wasDown && isDownWithoutRestart(state);
      wasDown = isDownWithoutRestart(state);
      if (!wasStopped()) progress.stoppedByHand.delete(unit);
      else if (hasGoneDown && progress.handled.has(unit) && isClusterUntouched()) progress.stoppedByHand.add(unit);
    };
    unitStates.onChange(unit, record);
  }
}
