import type { CommandContext } from '../shared/command-context.ts';
import { acquireRunLock, isBootRunningBesideCluster } from '../shared/lock.ts';
import { createInterruptSignal, reportInterruptedStop } from '../shared/stop-services.ts';
import { createNeedsRootError } from '../shared/usage-errors.ts';
import type { VerbOptions } from '../verbs.ts';
import { loadServicesToStop, refuseUnsafeStopDuringBoot, stopNode, type NodeStopResult } from './stop-node.ts';

/**
 * Stops the services in reverse order, each within the TimeoutStopSec= of its unit (30 min for pacemaker). Stops
 * nothing more if one does not stop.
 */
export async function runDownCommand(context: CommandContext<VerbOptions<'down'>>): Promise<number> {
  const { dryRun = false, force = false, strict = false, mayStop = [] } = context.options;
  if (!context.isPrivileged && !dryRun)
    throw createNeedsRootError('muster down stops system services', 'muster down --dry-run');

  const request = { services: await loadServicesToStop(context), dryRun, force, strict, mayStop };
  if (strict && !force) {
    const refusal = await context.withPorts(ports =>
      refuseUnsafeStopDuringBoot(context, ports, new AbortController().signal),
    );
    if (refusal) {
      context.print(buildDownDocument(refusal, dryRun));
      return refusal.exitCode;
    }
  }
  let lock: { release(): void } | undefined;
  const takeLock = async (): Promise<void> => {
    lock = await acquireRunLock(context, 'down');
  };
  const locksLate = await mustLockLate(context, dryRun);
  if (!dryRun && !locksLate) await takeLock();

  try {
    const result = await context.withPorts(async ports => {
      await context.expectSystemd(ports);
      return stopNode(
        context,
        { ...request, ...(locksLate && { takeLock }) },
        ports,
        createInterruptSignal(context.system),
      );
    });
    context.print(buildDownDocument(result, dryRun));
    return result.exitCode;
  } catch (error) {
    return reportInterruptedStop(context, error, { goal: 'stop the rest', command: 'muster down' });
  } finally {
    lock?.release();
  }
}

/** Taking the lock ends the run of the boot, and a refused stop must leave the later services their start. */
async function mustLockLate(context: CommandContext, dryRun: boolean): Promise<boolean> {
  if (dryRun || context.bus === 'user') return false;
  return context.withPorts(isBootRunningBesideCluster);
}

function buildDownDocument({ objections, services, nextBoot, losses }: NodeStopResult, dryRun: boolean): object {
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
