/**
 * Helps a prerequisite to become met while muster waits. It starts units that have `start: true`, and repeats actions
 * such as an iSCSI login.
 */
import { createAbortScope, ignoreAbort, timedOut, untilAborted, withTimeout } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { PrerequisiteAction, UnitToStart } from '../../prerequisites/condition.ts';
import { skipOneshotsUnit } from '../../system/muster-units.ts';
import { ignoreSystemdError } from '../../system/systemd/retry.ts';
import {
  isAutoRestartPending,
  isInactive,
  isUpWithoutJob,
  type FinishedJob,
  type Systemd,
  type UnitFacts,
  type UnitState,
} from '../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../system/systemd/unit-graph.ts';
import { isBootRun, wasRestartedBySystemd, type RunContext } from '../context/run-context.ts';
import { listUnitsRequestedWith } from '../gate/stops/stop-markers.ts';
import { isDownByRequest } from '../gate/stops/stopped-requirement.ts';
import { mayHaveBeenStopped } from '../gate/stops/stopped-units.ts';
import { classifyStartJobResult, inferJobEnd } from '../services/start-job.ts';
import { waitForUnitState } from '../services/unit-wait.ts';
import { isFailureOfJobAlone, startUnitOnce, type StartHandle, type StartResult } from './prerequisite-request.ts';

/** The prerequisite for which muster starts a unit or repeats an action. */
interface PrerequisiteHandle extends StartHandle {
  /**
   * False while muster waits for no prerequisite. muster then repeats no start or action, because a new systemd job
   * could only delay the cluster.
   */
  readonly isAwaited: () => boolean;
}

/**
 * The first pause before muster starts a prerequisite's failed unit again. The pauses stay within the default
 * start limit of its dependencies, yet recovered storage is used within half a minute.
 */
const firstRetryDelayMs: Milliseconds = 2000;
const maxRetryDelayMs: Milliseconds = 10_000;
const actionIntervalMs: Milliseconds = 5000;

/**
 * Repeats an action that helps a prerequisite, such as an iSCSI login and scan, until the signal aborts. It continues
 * after the prerequisite is met, because a LUN may still be missing.
 */
export async function repeatPrerequisiteAction(
  { ports }: RunContext,
  action: PrerequisiteAction,
  { isAwaited, signal }: PrerequisiteHandle,
  isMet: boolean,
): Promise<void> {
  if (!isMet) await action(signal);
  for (;;) {
    await ports.clock.sleep(actionIntervalMs, signal);
    if (isAwaited()) await action(signal);
  }
}

/**
 * Starts the unit of a prerequisite with `start: true`, unless the prerequisite is met or the unit belongs to the cluster.
 * Resolves once muster has requested the start, postponed it or decided against it.
 */
export async function startPrerequisiteUnit(
  context: RunContext,
  toStart: UnitToStart,
  prerequisite: PrerequisiteHandle,
): Promise<'would-start' | undefined> {
  const started = await startUnitOnce(context, toStart, prerequisite);
  if (started.is === 'would-start') return started.is;
  if (!context.dryRun) continueStart(context, toStart, prerequisite, started).catch(ignoreAbort(prerequisite.signal));
  return undefined;
}

async function continueStart(
  context: RunContext,
  toStart: UnitToStart,
  prerequisite: PrerequisiteHandle,
  firstStart: StartResult,
): Promise<void> {
  const started = await startOnceServicesRun(context, toStart, prerequisite, firstStart);
  if (isBootRun(context)) await startAfterFailures(context, toStart, prerequisite, started);
}

/** A request would bring up the services of the file that the unit needs, so it waits until they run. */
async function startOnceServicesRun(
  context: RunContext,
  toStart: UnitToStart,
  prerequisite: PrerequisiteHandle,
  firstStart: StartResult,
): Promise<StartResult> {
  const { signal } = prerequisite;
  const waitsWhile = (state: UnitState): boolean => !isUpWithoutJob(state);
  let started = firstStart;
  while (started.is === 'needs-service') {
    await waitForUnitState(context, { unit: started.service, waitsWhile, deadlineAt: Infinity }, signal).catch(
      ignoreSystemdError,
    );
    do await context.ports.clock.sleep(firstRetryDelayMs, signal);
    while (!prerequisite.isAwaited());
    started = await startUnitOnce(context, toStart, prerequisite);
  }
  return started;
}

