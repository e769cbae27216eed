/**
 * Tracks the jobs that muster has created for prerequisites. An enabled node would not have such a job, so it must not
 * keep the cluster down once muster has stopped waiting for its prerequisite.
 */
import { logError, logErrorAndUse } from '../../lib/debug-log.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import { emitWarning, type RunContext } from '../context/run-context.ts';

export function recordOwnJob({ progress }: RunContext, jobId: number, prerequisite: string): void {
  progress.earlierRuns.record('own-job', `${jobId} ${prerequisite}`);
}

/** A start that is under way goes on without its job. Returns true if systemd has cancelled a job. */
export async function cancelOwnJobs(
  context: RunContext,
  units: readonly string[],
  prerequisites: readonly string[],
): Promise<boolean> {
  const { ports, progress, unitStates } = context;
  let hasCancelled = false;
  for (const unit of units) {
    const id = unitStates.get(unit)?.job?.id;
    const isOwn = prerequisites.some(name => progress.earlierRuns.isRecorded('own-job', `${id} ${name}`));
    if (id === undefined || !isOwn || !(await ports.systemd.cancel(id).catch(logErrorAndUse(false)))) continue;
    const message = `the start of ${unit} did not end, so muster stopped waiting for it`;
    emitWarning(context, 'job-given-up', message, `see what it waits for: systemctl status ${shellQuote(unit)}`);
    await unitStates.refresh([unit]).catch(logError);
    hasCancelled = true;
  }
  return hasCancelled;
}
