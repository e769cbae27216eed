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

interface Inspection {
  readonly ports: Ports;
  readonly signal: AbortSignal;
}

interface NeedsView {
  readonly obstacles: readonly Obstacle[];
  readonly unchecked?: readonly Unchecked[];
}

/** Returns all obstacles of the node. It rejects only on abort. */
export async function inspectNeeds(question: NeedsQuestion, inspection: Inspection): Promise<NeedsView> {
  const view = await findInTime(question, inspection);
  const obstacles = view.obstacles.filter(({ code }) => code === 'dependency-missing' || code === 'dependency-late');
  const found = { subject, obstacles, isFinished: view.unchecked === undefined };
  const standing = await standingObstacles('needs', [found], inspection.ports.files);
  return { ...view, obstacles: [...view.obstacles, ...standing] };
}

async function findInTime(question: NeedsQuestion, inspection: Inspection): Promise<NeedsView> {
  try {
    const obstacles = await runCheckWithTimeout({ ...inspection, timeoutMs }, bounded =>
      findObstacles(question, bounded),
    );
    if (obstacles === undefined) throw new Error(`no answer within ${formatDuration(timeoutMs)}`);
    return { obstacles };
  } catch (error) {
    inspection.signal.throwIfAborted();
    return { obstacles: question.obstacles, unchecked: [{ subject, reason: messageOf(error) }] };
  }
}

async function findObstacles(question: NeedsQuestion, inspection: Inspection): Promise<readonly Obstacle[]> {
  const { config, obstacles } = question;
  const { ports, signal } = inspection;
  const inputs = await readInputs(config, ports);
  if (obstacles.length === 0 && (await isStillSound(inputs, ports))) return obstacles;

  const node = look(config, ports, { signal, network: ports.network });
  const needs = await findNeeds(node, ports.systemd);
  const startedAt = (await node.unit(pacemaker)).inactiveExitAt;
  const suspects = needs.filter(need => isMissing(need) || lateUntil(need, startedAt) !== undefined);
  const found = suspects.length === 0 ? obstacles : await examine(suspects, startedAt, question, inspection);

  if (found.length === 0 && !needs.some(isMissing))
    await rememberSound(
      inputs,
      needs.map(({ unit }) => unit),
      ports,
    );
  return found;
}

async function examine(
  needs: readonly Need[],
  startedAt: Milliseconds,
  question: NeedsQuestion,
  inspection: Inspection,
): Promise<Obstacle[]> {
  const { ports, signal } = inspection;
  const [cluster, logged] = await Promise.all([askScene(ports, signal), askJournal(needs, startedAt, inspection)]);
  if (cluster === undefined) throw new Error('pacemaker does not answer');

  const listed = await ports.systemd.list([...awaitedUnits(question.config)]);
  const realNames = new Map(listed.map(({ name, id }) => [name, id]));
  const bootTime = wallTimeOf(0, ports.clock);
  const recorded = cluster.scene.cib.failedStarts.map(start => ({ ...start, at: start.at - bootTime }));
  return explainNeeds(needs, { ...question, ...cluster, realNames, startedAt, failedStarts: [...recorded, ...logged] });
}

/** A unit that is still missing is an obstacle in any case, so only the others need the journal. */
async function askJournal(
  needs: readonly Need[],
  startedAt: Milliseconds,
  { ports, signal }: Inspection,
): Promise<FailedStart[]> {
  const arrivals = needs.flatMap(need => lateUntil(need, startedAt) ?? []).filter(Number.isFinite);
  if (arrivals.length === 0) return [];
  return askFailedStarts(wallTimeOf(Math.max(...arrivals), ports.clock), ports, signal);
}
