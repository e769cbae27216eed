/**
 * Starts and checks the services that must run even if the cluster does not. One is pcsd, through which an
 * administrator manages the node.
 */
import type { Service } from '../../config/config.ts';
import { createAbortScope } from '../../lib/async.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { formatLabelledList } from '../../lib/text/phrasing.ts';
import { isUp } from '../../system/systemd/systemd.ts';
import { findUnmetRequiredPrerequisites } from '../context/probes.ts';
import { isBootRun, type RunContext } from '../context/run-context.ts';
import { isDownWithoutRestart } from '../verify/service-failure.ts';
import { ServiceVerifier } from '../verify/verify-services.ts';
import { failedEarlier, findReasonNotToStart } from './service-history.ts';
import { ServiceStarter } from './start-service.ts';

export async function startClusterIndependentServices(context: RunContext, firstRunAt: Milliseconds): Promise<void> {
  const { config, progress, emit, probes, stop } = context;
  if (context.dryRun) return;

  using verifying = createAbortScope(context.finished);
  const verification = new ServiceVerifier(context, verifying.signal);
  for (const service of config.services) {
    const { unit, evenIfHeld, requires } = service;
    if (!evenIfHeld || progress.handled.has(unit)) continue;

    // A typed run asks only about a service that has been up, so that a lost bus does not end it before the attempt.
    const hasHistory = isBootRun(context) || isUp(progress.unitFacts.get(unit));
    if (hasHistory && (await reportIfSettled(context, service, firstRunAt))) continue;

    const names = requires.filter(name => !progress.skippedPrerequisites.has(name));
    const needed = config.prerequisites.filter(({ name, required }) => required && names.includes(name));
    const unmet = await findUnmetRequiredPrerequisites(needed, config, probes, stop.signal);
    const detail = formatLabelledList('not started without what it requires:', unmet);
    if (detail) {
      progress.handled.add(unit);
      emit({ type: 'service-skipped', unit, cause: 'requires', detail });
      continue;
    }

    const start = new ServiceStarter(context, service);
    const result = await start.run();
    if (result.is === 'active') verification.begin(service, undefined, start);
    if (result.is !== 'finished') continue;
    progress.earlierRuns.record('finished', unit);
    emit({ type: 'service-ready', unit, detail: 'finished' });
  }
  await verification.finish(0);
}

/** Returns true if a service has finished, has failed or has been stopped, so that it gets no start before its turn. */
async function reportIfSettled(context: RunContext, service: Service, firstRunAt: Milliseconds): Promise<boolean> {
  const { progress, unitStates, emit } = context;
  const { unit } = service;
  const hasFailed = progress.earlierRuns.have('failed-early', unit) && isDownWithoutRestart(unitStates.get(unit));
  // A daemon such as pcsd may work later, and another start of it repeats no job.
  const isFailedJob = hasFailed && (await context.ports.systemd.settings(unit))?.type === 'oneshot';
  const reason = isFailedJob ? failedEarlier : await findReasonNotToStart(context, service, firstRunAt);
  if (reason === undefined) return false;
  progress.handled.add(unit);
  if (reason.is === 'finished') emit({ type: 'service-ready', unit, detail: 'finished earlier in this boot' });
  else emit({ type: 'service-failed', unit, detail: reason.detail, log: [] });
  return true;
}