async function startAfterFailures(
  context: RunContext,
  toStart: UnitToStart,
  prerequisite: PrerequisiteHandle,
  firstStart: StartResult,
): Promise<void> {
  const { signal } = prerequisite;
  const retry: PrerequisiteHandle = { ...prerequisite, isRetry: true };
  let started = firstStart;
  for (let pause = firstRetryDelayMs; ; pause = Math.min(maxRetryDelayMs, 2 * pause)) {
    const requestedAt = context.ports.clock.now();
    const end = started.is === 'queued' ? await untilAborted(started.job.ended.catch(logError), signal) : undefined;
    const due = needsPolling(started, end, prerequisite)
      ? 'after-pause'
      : await waitUntilStartIsDue(context, toStart.unit, { requestedAt, end }, signal);

    if (due === 'after-pause') await context.ports.clock.sleep(pause, signal);
    // A partial request would run the other dependencies again before systemd refuses it.
    while (
      started.is === 'refused' &&
      (await hasUnloadableRequirement(toStart.unit, context).catch(ignoreSystemdError))
    )
      await context.ports.clock.sleep(pause, signal);
    while (!prerequisite.isAwaited() || (await wouldUndoStop(context, toStart.unit, prerequisite, requestedAt)))
      await context.ports.clock.sleep(pause, signal);
    started = await startOnceServicesRun(context, toStart, retry, await startUnitOnce(context, toStart, retry));
  }
}

async function hasUnloadableRequirement(unit: string, { ports }: RunContext): Promise<boolean> {
  const readUnit = createCachedUnitReader(ports.systemd);
  const needed = await findReachableUnits([unit], readUnit, facts =>
    isUpWithoutJob(facts) ? [] : [...facts.requires, ...facts.bindsTo],
  );
  const all = await Promise.all([...needed].map(readUnit));
  return all.some(facts => facts.loadState !== 'loaded' && isInactive(facts));
}

/** True if no signal would announce that a further request can help. */
function needsPolling(started: StartResult, end: FinishedJob | undefined, { isRequired }: StartHandle): boolean {
  // The resource may start on this node, or the peers may bring a CIB without it.
  if (started.is === 'left-to-resource') return true;
  return started.is === 'refused' || (isRequired && wasSkipped(end));
}

function wasSkipped(end: FinishedJob | undefined): boolean {
  if (end?.unit.activeState !== 'inactive') return false;
  return end.result === 'assert' || (end.result === 'done' && classifyStartJobResult(end).is !== 'active');
}

/**
 * Somebody may stop a dependency of a failing unit in order to repair it. That stop counts for one deadline, as a stop
 * of the unit itself does.
 */
async function wouldUndoStop(
  context: RunContext,
  unit: string,
  { note }: PrerequisiteHandle,
  requestedAt: Milliseconds,
): Promise<boolean> {
  const since = Math.max(requestedAt, context.ports.clock.now() - context.config.deadline);
  const findStop = async (): Promise<string | undefined> => {
    const stopped = await findDependencyStoppedSince(unit, since, context.ports.systemd);
    return stopped === undefined || (await hasIsolatedSince(context, requestedAt)) ? undefined : stopped;
  };
  const stopped = await findStop().catch(ignoreSystemdError);
  if (stopped === undefined) return false;
  note(`muster has paused its retries of ${unit}, because somebody has stopped ${stopped}`);
  return true;
}

