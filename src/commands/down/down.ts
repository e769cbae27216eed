import { clusterDaemonUnits, pacemaker, pacemakerRemote } from '../../cluster/unit-names.ts';
import type { ConfiguredServiceUnits } from '../../start/gate/queued-units.ts';
import { isUp } from '../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits, listUnitsStoppedWith } from '../../system/systemd/unit-graph.ts';
import type { CommandContext } from '../shared/command-context.ts';
import { acquireRunLock, isMusterServiceStarting } from '../shared/lock.ts';
import { createInterruptSignal, reportInterruptedStop } from '../shared/stop-services.ts';
import { createNeedsRootError } from '../shared/usage-errors.ts';
import type { VerbOptions } from '../verbs.ts';
import {
  loadServicesToStop,
  refuseUnsafeStopDuringBoot,
  stopNode,
  type NodeStopRequest,
  type NodeStopResult,
} from './stop-node.ts';

/**
 * Stops the services in reverse order, each within the TimeoutStopSec= of its unit (30 min for pacemaker). Stops
 * nothing more if one does not stop.
 */
export async function runDownCommand(context: CommandContext<VerbOptions<'down'>>): Promise<number> {
  const { dryRun = false, force = false, strict = false, mayStop = [] } = context.options;
  if (!context.isPrivileged && !dryRun)
    throw createNeedsRootError('muster down stops system services', 'muster down --dry-run');

  const services = await loadServicesToStop(context);
  const request = { services, dryRun, force, strict, mayStop, leavesBootAlone: await isBesideBoot(context, services) };
  if (strict && !force) {
    const refusal = await context.withPorts(ports =>
      refuseUnsafeStopDuringBoot(context, ports, new AbortController().signal),
    );
    if (refusal) {
      context.print(buildDownDocument(refusal, dryRun));
      return refusal.exitCode;
    }
  }
  return stopUnderLock(context, request);
}

/** True if muster.service waits and `--config` lists no daemon. muster.service then goes on, and keeps its lock. */
async function isBesideBoot(context: CommandContext, services: ConfiguredServiceUnits): Promise<boolean> {
  if (context.bus === 'user' || context.usesBootFile) return false;
  if (services.some(({ unit }) => clusterDaemonUnits.includes(unit))) return false;
  return context.withPorts(isMusterServiceStarting);
}

async function stopUnderLock(context: CommandContext, request: NodeStopRequest): Promise<number> {
  const { dryRun, leavesBootAlone } = request;
  const needsLock = !dryRun && !leavesBootAlone;
  let lock: { release(): void } | undefined;
  const isBootIdle = (): Promise<boolean> => isBootIdleBesideCluster(context, request.services);
  const takeLock = async (): Promise<void> => {
    lock = await acquireRunLock(context, 'down', { evenIfStarted: await isBootIdle() });
  };
  // Taking the lock ends the run of muster.service. If the stop is refused, that run must still start the later services.
  const locksLate = needsLock && (await isBootIdle());
  if (needsLock && !locksLate) lock = await acquireRunLock(context, 'down');

  const stopRequest = locksLate ? { ...request, takeLock } : request;
  try {
    const result = await context.withPorts(async ports => {
      await context.expectSystemd(ports);
      return stopNode(context, stopRequest, ports, createInterruptSignal(context.system));
    });
    context.print(buildDownDocument(result, dryRun));
    return result.exitCode;
  } catch (error) {
    return reportInterruptedStop(context, error, { goal: 'stop the rest', command: 'muster down' });
  } finally {
    lock?.release();
  }
}

/**
 * True if muster.service only verifies a running cluster, or waits for what a later service requires. While a unit
 * starts, systemd may refuse the stop, and the node would stay half up without that run.
 */
async function isBootIdleBesideCluster(context: CommandContext, services: ConfiguredServiceUnits): Promise<boolean> {
  if (context.bus === 'user') return false;
  return context.withPorts(async ports => {
    const { systemd } = ports;
    if (!(await isMusterServiceStarting(ports))) return false;
    if (!(await systemd.list([pacemaker, pacemakerRemote])).some(isUp)) return false;
    const units = services.map(({ unit }) => unit);
    const stopping = await findReachableUnits(units, createCachedUnitReader(systemd), listUnitsStoppedWith);
    return (await systemd.list([...stopping])).every(({ job }) => job === undefined);
  });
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
