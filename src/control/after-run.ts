/**
 * The last steps of `muster up`: showing a failure on the console, saving the report, and ending the retries of
 * muster.service.
 */
import { clusterDaemons } from '../cluster/units.ts';
import { keepValid } from '../config/last-valid.ts';
import type { Outcome } from '../engine/event.ts';
import type { RunResult } from '../engine/run.ts';
import { timedOut } from '../lib/async.ts';
import { logError, logErrorAndUse } from '../lib/debug-log.ts';
import { formatDuration } from '../lib/duration.ts';
import type { Ports } from '../ports.ts';
import { addRun } from '../report/history.ts';
import type { Report } from '../report/report.ts';
import { logSteps } from '../report/text/steps.ts';
import { diskLimit, type FileToRun } from './load.ts';
import type { Call } from '../cli/call.ts';
import { endBootRun } from './take-lock.ts';

/** The outcomes of `muster up` after which an administrator has to act. */
const needsSomebody: ReadonlySet<Outcome> = new Set<Outcome>(['failed', 'held', 'broken']);

/**
 * Writes a bad outcome of a boot on the console, because an administrator there cannot see the journal. A quoted log
 * line stays in the text, because users of this node cannot read the console as they can a report.
 */
export async function alertConsole({ atBoot, system }: Call, { outcome, reason, advice }: RunResult): Promise<void> {
  if (!atBoot || !needsSomebody.has(outcome)) return;
  for (const line of [`muster: ${outcome}: ${reason}`, ...logSteps(advice)]) await system.tellConsole(line);
}

/**
 * Saves the run's report, and a copy of muster.yaml that later boots use if the original is invalid. A failure to save
 * that copy is not printed, so that a full disk gives only one message.
 */
export async function keepRecords(caller: Call, report: Report, toKeep: FileToRun['toKeep']): Promise<void> {
  const adding = caller.within(diskLimit, addRun(caller.history, report));
  const keeping = toKeep && caller.system.userId === 0 && keepValid(toKeep, caller.host.files).catch(logError);
  const [added] = await Promise.all([adding, keeping && caller.within(diskLimit, keeping)]);
  if (added === timedOut)
    caller.notice('report-not-kept', { reason: `its disk did not answer within ${formatDuration(diskLimit)}` });
}

/**
 * Stops the retries of muster.service if an administrator's own `muster up` has tried to start the cluster and failed.
 * Further retries would interfere with that administrator's work.
 */
export async function leaveToAdministrator(
  caller: Call,
  outcome: Outcome,
  report: Report,
  ports: Ports,
): Promise<void> {
  if (caller.atBoot || !needsSomebody.has(outcome)) return;
  const hasStarted = report.services.some(
    service => clusterDaemons.includes(service.unit) && service.attempts.length > 0,
  );
  if (hasStarted) await endBootRun(ports).catch(logErrorAndUse(false));
}
