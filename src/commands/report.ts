/** `muster report`: shows the report of a boot or of one run, lists all saved runs, or compares runs. */
import { logError } from '../lib/debug-log.ts';
import { formatTimestamp } from '../lib/iso-time.ts';
import { formatMessageText, UserError, type MessageCodeAndValues } from '../lib/messages/catalogue.ts';
import { exitStatus } from '../lib/messages/exit-status.ts';
import { getErrorMessage } from '../lib/text/phrasing.ts';
import { buildWholeBootReport } from '../report/boot/whole-boot.ts';
import { addElapsedTime } from '../report/build-report.ts';
import { renderJunitReport } from '../report/formats/junit.ts';
import { renderPrometheusReport } from '../report/formats/prometheus.ts';
import { assignBootOffsets, listNumberedRuns, type StoredBoot } from '../report/history/boot-numbers.ts';
import {
  compareWithOtherBoots,
  correctStartTimeAfterClockJump,
  findRunThatStartedCluster,
  includeUnstoredRun,
  rebaseRunsToBootStart,
  selectStoredBoot,
  selectStoredRun,
  type StoredBoots,
} from '../report/history/choose-run.ts';
import { buildComparisonJson, renderComparison } from '../report/history/render-comparison.ts';
import { buildRunListJson, renderRunList } from '../report/history/render-run-list.ts';
import { readStoredBoots } from '../report/history/store.ts';
import { renderJsonReport, type Report } from '../report/json-report.ts';
import { renderHtmlReport } from '../report/pictures/html.ts';
import { renderSvgReport } from '../report/pictures/svg.ts';
import { wrapMessageLine } from '../report/text/remedy-steps.ts';
import { renderTextReport } from '../report/text/report.ts';
import type { CommandContext } from './shared/command-context.ts';
import { readLatestRunOfBoot, type LatestRunOfBoot } from './shared/latest-run.ts';
import { createMisplacedOptionError, createOptionValueError } from './shared/usage-errors.ts';
import type { VerbOptions } from './verbs.ts';

type ReportContext = Pick<
  CommandContext<VerbOptions<'report'>>,
  'options' | 'host' | 'console' | 'history' | 'style' | 'notice' | 'print'
>;

/** Shows one run, lists all kept runs, or compares one with others. */
export async function runReportCommand(context: CommandContext<VerbOptions<'report'>>): Promise<number> {
  expectCompatibleOptions(context.options);

  const live = await readLatestRunOfBoot(context);
  if (live?.running && wantsRunInProgress(context.options))
    showReport(context, addElapsedTime(live.report, live.running.sinceWritten));
  else showSavedRuns(context, await readSavedRuns(context, live));
  return exitStatus.success;
}

function expectCompatibleOptions(options: VerbOptions<'report'>): void {
  const { run, list, compare: against, format } = options;
  if (list && run !== undefined) throw createMisplacedOptionError('--run', '--list shows every run');
  if (list && against !== undefined) throw createMisplacedOptionError('--compare', '--list shows every run');
  if ((list || against !== undefined) && format !== 'text' && format !== 'json')
    throw createOptionValueError('--format', `text or json with ${list ? '--list' : '--compare'}`, format);
}

/**
 * True if `muster report` should show the run in progress, if there is one. That requires a format for people, and none
 * of `--boot`, `--run`, `--list` and `--compare`.
 */
function wantsRunInProgress(options: VerbOptions<'report'>): boolean {
  const { boot, run, list, compare: against } = options;
  return boot === undefined && run === undefined && !list && against === undefined && isForPeople(options);
}

function showSavedRuns(context: ReportContext, boots: StoredBoots): void {
  const { boot: which, list, compare: against } = context.options;
  if (!boots[0]) throw new UserError('no-report', { folder: context.history.folder });
  const boot = which === undefined ? boots[0] : selectStoredBoot(boots, which);

  if (list) {
    const runs = (which === undefined ? boots : [boot]).flatMap(listed => listNumberedRuns(listed).reverse());
    context.print(runs, { text: renderRunList, json: buildRunListJson });
  } else if (against === undefined) {
    showRun(context, boot);
  } else {
    showComparison(context, boots, boot, against);
  }
}

