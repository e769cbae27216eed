/** Explains why a service has not started: first for one attempt, and then as the result of the run. */
import { getUnitInvocation, readFinalUnitLog } from '../../cluster/logs/unit-log.ts';
import { formatLabelledList, joinClauses } from '../../lib/text/phrasing.ts';
import type { FinishedJob } from '../../system/systemd/systemd.ts';
import type { RunContext } from '../context/run-context.ts';
import { createUnitFailureEnding, type RunEnding } from '../run/ending.ts';
import { appendExitReasonFromLog } from '../verify/service-failure.ts';
import { explainPermanentSbdFailure } from './sbd-failure.ts';
import { createUnretryableFailure, findInactiveDependencies, type StartFailure } from './start-job.ts';

interface FailedAttempt {
  readonly end: FinishedJob;
  readonly verdict: StartFailure;
  /** When the attempt began, by the wall clock. */
  readonly since: Date;
  readonly pacemakerNote: string | undefined;
}

/** Adds the failed dependencies and the log to the verdict. */
export async function explainFailedAttempt(
  context: RunContext,
  { end, verdict, since, pacemakerNote }: FailedAttempt,
): Promise<{ readonly failure: StartFailure; readonly log: readonly string[] }> {
  const { ports } = context;
  const down = end.result === 'dependency' ? await findInactiveDependencies(context, end) : [];

  const failed = down.find(({ activeState }) => activeState === 'failed');
  // If a dependency has failed, show the log of that dependency, because the service's own log shows nothing wrong.
  const source = failed ? await ports.systemd.details(failed.id) : end.unit;
  const invocation = { ...getUnitInvocation(source, context.identity.bootId), since };
  // If systemd skipped the start because of an unmet Condition…=, no process ran, so there is no log to read.
  const log = source.conditionResult ? await readFinalUnitLog(ports, invocation, context.finished) : [];

  const culprits = down.map(({ id, activeState }) => `${id} (${activeState})`);
  const summary = verdict.detail + formatLabelledList(':', culprits);
  const sbdReason = await explainPermanentSbdFailure(context, down, since);
  const reason = sbdReason ? `${summary}, because ${sbdReason}` : summary;
  const detail = appendExitReasonFromLog(joinClauses(reason, pacemakerNote), source.id, log);
  return { failure: sbdReason ? createUnretryableFailure(detail) : { ...verdict, detail }, log };
}

export function describeFailedStart(
  unit: string,
  { is, detail, outcome = 'failed', reasonCode }: StartFailure,
  retryBlocker?: RunEnding,
): RunEnding {
  // If an unmet prerequisite has prevented the retry, report that prerequisite first, because it may also have caused
  // the failed start.
  const notAgain = `${unit} was not started again; it had not started, because ${detail}`;
  if (retryBlocker) return { ...retryBlocker, reason: `${retryBlocker.reason}, so ${notAgain}` };
  if (outcome !== 'late')
    return {
      ...createUnitFailureEnding(unit, `${unit} did not start, because ${detail}`),
      outcome,
      reasonCode,
      hopeless: is === 'hopeless',
    };

  const advice = 'see what it waits for: systemctl list-jobs --before';
  return { ...createUnitFailureEnding(unit, `${unit} has not started yet, because ${detail}`), outcome, advice };
}
