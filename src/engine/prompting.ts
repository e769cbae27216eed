/** Helps a prerequisite to become met: starts the units of `start: true`, and repeats the actions of a kind. */
import type { Action, UnitToStart } from '../kinds/condition.ts';
import { ignoreAbort, scope, untilAborted } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { restartIsDue, SystemdError, type Job, type JobEnd, type UnitState } from '../systemd/systemd.ts';
import { isBoot, Stopped, unitsOf, type RunContext } from './context.ts';
import { hasStopped, judgeJobEnd, judgeRefusal, requestStart, stopInTheWay } from './job.ts';

/** The prerequisite for which muster starts a unit or repeats an action. */
export interface Prompted {
  /** Takes the reason why a start has failed, at once or later. */
  readonly note: (text: string) => void;
  /** False while the run waits for no prerequisite. A new job could then only delay the cluster. */
  readonly isAwaited: () => boolean;
  /** Aborts when the prerequisite is no longer watched. */
  readonly signal: AbortSignal;
}

/**
 * With these pauses, systemd's default start limit is not reached, and storage that works is used within half a minute.
 */
const firstPause: Milliseconds = 2000;
const longestPause: Milliseconds = 10_000;
const betweenActions: Milliseconds = 5000;

/**
 * Repeats the action until the signal aborts. A prerequisite that is met may stand for more, such as a LUN that is
 * still missing.
 */
export async function repeatAction(
  { ports }: RunContext,
  action: Action,
  { isAwaited, signal }: Prompted,
  isMet: boolean,
): Promise<void> {
  if (!isMet) await action(signal);
  for (;;) {
    await ports.clock.sleep(betweenActions, signal);
    if (isAwaited()) await action(signal);
  }
}

/**
 * Starts a unit with `start: true`, unless it is met already or would pull in the cluster. Resolves when the start is
 * requested or given up. At boot, further starts follow for as long as it fails.
 */
export async function startPrerequisite(
  context: RunContext,
  toStart: UnitToStart,
  prompted: Prompted,
): Promise<'would-start' | undefined> {
  const started = await startOnce(context, toStart, prompted);
  if (started === 'would-start') return started;
  if (isBoot(context)) startAfterFailures(context, toStart, prompted, started).catch(ignoreAbort(prompted.signal));
  return undefined;
}

async function startAfterFailures(
  context: RunContext,
  toStart: UnitToStart,
  prompted: Prompted,
  first: Job | undefined,
): Promise<void> {
  const { signal } = prompted;
  let job = first;
  for (let pause = firstPause; ; pause = Math.min(longestPause, 2 * pause)) {
    const ended = job?.ended.catch(() => undefined);
    const end = ended && (await untilAborted(ended, signal));
    // Somebody has stopped the unit, which leaves a oneshot failed.
    if (end?.result === 'canceled') return;
    // A unit whose device did not come is inactive, so only the result of its job shows the failure.
    if (end?.result !== 'dependency' && end?.result !== 'timeout') await untilFailed(context, toStart.unit, signal);

    do await context.ports.clock.sleep(pause, signal);
    while (!prompted.isAwaited());
    const started = await startOnce(context, toStart, prompted);
    job = started === 'would-start' ? undefined : started;
  }
}

async function untilFailed({ unitStates }: RunContext, unit: string, signal: AbortSignal): Promise<void> {
  using listening = scope(signal);
  const failure = Promise.withResolvers<UnitState>();
  unitStates.follow([unit]).catch(() => undefined);
  const hasFailed = (state: UnitState): boolean => state.activeState === 'failed' && !restartIsDue(state);
  unitStates.when(unit, hasFailed, failure.resolve, listening.signal);
  await untilAborted(failure.promise, signal);
}

/** Requests one start, and returns undefined if no job was made. Waits if the bus is away. */
async function startOnce(
  context: RunContext,
  { unit, look }: UnitToStart,
  prompted: Prompted,
): Promise<Job | 'would-start' | undefined> {
  const { note, signal } = prompted;
  for (;;) {
    let isSent = false;
    try {
      const { status } = await look(signal);
      // A dry run stops here if a start cannot help, for example with a masked unit.
      if (status === 'met' || (context.dryRun && status === 'broken')) return undefined;

      const cluster = await clusterServiceIn(context, unit);
      if (cluster !== undefined) note(`muster does not start ${unit}: it would bring up ${cluster} with it`);
      else if (context.dryRun) return 'would-start';
      else {
        isSent = true;
        return await startUnit(context, unit, prompted);
      }
    } catch (error) {
      if (signal.aborted || error instanceof Stopped) return undefined;
      if (!(error instanceof SystemdError)) throw error;
      // Repeat questions, and a request that never reached systemd. Any other request may have been carried out.
      if (isSent ? error.code === 'bus-silent' : error.mayPass) continue;
      note(`muster could not start ${unit}: ${error.message}`);
    }
    return undefined;
  }
}

async function startUnit(context: RunContext, unit: string, { note, signal }: Prompted): Promise<Job | undefined> {
  let request = await requestStart(context, unit);
  while ('refused' in request) {
    const other = await stopInTheWay(context, request.refused);
    if (other === undefined) {
      note(`muster could not start ${unit}, because ${judgeRefusal(unit, request.refused).detail}`);
      return undefined;
    }
    note(`muster starts ${unit} as soon as ${other} has stopped`);
    await hasStopped(context, other, Infinity, signal);
    request = await requestStart(context, unit);
  }

  const noteEnd = (end: JobEnd) => {
    // A failed unit needs no note, because its own state says so.
    if (end.unit.activeState !== 'inactive') return;
    const verdict = judgeJobEnd(end);
    if (verdict.is !== 'active') note(`muster tried to start ${unit}, but ${verdict.detail}`);
  };
  request.job.ended.then(noteEnd, () => undefined);
  return request.job;
}

/** No unit pulls in this many others. The limit only prevents an endless loop. */
const mostUnits = 500;

/** Returns the first service of the cluster that a start of `unit` would start too. */
async function clusterServiceIn({ config, ports }: RunContext, unit: string): Promise<string | undefined> {
  const seen = new Set([unit]);
  let next = [unit];
  while (next.length > 0 && seen.size < mostUnits) {
    const details = await Promise.all(next.map(name => ports.systemd.unit(name)));
    const found = details.find(({ id }) => unitsOf(config).includes(id));
    if (found) return found.id;
    const pulledIn = details.flatMap(one => [...one.requires, ...one.requisite, ...one.bindsTo, ...one.wants]);
    next = pulledIn.filter(name => !seen.has(name) && seen.add(name));
  }
  return undefined;
}
