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
export async function down(call: Call<VerbOptions<'down'>>): Promise<number> {
  const { dryRun = false, force = false, strict = false, mayStop = [] } = call.options;
  if (!call.isPrivileged && !dryRun)
    throw createNeedsRootError('muster down stops system services', 'muster down --dry-run');

  const request = { services: await servicesToStop(call), dryRun, force, strict, mayStop };
  if (strict && !force) {
    const refusal = await call.withPorts(ports => refuseInBoot(call, ports, new AbortController().signal));
    if (refusal) {
      call.print(downDocument(refusal, dryRun));
      return refusal.exitCode;
    }
  }
  const lock = dryRun ? undefined : await takeLock(call, 'down');

  try {
    const result = await call.withPorts(async ports => {
      await call.expectSystemd(ports);
      return stopNode(call, request, ports, stopSignal(call.system));
    });
    call.print(downDocument(result, dryRun));
    return result.exitCode;
  } catch (error) {
    return endInterrupted(call, error, 'muster down');
  } finally {
    lock?.release();
  }
}

function downDocument({ objections, services, nextBoot, losses }: StopResult, dryRun: boolean): object {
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
