/**
 * Helps a prerequisite to become met while muster waits. It starts units that have `start: true`, and repeats actions
 * such as an iSCSI login.
 */
import { createAbortScope, ignoreAbort, timedOut, untilAborted, withTimeout } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { ObservationStatus, PrerequisiteAction, UnitToStart } from '../../prerequisites/condition.ts';
import { findResourceOfUnit } from '../../prerequisites/shared/left-to-resource.ts';
import { skipOneshotsUnit } from '../../system/muster-units.ts';
import { ignoreSystemdError } from '../../system/systemd/retry.ts';
import {
  hasQueuedStartJob,
  isAutoRestartPending,
  isInactive,
  SystemdError,
  type FinishedJob,
  type JobRequestResult,
  type Systemd,
  type SystemdJob,
  type SystemdRefusal,
  type UnitFacts,
  type UnitState,
} from '../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../system/systemd/unit-graph.ts';
import { isBootRun, wasRestartedBySystemd, type RunContext } from '../context/run-context.ts';
import { RunStoppedError } from '../context/stop-controller.ts';
import { startsInItsTurn } from '../gate/parking/parked-prerequisite.ts';
import { reloadUnlessHarmful } from '../gate/parking/safe-reload.ts';
import { preventStopWhenUnneeded } from '../gate/parking/stop-when-unneeded.ts';
import { findBootJobBlockingStart, waitForBootJob } from '../gate/refused-start.ts';
import { findClusterServiceNeededBy, listOmittableServices, requestUnitStartWithout } from '../gate/partial-start.ts';
import { listUnitsRequestedWith } from '../gate/stops/stop-markers.ts';
import { isDownByRequest } from '../gate/stops/stopped-requirement.ts';
import { mayHaveBeenStopped } from '../gate/stops/stopped-units.ts';
import { recordUnitIdsOfFile } from '../gate/unit-ids.ts';
import {
  classifyRefusedStart,
  classifyStartJobResult,
  findStoppingUnitBlockingStart,
  inferJobEnd,
} from '../services/start-job.ts';
import { waitUntilUnitHasNoJob } from '../services/unit-wait.ts';
import { findOneshotsToOmit, mayHaveStartedTooEarly, type PrerequisiteRequest } from './omitted-oneshots.ts';

/** The prerequisite for which muster starts a unit or repeats an action. */
interface PrerequisiteHandle extends PrerequisiteRequest {
  /** Records why the start of the prerequisite's unit has failed, so that the prerequisite's status shows it. */
  readonly note: (text: string) => void;
  /**
   * False while muster waits for no prerequisite. muster then repeats no start or action, because a new systemd job
   * could only delay the cluster.
   */
  readonly isAwaited: () => boolean;
  /** Aborts when the prerequisite is no longer watched. */
  readonly signal: AbortSignal;
}

export type StartHandle = Omit<PrerequisiteHandle, 'isAwaited'>;

/** It is undefined if no job was created for any other reason. */
type StartResult = SystemdJob | 'would-start' | 'left-to-resource' | undefined;

/**
 * The first pause before muster starts a prerequisite's failed unit again. The pauses stay within systemd's default
 * start limit, yet recovered storage is used within half a minute.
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
 * Starts the unit of a prerequisite with `start: true`, unless the prerequisite is met, or the unit needs the
 * cluster or belongs to it. Resolves once muster has requested the start or decided against it. At boot, muster starts the unit again
 * after each failure, and after `systemctl isolate` has stopped it.
 */
export async function startPrerequisiteUnit(
  context: RunContext,
  toStart: UnitToStart,
  prerequisite: PrerequisiteHandle,
): Promise<'would-start' | undefined> {
  const started = await startUnitOnce(context, toStart, prerequisite);
  if (started === 'would-start') return started;
  if (isBootRun(context))
    startAfterFailures(context, toStart, prerequisite, started).catch(ignoreAbort(prerequisite.signal));
  return undefined;
}

