/**
 * The last steps of `muster up`: showing a failure on the console, saving the report, and ending the retries of
 * muster.service.
 */
import { clusterDaemons } from '../cluster/units.ts';
import { keepValid } from '../config/last-valid.ts';
import type { Outcome } from '../engine/event.ts';
import type { RunResult } from '../engine/end-run.ts';
import { timedOut } from '../lib/async.ts';
import { logError, logErrorAndUse } from '../lib/debug-log.ts';
import { formatDuration } from '../lib/duration.ts';
import type { Ports } from '../ports.ts';
import { addRun } from '../report/history.ts';
import { renderJson, type Report } from '../report/report.ts';
import { logSteps } from '../report/text/steps.ts';
import { diskLimit, type FileToRun } from './load.ts';
import type { Call } from '../cli/call.ts';
import { endBootRun } from './take-lock.ts';
import { removeLoginMessage } from '../gate/pointers.ts';
import { noteGoodStart } from '../checks/boot/good-start.ts';
import { endsWell } from '../engine/ending.ts';
import { continuesBoot } from '../report/boot-so-far.ts';
import { renderText } from '../report/text/report.ts';
import { toReport } from '../report/to-report.ts';
import { wholeBoot } from '../report/whole-boot.ts';
import { refreshAfterRun } from '../cli/refresh.ts';
import type { FinishedRun } from '../cli/wait-start-verify.ts';

type RecordRunContext = Pick<
  Call<{ dryRun?: true }>,
  | 'options'
  | 'system'
  | 'host'
  | 'bus'
  | 'atBoot'
  | 'usesBootFile'
  | 'givenFile'
  | 'history'
  | 'notice'
  | 'printProgress'
  | 'within'
>;

/** The outcomes of `muster up` after which an administrator has to act. */
const needsAdministrator: ReadonlySet<Outcome> = new Set<Outcome>(['failed', 'held', 'broken']);

/** Makes the report of a run, and leaves on the node what administrators and later runs need to know of it. */
export async function recordRun(
  context: RecordRunContext,
  { result, outputs, reloader }: FinishedRun,
  file: FileToRun,
  ports: Ports,
): Promise<Report> {
  const { dryRun } = context.options;
  const hasSucceeded = endsWell(result);
  if (hasSucceeded && !dryRun && context.bus === 'system') await removeLoginMessage(ports);

  const report = toReport(outputs.state);
  if (report === undefined) throw new Error('the run told nothing of itself');
  await alertConsole(context, result);
  if (dryRun) return report;

  const validSources = reloader.reloadedSources ?? file.toKeep;
  await saveReportAndFile(context, report, context.usesBootFile ? validSources : undefined);
  if (result.outcome !== 'interrupted' && !result.lostSystemd) await refreshAfterRun(context, ports);
  if (hasSucceeded && context.usesBootFile) await context.within(diskLimit, noteGoodStart(file.config, ports, report));
  if (!context.atBoot) await stopRetriesAfterManualFailure(result.outcome, report, ports);
  return report;
}

/** The journal gets no text report, because the run has already logged the same facts line by line. */
export function printRunReport(context: Pick<Call, 'console' | 'print'>, report: Report, result: RunResult): void {
  const shown = endsWell(result) && continuesBoot(report) ? wholeBoot(report) : report;
  if (context.console.errIsJournal) context.print(report, { json: renderJson });
  else context.print(report, { json: renderJson, text: (_, style) => renderText(shown, style) });
}

/**
 * Writes a bad outcome of a boot on the console, because an administrator there cannot see the journal. A quoted log
 * line stays in the text, because users of this node cannot read the console as they can a report.
 */
async function alertConsole(
  { atBoot, system }: Pick<Call, 'system' | 'atBoot'>,
  { outcome, reason, advice }: RunResult,
): Promise<void> {
  if (!atBoot || !needsAdministrator.has(outcome)) return;
  for (const line of [`muster: ${outcome}: ${reason}`, ...logSteps(advice)]) await system.writeToSystemConsole(line);
}

/**
 * Saves the run's report, and a copy of muster.yaml that later boots use if the original is invalid. A failure to save
 * that copy is not printed, so that a full disk gives only one message.
 */
async function saveReportAndFile(
  context: Pick<Call, 'system' | 'host' | 'history' | 'notice' | 'within'>,
  report: Report,
  toKeep: FileToRun['toKeep'],
): Promise<void> {
  const adding = context.within(diskLimit, addRun(context.history, report));
  const savesFile = toKeep !== undefined && context.system.userId === 0;
  const savingFile = savesFile
    ? context.within(diskLimit, keepValid(toKeep, context.host.files).catch(logError))
    : undefined;
  const [added] = await Promise.all([adding, savingFile]);
  if (added === timedOut)
    context.notice('report-not-kept', { reason: `its disk did not answer within ${formatDuration(diskLimit)}` });
}

/**
 * Stops the retries of muster.service if an administrator's own `muster up` has tried to start the cluster and failed.
 * Further retries would interfere with that administrator's work.
 */
async function stopRetriesAfterManualFailure(outcome: Outcome, report: Report, ports: Ports): Promise<void> {
  if (!needsAdministrator.has(outcome)) return;
  const hasStarted = report.services.some(
    service => clusterDaemons.includes(service.unit) && service.attempts.length > 0,
  );
  if (hasStarted) await endBootRun(ports).catch(logErrorAndUse(false));
}
