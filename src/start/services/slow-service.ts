/**
 * A required service between the daemons may start or restart for longer than corosync may vote alone. An enabled node
 * would come up, so the boot does not give up. The run stops corosync, and the next one waits for the service first.
 */
import type { Service } from '../../config/config.ts';
import { blocksNextServices } from '../../config/essential-services.ts';
import { isAutoRestartPending } from '../../system/systemd/systemd.ts';
import { isOfBoot, type RunContext } from '../context/run-context.ts';
import { isBootWithRunningDaemons } from '../verify/service-failure.ts';
import { isStartUnderWay } from './jobless-oneshot.ts';
import { comesBetweenDaemons } from './queued-job-order.ts';
import { hasSecondCorosync } from './start-limit.ts';

/** Call this when the time for a start is over. Returns true if the next run goes on waiting for it. */
export function leaveStartToNextRun(context: RunContext, service: Service): boolean {
  const { config, progress } = context;
  const { unit, startTimeout } = service;
  if (!isOfBoot(context) || isBootWithRunningDaemons(context)) return false;
  if (!blocksNextServices(service) || startTimeout !== undefined || !comesBetweenDaemons(unit, config)) return false;
  if (hasSecondCorosync(context, unit)) return false;

  progress.earlierRuns.record('slow', unit);
  return true;
}

/** Returns the slow services that systemd is still trying to start. corosync stays down meanwhile. */
export function listUnfinishedSlowServices({ progress, unitStates }: RunContext): string[] {
  const states = progress.earlierRuns.list('slow').flatMap(unit => unitStates.get(unit) ?? []);
  return states.filter(state => isStartUnderWay(state) || isAutoRestartPending(state)).map(({ name }) => name);
}
