/** Finds out whether the resources lack something from outside the cluster, or lacked it at their start. */
import { findNeeds } from '../../checks/cluster/needs/find-needs.ts';
import { isMissing, lateUntil, type Need } from '../../checks/cluster/needs/need.ts';
import { askScene } from '../../checks/cluster/resources/ask-scene.ts';
import { look } from '../../checks/node-facts.ts';
import type { Unchecked } from '../../checks/result.ts';
import { standingObstacles } from '../../checks/standing-alarms.ts';
import { runCheckWithTimeout } from '../../checks/time-limit.ts';
import { askFailedStarts, type FailedStart } from '../../cluster/failed-starts.ts';
import { pacemaker } from '../../cluster/units.ts';
import { awaitedUnits } from '../../config/prerequisite-units.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { messageOf } from '../../lib/text.ts';
import type { Obstacle } from '../../messages/findings.ts';
import { wallTimeOf } from '../../outlook/changes.ts';
import type { Ports } from '../../ports.ts';
import { isStillSound, readInputs, rememberSound } from './cache.ts';
import { explainNeeds, type NeedsQuestion } from './obstacles.ts';

/** This is longer than a name server may take to fail. */
const timeoutMs: Milliseconds = 8000;

const subject = 'what the resources need';

interface CheckContext {
  readonly ports: Ports;
  readonly signal: AbortSignal;
}

interface NeedsResult {
  readonly obstacles: readonly Obstacle[];
  readonly unchecked?: readonly Unchecked[];
}

/** Returns all obstacles of the node. It rejects only on abort. */
export async function inspectNeeds(input: NeedsQuestion, context: CheckContext): Promise<NeedsResult> {
  const result = await findInTime(input, context);
  const obstacles = result.obstacles.filter(({ code }) => code === 'dependency-missing' || code === 'dependency-late');
  const found = { subject, obstacles, isFinished: result.unchecked === undefined };
  const standing = await standingObstacles('needs', [found], context.ports.files);
  return { ...result, obstacles: [...result.obstacles, ...standing] };
}

async function findInTime(input: NeedsQuestion, context: CheckContext): Promise<NeedsResult> {
  try {
    const obstacles = await runCheckWithTimeout({ ...context, timeoutMs }, bounded =>
      findObstaclesWithCache(input, bounded),
    );
    if (obstacles === undefined) throw new Error(`no answer within ${formatDuration(timeoutMs)}`);
    return { obstacles };
  } catch (error) {
    context.signal.throwIfAborted();
    return { obstacles: input.obstacles, unchecked: [{ subject, reason: messageOf(error) }] };
  }
}

async function findObstaclesWithCache(input: NeedsQuestion, context: CheckContext): Promise<readonly Obstacle[]> {
  const { config, obstacles } = input;
  const { ports, signal } = context;
  const inputs = await readInputs(config, ports);
  if (obstacles.length === 0 && (await isStillSound(inputs, ports))) return obstacles;

  const node = look(config, ports, { signal, network: ports.network });
  const needs = await findNeeds(node, ports.systemd);
  const startedAt = (await node.unit(pacemaker)).inactiveExitAt;
  const suspects = needs.filter(need => isMissing(need) || lateUntil(need, startedAt) !== undefined);
  const found = suspects.length === 0 ? obstacles : await explainSuspects(suspects, startedAt, input, context);

  if (found.length === 0 && !needs.some(isMissing))
    await rememberSound(
      inputs,
      needs.map(({ unit }) => unit),
      ports,
    );
  return found;
}

async function explainSuspects(
  needs: readonly Need[],
  startedAt: Milliseconds,
  input: NeedsQuestion,
  context: CheckContext,
): Promise<Obstacle[]> {
  const { ports, signal } = context;
  const [cluster, logged] = await Promise.all([askScene(ports, signal), readFailedStarts(needs, startedAt, context)]);
  if (cluster === undefined) throw new Error('pacemaker does not answer');

  const listed = await ports.systemd.list([...awaitedUnits(input.config)]);
  const realNames = new Map(listed.map(({ name, id }) => [name, id]));
  const bootTime = wallTimeOf(0, ports.clock);
  const recorded = cluster.snapshot.cib.failedStarts.map(start => ({ ...start, at: start.at - bootTime }));
  return explainNeeds(needs, { ...input, ...cluster, realNames, startedAt, failedStarts: [...recorded, ...logged] });
}

/** A unit that is still missing is an obstacle in any case, so only the others need the journal. */
async function readFailedStarts(
  needs: readonly Need[],
  startedAt: Milliseconds,
  { ports, signal }: CheckContext,
): Promise<FailedStart[]> {
  const arrivals = needs.flatMap(need => lateUntil(need, startedAt) ?? []).filter(Number.isFinite);
  if (arrivals.length === 0) return [];
  return askFailedStarts(wallTimeOf(Math.max(...arrivals), ports.clock), ports, signal);
}