async function startAfterFailures(
  context: RunContext,
  toStart: UnitToStart,
  prerequisite: PrerequisiteHandle,
  firstStart: StartResult,
): Promise<void> {
  const { signal } = prerequisite;
  let started = firstStart;
  for (let pause = firstRetryDelayMs; ; pause = Math.min(maxRetryDelayMs, 2 * pause)) {
    const requestedAt = context.ports.clock.now();
    const ended = typeof started === 'object' ? started.ended.catch(logError) : undefined;
    const end = ended && (await untilAborted(ended, signal));
    // The first request may have left out a scan that the condition of the unit needs.
    const mayLackScan = started === firstStart && wasSkipped(end) && mayHaveStartedTooEarly(context, prerequisite);
    // The resource may start on this node, or the peers may bring a CIB without it.
    const due =
      mayLackScan || started === 'left-to-resource'
        ? 'after-pause'
        : await waitUntilStartIsDue(context, toStart.unit, { requestedAt, end }, signal);

    if (due === 'after-pause') await context.ports.clock.sleep(pause, signal);
    while (!prerequisite.isAwaited() || (await wouldUndoStop(context, toStart.unit, prerequisite, requestedAt)))
      await context.ports.clock.sleep(pause, signal);
    started = await startUnitOnce(context, toStart, { ...prerequisite, isRetry: true });
  }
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
    const hasGoneDown = facts.activeState === 'inactive' && facts.job === undefined && facts.activeExitAt > since;
    if (!hasGoneDown || facts.stopWhenUnneeded || !mayHaveBeenStopped(await systemd.details(facts.name))) continue;
    if (await isDownByRequest(facts, facts.activeExitAt, [], systemd)) return facts.name;
  }
  return undefined;
}

/** A unit that has just appeared gets no pause, because a later request could undo somebody's stop. */
type StartTime = 'now' | 'after-pause';

/**
 * Resolves when the unit has failed or appeared, or an isolate has stopped it. A restarted muster.service may last long,
 * so there it also resolves after each deadline, as a restart would. That repeats a start that systemd has refused or
 * somebody has cancelled.
 */