/**
 * People compare whole boots, unless they name a run. The JSON compares runs, and has the whole boots beside that.
 * `against` is a boot, `all`, or true for the previous boot.
 */
function showComparison(context: ReportContext, boots: StoredBoots, boot: StoredBoot, against: string | true): void {
  const { run } = context.options;
  const ofRuns = () => compareWithOtherBoots(boots, boot, run, against);
  const whole = boots.map(rebaseRunsToBootStart);
  const shown =
    run === undefined ? compareWithOtherBoots(whole, whole[boots.indexOf(boot)] ?? boot, run, against) : ofRuns();
  const json = () => buildComparisonJson(ofRuns(), run === undefined ? shown : undefined);
  context.print(shown, { text: renderComparison, json });
}

function showRun(context: ReportContext, boot: StoredBoot): void {
  const { options } = context;
  const asked = selectStoredRun(boot, options.run);
  const { report, number } =
    options.run === undefined && isForPeople(context.options) ? findRunThatStartedCluster(boot, asked) : asked;

  if (options.boot === undefined && boot.offset !== 0)
    printNoteAbove(context, 'report-earlier-boot', { boot: `boot ${boot.offset}` });
  if (number !== asked.number)
    printNoteAbove(context, 'report-of-start', { shown: String(number), last: String(asked.number) });
  showReport(context, report, boot.offset === 0);
}

/**
 * True if the output format is text, HTML or SVG. Only these formats may show a run in progress, because programs that
 * read the others need a final outcome.
 */
function isForPeople(options: VerbOptions<'report'>): boolean {
  return ['text', 'html', 'svg'].includes(options.format);
}

/**
 * Prints a note above the report, to warn that it shows an earlier boot or run than the reader expects. For formats
 * other than text, the note goes to stderr.
 */
function printNoteAbove(
  context: Pick<CommandContext, 'options' | 'console' | 'notice' | 'style'>,
  ...message: MessageCodeAndValues
): void {
  const { format, quiet } = context.options;
  if (format !== 'text') context.notice(...message);
  else if (!quiet)
    context.console.out(
      `${wrapMessageLine(`NOTE: ${formatMessageText(...message)}`, context.style.columns).join('\n')}\n\n`,
    );
}

function showReport(context: ReportContext, report: Report, isOfThisBoot = true): void {
  // The system clock may have been set since the run began, so the Prometheus metrics get a corrected start time. An
  // alert in docs/report.md compares that time with the kernel's boot time, which moves with the clock.
  const prometheus = () =>
    renderPrometheusReport(isOfThisBoot ? correctStartTimeAfterClockJump(report, context.host.clock) : report);
  const shown =
    isForPeople(context.options) && context.options.run === undefined ? buildWholeBootReport(report) : report;
  const pictures = { svg: renderSvgReport, html: renderHtmlReport };
  context.print(shown, {
    text: renderTextReport,
    json: renderJsonReport,
    junit: renderJunitReport,
    prometheus,
    ...pictures,
  });
}

/**
 * Returns the reports of all finished runs, including the latest even if saving it failed. Prints a notice if a newer
 * run has not finished.
 */
async function readSavedRuns(
  context: Pick<CommandContext, 'system' | 'host' | 'history' | 'notice'>,
  live: LatestRunOfBoot | undefined,
): Promise<StoredBoots> {
  const { history, system } = context;
  const isFile = (await context.host.files.type(history.folder).catch(logError)) === 'file';
  const unreadable = isFile
    ? 'it is not a folder'
    : await context.host.files.list(history.folder).then(() => undefined, getErrorMessage);

  const records = unreadable === undefined ? await readStoredBoots(history) : [];
  const withLive = live?.report.outcome ? includeUnstoredRun(records, live.report) : records;

  if (live?.report.outcome === null) {
    const what = live.running ? 'is still in progress' : 'was killed before it ended';
    context.notice('report-older', { begun: formatTimestamp(live.report.startedAt), what });
  }

  if (unreadable !== undefined) {
    const facts = { folder: history.folder, reason: `${unreadable}${system.userId === 0 ? '' : '; try as root'}` };
    if (withLive.length === 0) throw new UserError('reports-unreadable', facts);
    context.notice('reports-unreadable', facts);
  }
  return assignBootOffsets(withLive, system.identity().bootId);
}