async function findDependencyStoppedSince(
  unit: string,
  since: Milliseconds,
  systemd: Systemd,
): Promise<string | undefined> {
  const readUnit = createCachedUnitReader(systemd);
  const [, ...dependencies] = await findReachableUnits([unit], readUnit, listUnitsRequestedWith);
  for (const facts of await Promise.all(dependencies.map(readUnit))) {
    if (!hasGoneDownSince(facts, since) || facts.stopWhenUnneeded) continue;
    if (!mayHaveBeenStopped(await systemd.details(facts.name))) continue;
    if (await isDownByRequest(facts, facts.activeExitAt, [], systemd)) return facts.name;
  }
  return undefined;
}

/** A unit that has just appeared gets no pause, because a later request could undo somebody's stop. */
type StartTime = 'now' | 'after-pause';

/**
 * Resolves when the unit has failed, can be loaded, or has gone down without a request for it. A restarted muster.service
 * may last long, so there it also resolves after each deadline, which repeats a start that somebody has cancelled.
 */
async function waitUntilStartIsDue(
  context: RunContext,
  unit: string,
  { requestedAt, end }: { readonly requestedAt: Milliseconds; readonly end: FinishedJob | undefined },
  signal: AbortSignal,
): Promise<StartTime> {
  const result = end?.result === 'lost' ? (await inferJobEnd(context, end, requestedAt)).result : end?.result;
  if (isFailureOfJobAlone(result)) return 'after-pause';

  const { unitStates, config, ports } = context;
  using listening = createAbortScope(signal);
  const due = Promise.withResolvers<StartTime>();
  unitStates.follow([unit]).catch(logError);
  const checkCauseOfStop = async (): Promise<void> => {
    if (await hasIsolatedSince(context, requestedAt)) due.resolve('after-pause');
    else if (await hasSystemdStoppedSince(unit, requestedAt, ports.systemd)) due.resolve('after-pause');
  };
  unitStates.when(unit, isInactive, () => void checkCauseOfStop().catch(logError), listening.signal);
  const resolveWhenLoaded = (): void =>
    unitStates.when(
      unit,
      state => state.loadState === 'loaded',
      () => due.resolve('now'),
      listening.signal,
    );
  unitStates.when(unit, state => state.loadState !== 'loaded', resolveWhenLoaded, listening.signal);
  // A cancelled job means that somebody has stopped the unit, although a oneshot then shows as failed.
  if (result !== 'canceled') {
    const hasFailed = (state: UnitState): boolean => state.activeState === 'failed' && !isAutoRestartPending(state);
    unitStates.when(unit, hasFailed, () => due.resolve('after-pause'), listening.signal);
  }
  const limit = wasRestartedBySystemd(context) ? config.deadline : Infinity;
  const time = await withTimeout(due.promise, limit, ports.clock, signal);
  return time === timedOut ? 'after-pause' : time;
}

/** systemd stops an idle automounted file system, and a unit whose device or other dependency has gone. */
async function hasSystemdStoppedSince(unit: string, since: Milliseconds, systemd: Systemd): Promise<boolean> {
  const facts = await systemd.unit(unit);
  if (!hasGoneDownSince(facts, since)) return false;
  // A retry would not notice that somebody has stopped one of these, because the unit does not pull them in.
  const owners = [...facts.partOf, ...facts.triggeredBy.filter(name => name.endsWith('.automount'))];
  if (!(await systemd.list(owners)).every(isUpWithoutJob)) return false;
  return !(await isDownByRequest(facts, facts.activeExitAt, [], systemd));
}

function hasGoneDownSince({ activeState, job, activeExitAt }: UnitFacts, since: Milliseconds): boolean {
  return activeState === 'inactive' && job === undefined && activeExitAt > since;
}

/**
 * True if systemd has queued the jobs of the boot again while the cluster waits. Most of them merge with the jobs behind
 * the gate, but that of muster-once.service is new each time.
 */
async function hasIsolatedSince({ ports, progress }: RunContext, since: Milliseconds): Promise<boolean> {
  if (!progress.hasRequestedNothing) return false;
  const { job, conditionAt } = await ports.systemd.unit(skipOneshotsUnit);
  return job !== undefined || conditionAt > since;
}