async function waitUntilStartIsDue(
  context: RunContext,
  unit: string,
  { requestedAt, end }: { readonly requestedAt: Milliseconds; readonly end: FinishedJob | undefined },
  signal: AbortSignal,
): Promise<StartTime> {
  const result = end?.result === 'lost' ? (await inferJobEnd(context, end, requestedAt)).result : end?.result;
  // A unit whose device never appeared stays `inactive`, so only its job shows the failure.
  if (result === 'dependency' || result === 'timeout') return 'after-pause';

  const { unitStates, config, ports } = context;
  using listening = createAbortScope(signal);
  const due = Promise.withResolvers<StartTime>();
  unitStates.follow([unit]).catch(logError);
  const checkForIsolate = async (): Promise<void> => {
    if (await hasIsolatedSince(context, requestedAt)) due.resolve('after-pause');
  };
  unitStates.when(unit, isInactive, () => void checkForIsolate().catch(logError), listening.signal);
  const resolveWhenLoaded = (): void =>
    unitStates.when(
      unit,
      state => state.loadState === 'loaded',
      () => due.resolve('now'),
      listening.signal,
    );
  unitStates.when(unit, state => state.loadState === 'not-found', resolveWhenLoaded, listening.signal);
  // A cancelled job means that somebody has stopped the unit, although a oneshot then shows as failed.
  if (result !== 'canceled') {
    const hasFailed = (state: UnitState): boolean => state.activeState === 'failed' && !isAutoRestartPending(state);
    unitStates.when(unit, hasFailed, () => due.resolve('after-pause'), listening.signal);
  }
  const limit = wasRestartedBySystemd(context) ? config.deadline : Infinity;
  const time = await withTimeout(due.promise, limit, ports.clock, signal);
  return time === timedOut ? 'after-pause' : time;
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

/** Asks systemd once to start a prerequisite's unit. Waits while D-Bus is down. */
export async function startUnitOnce(
  context: RunContext,
  { unit, check }: UnitToStart,
  prerequisite: StartHandle,
): Promise<StartResult> {
  const { note, signal } = prerequisite;
  let triedBeforeRequestAt: Milliseconds = Infinity;
  for (;;) {
    try {
      const { status } = await check(signal);
      if (isStartPointless(status, context)) return undefined;

      const facts = await context.ports.systemd.unit(unit);
      // systemd may have carried out a request without a reply, and the unit must not run twice.
      if (facts.conditionAt > triedBeforeRequestAt) return undefined;
      const cluster = await findClusterServiceNeededBy(context, facts);
      if (cluster !== undefined) note(`muster does not start ${unit}: it would bring up ${cluster} with it`);
      else if (await findResourceOfUnit(facts, context.ports, signal)) return 'left-to-resource';
      else if (context.dryRun) return 'would-start';
      else if (!(await startsInItsTurn(facts, context))) {
        if (facts.stopWhenUnneeded) await keepNeeded(facts.id, context);
        triedBeforeRequestAt = facts.conditionAt;
        return await startUnit(context, facts, check, prerequisite);
      }
    } catch (error) {
      if (signal.aborted || error instanceof RunStoppedError) return undefined;
      if (!(error instanceof SystemdError)) throw error;
      if (error.isTransient) continue;
      note(`muster could not start ${unit}: ${error.message}`);
    }
    return undefined;
  }
}

/** A dry run also promises no start that cannot help, as of a masked unit. */
function isStartPointless(status: ObservationStatus, { dryRun }: RunContext): boolean {
  return status === 'met' || (dryRun && status === 'broken');
}

async function startUnit(
  context: RunContext,
  facts: UnitFacts,
  check: UnitToStart['check'],
  prerequisite: StartHandle,
): Promise<SystemdJob | undefined> {
  const { note, signal } = prerequisite;
  const { name: unit } = facts;
  const sendRequest = async (): Promise<JobRequestResult | undefined> => {
    const finished = await findOneshotsToOmit(context, facts, prerequisite);
    // An earlier job may have ended meanwhile, and the unit must not run twice.
    if ((await check(signal)).status === 'met') return undefined;
    return requestUnitStartWithout(
      [...listOmittableServices(context.config, facts), ...finished],
      context,
      facts,
      signal,
    );
  };
  // A request beside the job of the boot would run the finished oneshots of that start again.
  const followsJob = hasQueuedStartJob(facts) && !mayHaveStartedTooEarly(context, prerequisite);
  let request = followsJob ? { job: await context.ports.systemd.follow(unit) } : await sendRequest();
  while (request && 'refused' in request) {
    const stoppingUnit = await findStoppingUnitBlockingStart(context, request.refused);
    if (stoppingUnit !== undefined) {
      note(`muster starts ${unit} as soon as ${stoppingUnit} has stopped`);
      await waitUntilUnitHasNoJob(context, stoppingUnit, Infinity, signal);
    } else if (!(await waitIfBootHasRefused(context, request.refused, signal))) {
      note(`muster could not start ${unit}, because ${classifyRefusedStart(unit, request.refused).detail}`);
      return undefined;
    }
    request = await sendRequest();
  }

  if (request === undefined) return undefined;

  const noteEnd = (end: FinishedJob) => {
    // Explain a failed start only if the unit is `inactive`. If it is `failed`, the prerequisite's check already
    // reports that.
    if (end.unit.activeState !== 'inactive') return;
    const verdict = classifyStartJobResult(end);
    if (verdict.is !== 'active') note(`muster tried to start ${unit}, but ${verdict.detail}`);
  };
  request.job.ended.then(noteEnd, logError);
  return request.job;
}

async function waitIfBootHasRefused(
  context: RunContext,
  refusal: SystemdRefusal,
  signal: AbortSignal,
): Promise<boolean> {
  const blocker = await findBootJobBlockingStart(context, refusal);
  return blocker !== undefined && (await waitForBootJob(context, blocker, Infinity, signal));
}

async function keepNeeded(unit: string, context: RunContext): Promise<void> {
  const { ports } = context;
  // The script ends corosync's stop marker if its record of the file lacks this unit.
  await recordUnitIdsOfFile(context);
  const awaitsReload = await preventStopWhenUnneeded([unit], ports);
  if (awaitsReload) await reloadUnlessHarmful(ports).catch(logError);
}
