/**
 * The last steps of `muster up`: showing a failure on the console, saving the report, and ending the retries of
 * muster.service.
 */
import { recordGoodStart } from '../../advice/next-boot/last-start/good-start.ts';
import { clusterDaemonUnits } from '../../cluster/unit-names.ts';
import { saveLastValidConfig } from '../../config/load/last-valid-copy.ts';
import { timedOut } from '../../lib/async.ts';
import { logError, logErrorAndUse } from '../../lib/debug-log.ts';
import { formatDuration } from '../../lib/duration.ts';
import { continuesUnfinishedBoot } from '../../report/boot/boot-summary.ts';
import { buildWholeBootReport } from '../../report/boot/whole-boot.ts';
import { buildReport } from '../../report/build-report.ts';
import { appendRunToHistory } from '../../report/history/store.ts';
import { renderJsonReport, type Report } from '../../report/json-report.ts';
import { formatAdviceForLog } from '../../report/text/remedy-steps.ts';
import { renderTextReport } from '../../report/text/report.ts';
import type { RunOutcome } from '../../start/events/run-event.ts';
import { removeLoginMessage } from '../../start/gate/login-message.ts';
import { isReloadHarmful } from '../../start/gate/parking/safe-reload.ts';
import type { RunResult } from '../../start/run/end-run.ts';
import { isRetriedAtBoot, isSuccessfulEnding } from '../../start/run/ending.ts';
import type { Ports } from '../../system/ports.ts';
import { refreshDropInsAfterRun } from '../install/refresh.ts';
import type { CommandContext } from '../shared/command-context.ts';
import { stopMusterServiceIfStarting } from '../shared/lock.ts';
import { diskAccessTimeoutMs, type LoadedRunConfig } from '../shared/require-config.ts';
import type { FinishedRun } from './wait-start-verify.ts';

type RecordRunContext = Pick<
  CommandContext<{ dryRun?: true }>,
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
const needsAdministrator: ReadonlySet<RunOutcome> = new Set<RunOutcome>(['failed', 'held', 'broken']);

/** Makes the report of a run, and leaves on the node what administrators and later runs need to know of it. */
export async function recordFinishedRun(
  context: RecordRunContext,
  { result, outputs, reloader }: FinishedRun,
  file: LoadedRunConfig,
  ports: Ports,
): Promise<Report> {
  const { dryRun } = context.options;
  const hasSucceeded = isSuccessfulEnding(result);
  if (hasSucceeded && !dryRun && context.bus === 'system') await removeLoginMessage(ports);

  const report = buildReport(outputs.state);
  if (report === undefined) throw new Error('the run told nothing of itself');
  await alertConsole(context, result);
  if (dryRun) return report;

  const validSources = reloader.reloadedSources ?? file.toKeep;
  await saveReportAndFile(context, report, context.usesBootFile ? validSources : undefined);
  if (await mayRefreshDropIns(context, result, ports)) await refreshDropInsAfterRun(context, ports);
  if (hasSucceeded && context.usesBootFile)
    await context.within(diskAccessTimeoutMs, recordGoodStart(file.config, ports, report));
  if (!context.atBoot) await stopRetriesAfterManualFailure(result, report, ports);
  return report;
}

/** The last run has to load the stop order in any case. An earlier one leaves a harmful reload to the next. */
async function mayRefreshDropIns({ atBoot }: RecordRunContext, result: RunResult, ports: Ports): Promise<boolean> {
  if (result.outcome === 'interrupted' || result.lostSystemd) return false;
  const hasNextRun = atBoot && isRetriedAtBoot(result);
  return !hasNextRun || !(await isReloadHarmful(ports));
}

/** Records a run whose process died after its end, and returns the exit status of that run. */
export async function completeEndedRun(
  context: RecordRunContext,
  report: Report,
  file: LoadedRunConfig,
  ports: Ports,
): Promise<number> {
  context.system.writeHeartbeat('ended');
  const { outcome, reason, advice } = report;
  const message = `muster died after its run had ended (${outcome}), and does not repeat it; see: muster status`;
  context.printProgress(message);
  await context.system.notify?.([`STATUS=${message}`]);
  if (outcome !== null) await alertConsole(context, { outcome, reason, advice });
  if (report.exitCode === 0) await removeLoginMessage(ports);
  // The same error may have ended the last process, and another crash would only bring the next restart.
  await saveReportAndFile(context, report, context.usesBootFile ? file.toKeep : undefined).catch(logError);
  await refreshDropInsAfterRun(context, ports);
  return report.exitCode ?? 1;
}

/** The journal gets no text report, because the run has already logged the same facts line by line. */
export function printRunReport(
  context: Pick<CommandContext, 'console' | 'print'>,
  report: Report,
  result: RunResult,
): void {
  const shown = isSuccessfulEnding(result) && continuesUnfinishedBoot(report) ? buildWholeBootReport(report) : report;
  if (context.console.errIsJournal) context.print(report, { json: renderJsonReport });
  else context.print(report, { json: renderJsonReport, text: (_, style) => renderTextReport(shown, style) });
}

/**
 * Writes a bad outcome of a boot on the console, because an administrator there cannot see the journal. A quoted log
 * line stays in the text, because users of this node cannot read the console as they can a report.
 */
async function alertConsole(
  { atBoot, system }: Pick<CommandContext, 'system' | 'atBoot'>,
  { outcome, reason, advice }: Pick<RunResult, 'outcome' | 'reason' | 'advice'>,
): Promise<void> {
  if (!atBoot || !needsAdministrator.has(outcome)) return;
  for (const line of [`muster: ${outcome}: ${reason}`, ...formatAdviceForLog(advice)])
    await system.writeToSystemConsole(line);
}

/**
 * Saves the run's report, and a copy of muster.yaml that later boots use if the original is invalid. A failure to save
 * that copy is not printed, so that a full disk gives only one message.
 */
async function saveReportAndFile(
  context: Pick<CommandContext, 'system' | 'host' | 'history' | 'notice' | 'within'>,
  report: Report,
  toKeep: LoadedRunConfig['toKeep'],
): Promise<void> {
  const adding = context.within(diskAccessTimeoutMs, appendRunToHistory(context.history, report));
  const savesFile = toKeep !== undefined && context.system.userId === 0;
  const savingFile = savesFile
    ? context.within(diskAccessTimeoutMs, saveLastValidConfig(toKeep, context.host.files).catch(logError))
    : undefined;
  const [added] = await Promise.all([adding, savingFile]);
  if (added === timedOut)
    context.notice('report-not-kept', {
      reason: `its disk did not answer within ${formatDuration(diskAccessTimeoutMs)}`,
    });
}

/**
 * Stops the retries of muster.service if an administrator's own `muster up` has tried to start the cluster and failed.
 * Further retries would interfere with that administrator's work.
 */
async function stopRetriesAfterManualFailure(result: RunResult, report: Report, ports: Ports): Promise<void> {
  if (!needsAdministrator.has(result.outcome)) return;
  // The boot does not give up if muster has lost systemd, or if only a service after pacemaker has to wait.
  if (result.lostSystemd || isRetriedAtBoot(result)) return;
  const hasStarted = report.services.some(
    service => clusterDaemonUnits.includes(service.unit) && service.attempts.length > 0,
  );
  if (hasStarted) await stopMusterServiceIfStarting(ports).catch(logErrorAndUse(false));
}
