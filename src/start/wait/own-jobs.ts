/**
 * Tracks the jobs that muster has created for prerequisites. An enabled node would not have such a job, so it must not
 * keep the cluster down once muster has stopped waiting for its prerequisite.
 */
import { logError, logErrorAndUse } from '../../lib/debug-log.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import { hasQueuedStartJob, type Systemd, type SystemdJob } from '../../system/systemd/systemd.ts';
import { emitWarning, type RunContext } from '../context/run-context.ts';
import { isBrokenOrLate, type WaitStatusByPrerequisite } from './decide-wait.ts';

export function recordOwnJob({ progress }: RunContext, job: SystemdJob, prerequisite: string): void {
  const name = `${job.id} ${prerequisite}`;
  progress.earlierRuns.record('own-job', name);
  job.ended.then(() => progress.earlierRuns.forget('own-job', name), logError);
}

/** A start that is under way goes on without its job. Returns true if systemd has cancelled a job. */
export async function cancelOwnJobs(
  context: RunContext,
  units: readonly string[],
  statuses: WaitStatusByPrerequisite,
  isDeadline: boolean,
): Promise<boolean> {
  const { ports, progress, unitStates } = context;
  const givenUp = [...statuses].filter(([, { is }]) => isDeadline || is === 'skipped' || isBrokenOrLate(is));
  let hasCancelled = false;
  for (const unit of units) {
    const id = unitStates.get(unit)?.job?.id;
    const isOwn = givenUp.some(([name]) => progress.earlierRuns.isRecorded('own-job', `${id} ${name}`));
    if (id === undefined || !isOwn) continue;
    if (!isDeadline && (await wouldCancelOtherJobs(unit, ports.systemd))) continue;
    if (!(await ports.systemd.cancel(id).catch(logErrorAndUse(false)))) continue;

    const message = `the start of ${unit} did not end, so muster stopped waiting for it`;
    emitWarning(context, 'job-given-up', message, `see what it waits for: systemctl status ${shellQuote(unit)}`);
    await unitStates.refresh([unit]).catch(logError);
    hasCancelled = true;
  }
  return hasCancelled;
}

async function wouldCancelOtherJobs(unit: string, systemd: Systemd): Promise<boolean> {
  const { requiredBy, boundBy } = await systemd.unit(unit);
  return (await systemd.list([...requiredBy, ...boundBy])).some(hasQueuedStartJob);
}
