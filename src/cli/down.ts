import { refuseInBoot, servicesToStop, stopNode, type StopResult } from '../control/stop-node.ts';
import { endInterrupted, stopSignal } from '../control/stop-services.ts';
import { takeLock } from '../control/take-lock.ts';
import type { Call } from './call.ts';
import type { VerbOptions } from './verbs.ts';
import { createNeedsRootError } from './usage-errors.ts';

/**
 * Stops the services in reverse order, each within the TimeoutStopSec= of its unit (30 min for pacemaker). Stops
 * nothing more if one does not stop.
 */
export async function runDownCommand(context: Call<VerbOptions<'down'>>): Promise<number> {
  const { dryRun = false, force = false, strict = false, mayStop = [] } = context.options;
  if (!context.isPrivileged && !dryRun)
    throw createNeedsRootError('muster down stops system services', 'muster down --dry-run');

  const request = { services: await servicesToStop(context), dryRun, force, strict, mayStop };
  if (strict && !force) {
    const refusal = await context.withPorts(ports => refuseInBoot(context, ports, new AbortController().signal));
    if (refusal) {
      context.print(buildDownDocument(refusal, dryRun));
      return refusal.exitCode;
    }
  }
  const lock = dryRun ? undefined : await takeLock(context, 'down');

  try {
    const result = await context.withPorts(async ports => {
      await context.expectSystemd(ports);
      return stopNode(context, request, ports, stopSignal(context.system));
    });
    context.print(buildDownDocument(result, dryRun));
    return result.exitCode;
  } catch (error) {
    return endInterrupted(context, error, 'muster down');
  } finally {
    lock?.release();
  }
}

function buildDownDocument({ objections, services, nextBoot, losses }: StopResult, dryRun: boolean): object {
  const isStopped = services?.every(({ result }) => result === 'stopped' || result === 'was down') ?? false;
  return {
    schema: 'muster.down/1',
    dryRun,
    down: isStopped,
    objections,
    wouldStop: losses ?? null,
    services: services ?? [],
    nextBoot: nextBoot ?? null,
  };
}
