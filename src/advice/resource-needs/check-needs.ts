/** Finds out whether the resources lack something from outside the cluster, or lacked it at their start. */
import { readFailedResourceStarts, type FailedResourceStart } from '../../cluster/logs/failed-starts.ts';
import { pacemaker } from '../../cluster/unit-names.ts';
import { listAwaitedUnits } from '../../config/prerequisite-units.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import type { ClusterObstacle } from '../../lib/messages/findings/findings.ts';
import { getErrorMessage } from '../../lib/text/phrasing.ts';
import type { Ports } from '../../system/ports.ts';
import { monotonicToWallTime } from '../../system/wall-time.ts';
import { createNodeFacts } from '../checks/node-facts.ts';
import type { UnfinishedCheck } from '../checks/result.ts';
import { runCheckWithTimeout } from '../checks/time-limit.ts';
import { storeAndCarryOverObstacles } from '../next-boot/stored-alarms.ts';
import { queryClusterSnapshot } from '../resources/query-snapshot.ts';
import { areNeedsCachedAsMet, cacheNeedsAsMet, computeNeedsCacheKey } from './cache.ts';
import { findUnitsNeededByResources } from './find-needs.ts';
import { findLateUnitReadyTime, isNeededUnitDown, type UnitNeededByResources } from './need.ts';
import { explainMissingOrLateUnits, type ResourceNeedsCheckInput } from './obstacles.ts';

/** This is longer than a name server may take to fail. */
const timeoutMs: Milliseconds = 8000;

const subject = 'what the resources need';

interface CheckContext {
  readonly ports: Ports;
  readonly signal: AbortSignal;
}

interface NeedsResult {
  readonly obstacles: readonly ClusterObstacle[];
  readonly unchecked?: readonly UnfinishedCheck[];
}

/** Returns all obstacles of the node. It rejects only on abort. */
export async function checkUnitsNeededByResources(
  input: ResourceNeedsCheckInput,
  context: CheckContext,
): Promise<NeedsResult> {
  const result = await findInTime(input, context);
  const obstacles = result.obstacles.filter(({ code }) => code === 'dependency-missing' || code === 'dependency-late');
  const found = { subject, obstacles, isFinished: result.unchecked === undefined };
  const standing = await storeAndCarryOverObstacles('needs', [found], context.ports.files);
  return { ...result, obstacles: [...result.obstacles, ...standing] };
}

async function findInTime(input: ResourceNeedsCheckInput, context: CheckContext): Promise<NeedsResult> {
  try {
    const obstacles = await runCheckWithTimeout({ ...context, timeoutMs }, bounded =>
      findObstaclesWithCache(input, bounded),
    );
    if (obstacles === undefined) throw new Error(`no answer within ${formatDuration(timeoutMs)}`);
    return { obstacles };
  } catch (error) {
    context.signal.throwIfAborted();
    return { obstacles: input.obstacles, unchecked: [{ subject, reason: getErrorMessage(error) }] };
  }
}

async function findObstaclesWithCache(
  input: ResourceNeedsCheckInput,
  context: CheckContext,
): Promise<readonly ClusterObstacle[]> {
  const { config, obstacles } = input;
  const { ports, signal } = context;
  const inputs = await computeNeedsCacheKey(config, ports);
  if (obstacles.length === 0 && (await areNeedsCachedAsMet(inputs, ports))) return obstacles;

  const node = createNodeFacts(config, ports, { signal, network: ports.network });
  const needs = await findUnitsNeededByResources(node, ports.systemd);
  const startedAt = (await node.unit(pacemaker)).inactiveExitAt;
  const suspects = needs.filter(need => isNeededUnitDown(need) || findLateUnitReadyTime(need, startedAt) !== undefined);
  const found = suspects.length === 0 ? obstacles : await explainSuspects(suspects, startedAt, input, context);

  if (found.length === 0 && !needs.some(isNeededUnitDown))
    await cacheNeedsAsMet(
      inputs,
      needs.map(({ unit }) => unit),
      ports,
    );
  return found;
}

async function explainSuspects(
  needs: readonly UnitNeededByResources[],
  startedAt: Milliseconds,
  input: ResourceNeedsCheckInput,
  context: CheckContext,
): Promise<ClusterObstacle[]> {
  const { ports, signal } = context;
  const [cluster, logged] = await Promise.all([
    queryClusterSnapshot(ports, signal),
    readFailedStarts(needs, startedAt, context),
  ]);
  if (cluster === undefined) throw new Error('pacemaker does not answer');

  const listed = await ports.systemd.list([...listAwaitedUnits(input.config)]);
  const realNames = new Map(listed.map(({ name, id }) => [name, id]));
  const bootTime = monotonicToWallTime(0, ports.clock);
  const recorded = cluster.snapshot.cib.failedStarts.map(start => ({ ...start, at: start.at - bootTime }));
  return explainMissingOrLateUnits(needs, {
    ...input,
    ...cluster,
    realNames,
    startedAt,
    failedStarts: [...recorded, ...logged],
  });
}

/** A unit that is still missing is an obstacle in any case, so only the others need the journal. */
async function readFailedStarts(
  needs: readonly UnitNeededByResources[],
  startedAt: Milliseconds,
  { ports, signal }: CheckContext,
): Promise<FailedResourceStart[]> {
  const arrivals = needs.flatMap(need => findLateUnitReadyTime(need, startedAt) ?? []).filter(Number.isFinite);
  if (arrivals.length === 0) return [];
  return readFailedResourceStarts(monotonicToWallTime(Math.max(...arrivals), ports.clock), ports, signal);
}
