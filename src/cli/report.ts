/** `muster report`: shows the report of a boot or of one run, lists all saved runs, or compares runs. */
import { logError } from '../lib/debug-log.ts';
import { formatMoment } from '../lib/iso-time.ts';
import { messageOf } from '../lib/text.ts';
import { UserError, wordsOf, type Message } from '../messages/catalogue.ts';
import { exitStatus } from '../messages/exit-status.ts';
import { renderHtml } from '../pictures/html.ts';
import { renderSvg } from '../pictures/svg.ts';
import {
  addIfNotKept,
  asWhole,
  chooseBoot,
  chooseRun,
  comparisonOf,
  realStart,
  startedByToday,
  type Boots,
} from '../report/choose-run.ts';
import { readBoots } from '../report/history.ts';
import { renderJunit } from '../report/junit.ts';
import { numberBoots, runsOf, type KeptBoot } from '../report/kept-runs.ts';
import { renderPrometheus } from '../report/prometheus.ts';
import { comparisonDocument, renderComparison } from '../report/render-comparison.ts';
import { renderJson, type Report } from '../report/report.ts';
import { renderRuns, runsDocument } from '../report/runs.ts';
import { renderText } from '../report/text/report.ts';
import { foldLine } from '../report/text/steps.ts';
import { advanced } from '../report/to-report.ts';
import { wholeBoot } from '../report/whole-boot.ts';
import { readLiveRun, type LiveRun } from '../status/live-run.ts';
import { misplaced, wrongValue } from './usage-errors.ts';
import type { Call } from './call.ts';
import type { VerbOptions } from './verbs.ts';

type ReportContext = Pick<
  Call<VerbOptions<'report'>>,
  'options' | 'host' | 'console' | 'history' | 'style' | 'notice' | 'print'
>;

/** Shows one run, lists all kept runs, or compares one with others. */
export async function runReportCommand(context: Call<VerbOptions<'report'>>): Promise<number> {
  expectCompatibleOptions(context.options);

  const live = await readLiveRun(context);
  if (live?.running && wantsRunInProgress(context.options))
    showReport(context, advanced(live.report, live.running.sinceWritten));
  else showSavedRuns(context, await readSavedRuns(context, live));
  return exitStatus.success;
}

function expectCompatibleOptions(options: VerbOptions<'report'>): void {
  const { run, list, compare: against, format } = options;
  if (list && run !== undefined) throw misplaced('--run', '--list shows every run');
  if (list && against !== undefined) throw misplaced('--compare', '--list shows every run');
  if ((list || against !== undefined) && format !== 'text' && format !== 'json')
    throw wrongValue('--format', `text or json with ${list ? '--list' : '--compare'}`, format);
}

/**
 * True if `muster report` should show the run in progress, if there is one. That requires a format for people, and none
 * of `--boot`, `--run`, `--list` and `--compare`.
 */
function wantsRunInProgress(options: VerbOptions<'report'>): boolean {
  const { boot, run, list, compare: against } = options;
  return boot === undefined && run === undefined && !list && against === undefined && isForPeople(options);
}

function showSavedRuns(context: ReportContext, boots: Boots): void {
  const { boot: which, list, compare: against } = context.options;
  if (!boots[0]) throw new UserError('no-report', { folder: context.history.folder });
  const boot = which === undefined ? boots[0] : chooseBoot(boots, which);

  if (list) {
    const runs = (which === undefined ? boots : [boot]).flatMap(listed => runsOf(listed).reverse());
    context.print(runs, { text: renderRuns, json: runsDocument });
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
function showComparison(context: ReportContext, boots: Boots, boot: KeptBoot, against: string | true): void {
  const { run } = context.options;
  const ofRuns = () => comparisonOf(boots, boot, run, against);
  const whole = boots.map(asWhole);
  const shown = run === undefined ? comparisonOf(whole, whole[boots.indexOf(boot)] ?? boot, run, against) : ofRuns();
  const json = () => comparisonDocument(ofRuns(), run === undefined ? shown : undefined);
  context.print(shown, { text: renderComparison, json });
}

function showRun(context: ReportContext, boot: KeptBoot): void {
  const { options } = context;
  const asked = chooseRun(boot, options.run);
  const { report, number } = options.run === undefined && isForPeople(context.options) ? realStart(boot, asked) : asked;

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
function printNoteAbove(context: Pick<Call, 'options' | 'console' | 'notice' | 'style'>, ...message: Message): void {
  const { format, quiet } = context.options;
  if (format !== 'text') context.notice(...message);
  else if (!quiet)
    context.console.out(`${foldLine(`NOTE: ${wordsOf(...message)}`, context.style.columns).join('\n')}\n\n`);
}

function showReport(context: ReportContext, report: Report, isOfThisBoot = true): void {
  // The system clock may have been set since the run began, so the Prometheus metrics get a corrected start time. An
  // alert in docs/report.md compares that time with the kernel's boot time, which moves with the clock.
  const prometheus = () => renderPrometheus(isOfThisBoot ? startedByToday(report, context.host.clock) : report);
  const shown = isForPeople(context.options) && context.options.run === undefined ? wholeBoot(report) : report;
  const pictures = { svg: renderSvg, html: renderHtml };
  context.print(shown, { text: renderText, json: renderJson, junit: renderJunit, prometheus, ...pictures });
}

/**
 * Returns the reports of all finished runs, including the latest even if saving it failed. Prints a notice if a newer
 * run has not finished.
 */
async function readSavedRuns(
  context: Pick<Call, 'system' | 'host' | 'history' | 'notice'>,
  live: LiveRun | undefined,
): Promise<Boots> {
  const { history, system } = context;
  const isFile = (await context.host.files.type(history.folder).catch(logError)) === 'file';
  const unreadable = isFile
    ? 'it is not a folder'
    : await context.host.files.list(history.folder).then(() => undefined, messageOf);

  const records = unreadable === undefined ? await readBoots(history) : [];
  const withLive = live?.report.outcome ? addIfNotKept(records, live.report) : records;

  if (live?.report.outcome === null) {
    const what = live.running ? 'is still in progress' : 'was killed before it ended';
    context.notice('report-older', { begun: formatMoment(live.report.startedAt), what });
  }

  if (unreadable !== undefined) {
    const facts = { folder: history.folder, reason: `${unreadable}${system.userId === 0 ? '' : '; try as root'}` };
    if (withLive.length === 0) throw new UserError('reports-unreadable', facts);
    context.notice('reports-unreadable', facts);
  }
  return numberBoots(withLive, system.identity().bootId);
}
