/** Sends one start request for the unit of a prerequisite. */
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { ObservationStatus, UnitToStart } from '../../prerequisites/condition.ts';
import { findResourceOfUnit } from '../../prerequisites/shared/left-to-resource.ts';
import {
  hasQueuedStartJob,
  isUpWithoutJob,
  SystemdError,
  type FinishedJob,
  type JobRequestResult,
  type SystemdJob,
  type SystemdRefusal,
  type UnitFacts,
} from '../../system/systemd/systemd.ts';
import type { RunContext } from '../context/run-context.ts';
import { RunStoppedError } from '../context/stop-controller.ts';
import { startsInItsTurn } from '../gate/parking/parked-prerequisite.ts';
import { reloadUnlessHarmful } from '../gate/parking/safe-reload.ts';
import { preventStopWhenUnneeded } from '../gate/parking/stop-when-unneeded.ts';
import { findClusterServicesNeededBy, listOmittableServices, requestUnitStartWithout } from '../gate/partial-start.ts';
import { findBootJobBlockingStart, waitForBootJob } from '../gate/refused-start.ts';
import { recordUnitIdsOfFile } from '../gate/unit-ids.ts';
import { classifyRefusedStart, classifyStartJobResult, findStoppingUnitBlockingStart } from '../services/start-job.ts';
import { waitUntilUnitHasNoJob } from '../services/unit-wait.ts';
import { findOneshotsToOmit, mayHaveStartedTooEarly, type PrerequisiteRequest } from './omitted-oneshots.ts';
import { recordOwnJob } from './own-jobs.ts';

/** The prerequisite for which muster starts a unit. */
export interface StartHandle extends PrerequisiteRequest {
  readonly name: string;
  /** Records why the start of the prerequisite's unit has failed, so that the prerequisite's status shows it. */
  readonly note: (text: string) => void;
  /** Reports a failure that the state of the unit does not show. */
  readonly onJobFailed: () => void;
  /** Aborts when the prerequisite is no longer watched. */
  readonly signal: AbortSignal;
}

export type StartResult =
  | { readonly is: 'queued'; readonly job: SystemdJob }
  | { readonly is: 'needs-service'; readonly service: string }
  | { readonly is: 'would-start' | 'left-to-resource' | 'refused' | 'no-job' };

const noJob: StartResult = { is: 'no-job' };

/** A unit whose device never appeared stays `inactive`, so only the result of its job shows the failure. */
export const isFailureOfJobAlone = (result: FinishedJob['result'] | undefined): boolean =>
  result === 'dependency' || result === 'timeout';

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
      if (isStartPointless(status, context)) return noJob;

      const facts = await context.ports.systemd.unit(unit);
      // systemd may have carried out a request without a reply, and the unit must not run twice.
      if (facts.conditionAt > triedBeforeRequestAt) return noJob;
      const services = await findClusterServicesNeededBy(context, facts);
      const obstacle = await findReasonAgainstRequest(context, facts, services, prerequisite);
      if (obstacle) return obstacle;

      if (facts.stopWhenUnneeded) await keepNeeded(facts.id, context);
      triedBeforeRequestAt = facts.conditionAt;
      // The request leaves out the running services, so that it cannot undo a stop that comes just before it.
      const omitted = [...listOmittableServices(context.config, facts), ...services.map(({ id }) => id)];
      return await startUnit(context, { facts, omitted, check }, prerequisite);
    } catch (error) {
      if (signal.aborted || error instanceof RunStoppedError) return noJob;
      if (!(error instanceof SystemdError)) throw error;
      if (error.isTransient) continue;
      note(`muster could not start ${unit}: ${error.message}`);
      return noJob;
    }
  }
}

async function findReasonAgainstRequest(
  context: RunContext,
  facts: UnitFacts,
  services: readonly UnitFacts[],
  { note, signal }: StartHandle,
): Promise<StartResult | undefined> {
  if (services.includes(facts)) {
    note(`muster starts ${facts.name} only in its turn among the services`);
    return noJob;
  }
  const missing = services.find(service => !isUpWithoutJob(service));
  if (missing) {
    note(`muster starts ${facts.name} only once ${missing.id} runs, which it pulls in`);
    return { is: 'needs-service', service: missing.id };
  }
  if (await findResourceOfUnit(facts, context.ports, signal)) return { is: 'left-to-resource' };
  if (context.dryRun) return { is: 'would-start' };
  return (await startsInItsTurn(facts, context)) ? noJob : undefined;
}

/** A dry run also promises no start that cannot help, as of a masked unit. */
function isStartPointless(status: ObservationStatus, { dryRun }: RunContext): boolean {
  return status === 'met' || (dryRun && status === 'broken');
}

interface PlannedStart extends Pick<UnitToStart, 'check'> {
  readonly facts: UnitFacts;
  readonly omitted: readonly string[];
}

async function startUnit(
  context: RunContext,
  { facts, omitted, check }: PlannedStart,
  prerequisite: StartHandle,
): Promise<StartResult> {
  const { note, signal } = prerequisite;
  const { name: unit } = facts;
  const sendRequest = async (): Promise<JobRequestResult | undefined> => {
    const finished = await findOneshotsToOmit(context, facts, prerequisite);
    // An earlier job may have ended meanwhile, and the unit must not run twice.
    if ((await check(signal)).status === 'met') return undefined;
    // The retries would otherwise use up the start limit of the unit.
    if (prerequisite.isRetry && facts.activeState === 'failed')
      await context.ports.systemd.resetFailed(unit).catch(logError);
    return requestUnitStartWithout([...omitted, ...finished], context, facts, signal);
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
      // systemd announces the repair of the unit itself, but not that of a dependency.
      return facts.loadState === 'loaded' ? { is: 'refused' } : noJob;
    }
    request = await sendRequest();
  }

  if (request === undefined) return noJob;
  if (!hasQueuedStartJob(facts)) recordOwnJob(context, request.job, prerequisite.name);

  const noteEnd = (end: FinishedJob) => {
    // Explain a failed start only if the unit is `inactive`. If it is `failed`, the prerequisite's check already
    // reports that.
    if (end.unit.activeState !== 'inactive') return;
    if (isFailureOfJobAlone(end.result)) prerequisite.onJobFailed();
    const verdict = classifyStartJobResult(end);
    if (verdict.is !== 'active') note(`muster tried to start ${unit}, but ${verdict.detail}`);
  };
  request.job.ended.then(noteEnd, logError);
  return { is: 'queued', job: request.job };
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
