/** `muster report`: one kept run, the list of all, or a comparison. */
import { formatMoment, isoTime, millisecondsOf } from '../lib/iso-time.ts';
import { count, joinNames, messageOf } from '../lib/words.ts';
import { ToldError, wordsOf } from '../messages/catalogue.ts';
import { renderHtml } from '../pictures/html.ts';
import { renderSvg } from '../pictures/svg.ts';
import { compare, isLike, standsFor, type Comparison } from '../report/comparison.ts';
import {
  describeBoot,
  findBoots,
  mostRuns,
  numberBoots,
  readBootName,
  readBoots,
  runsOf,
  type BootRecord,
  type KeptBoot,
  type KeptRun,
} from '../report/history.ts';
import { renderJson } from '../report/json.ts';
import { renderJunit } from '../report/junit.ts';
import { startedSomething } from '../report/key-times.ts';
import { renderPrometheus } from '../report/prometheus.ts';
import type { Report } from '../report/report.ts';
import { wrap } from '../report/text/layout.ts';
import { renderText, type TextOptions } from '../report/text/report.ts';
import { comparisonDocument, renderComparison, renderRuns, runsDocument } from '../report/text/runs.ts';
import { describeTrigger } from '../report/words/outcome.ts';
import { busOf, noticeTo, textOptions, type CliContext, type CommonOptions } from './context.ts';
import { readLiveRun, type LiveRun } from './live-run.ts';

export type ReportFormat = 'text' | 'json' | 'junit' | 'prometheus' | 'svg' | 'html';

export interface ReportOptions extends Omit<CommonOptions, 'format'> {
  readonly format: ReportFormat;
  readonly boot?: string;
  readonly run?: string;
  readonly list?: boolean;
  /** A boot or `all`; true means the previous boot. */
  readonly compare?: string | true;
}

/** Shows one finished run, lists all kept runs, or compares one with others. */
export async function report(options: ReportOptions, context: CliContext): Promise<number> {
  expectSense(options);
  const kept = await readKept(options, context);
  if (options.list === true) return list(kept, options, context);
  const [newest] = kept.boots;
  const boot = options.boot === undefined ? newest : chooseBoot(kept, options.boot);
  if (!boot) throw new ToldError('no-report', { folder: kept.folder });
  const { compare: against } = options;
  if (against !== undefined) return showComparison(kept, boot, options, { context, against });
  const { report: chosen } = chooseRun(boot, options.run);
  if (options.boot === undefined && boot.offset !== 0) tellEarlierBoot(boot, options, context);
  // The alert of docs/report.md compares the start with that of the kernel, which follows the clock of today.
  const isCompared = options.format === 'prometheus' && boot.offset === 0;
  print(isCompared ? startedByToday(chosen, context) : chosen, options, context);
  return 0;
}

/** If the clock was set after the run of this boot began, its start is counted back from now. */
function startedByToday(report: Report, { system }: CliContext): Report {
  const { clock } = system.host;
  const now = clock.wallTime().getTime();
  const [earliest, latest] = [now - clock.now(), now - report.durationMs];
  const started = millisecondsOf(report.startedAt);
  return started < earliest || started > latest ? { ...report, startedAt: isoTime(latest) } : report;
}

/** Says above the report if it is from an earlier boot, because readers expect the current one. */
function tellEarlierBoot(boot: KeptBoot, options: ReportOptions, context: CliContext): void {
  const said = ['report-earlier-boot', { boot: `boot ${boot.offset}` }] as const;
  if (options.format !== 'text') noticeTo(context)(...said);
  else if (options.quiet !== true)
    context.console.out(`${wrap('NOTE: ', wordsOf(...said), textOptions(context, options).columns).join('\n')}\n\n`);
}

function expectSense({ list, run, compare, format }: ReportOptions): void {
  if (list === true && run !== undefined)
    throw new ToldError('option-misplaced', { what: '--list shows every run', options: '--run' });
  if (list === true && compare !== undefined)
    throw new ToldError('option-misplaced', { what: '--list shows every run', options: '--compare' });
  const verb = list === true ? '--list' : '--compare';
  if ((list === true || compare !== undefined) && format !== 'text' && format !== 'json')
    throw new ToldError('option-value', { option: '--format', what: `text or json with ${verb}`, given: format });
}

function list(kept: KeptRuns, options: ReportOptions, context: CliContext): number {
  const boots = options.boot === undefined ? kept.boots : [chooseBoot(kept, options.boot)];
  const runs = boots.flatMap(boot => runsOf(boot).reverse());
  if (options.format === 'json') context.console.out(`${JSON.stringify(runsDocument(runs), null, 2)}\n`);
  else if (options.quiet !== true) context.console.out(renderRuns(runs, textOptions(context, options)));
  return 0;
}

function print(report: Report, options: ReportOptions, context: CliContext): void {
  if (options.format === 'text' && options.quiet === true) return;
  context.console.out(renderers[options.format](report, textOptions(context, options)));
}

const renderers: Readonly<Record<ReportFormat, (report: Report, options: TextOptions) => string>> = {
  text: renderText,
  json: renderJson,
  junit: renderJunit,
  prometheus: renderPrometheus,
  svg: renderSvg,
  html: renderHtml,
};

// Reads the runs that are kept, and finds the one that is asked for, or says what there is instead.

interface KeptRuns {
  /** The newest first. */
  readonly boots: readonly KeptBoot[];
  /** Where they are. */
  readonly folder: string;
}

/** Returns all finished runs, including one that could not be saved, and mentions a run in progress. Throws if there is none. */
async function readKept(options: Pick<CommonOptions, 'user'>, context: CliContext): Promise<KeptRuns> {
  const { system } = context;
  const folder = system.folders(busOf(options)).boots;
  const notice = noticeTo(context);
  const live = await readLiveRun(options, context);
  const unreadable = await system.host.files.list(folder).then(
    () => undefined,
    (error: unknown) => messageOf(error),
  );
  const records = unreadable === undefined ? await readBoots({ files: system.host.files, folder, notice }) : [];
  const withLive = live?.report.outcome ? addIfNotKept(records, live.report) : records;
  if (live?.report.outcome === null) notice('report-older', tellUnfinished(live));
  if (unreadable !== undefined) {
    const reason = `${unreadable}${context.system.userId === 0 ? '' : '; try as root'}`;
    if (withLive.length === 0) throw new ToldError('reports-unreadable', { folder, reason });
    notice('reports-unreadable', { folder, reason });
  }
  if (withLive.length === 0) throw new ToldError('no-report', { folder });
  return { boots: numberBoots(withLive, system.identity().bootId), folder };
}

/** Throws when it is not kept, and for what names no boot. */
function chooseBoot({ boots }: KeptRuns, which: string): KeptBoot {
  const name = readBootName(which);
  if (!name) {
    const back = /^\+?\d+$/.test(which) ? '; boots are counted back, -1 is the one before this one' : '';
    const takes = '0, -1, -2 and so on, or at least 4 characters of a boot id';
    throw new ToldError('boot-name', { name: which, what: `${takes}${back}` });
  }
  const [boot, ...more] = findBoots(boots, name);
  if (!boot) throw new ToldError('boot-not-kept', { what: tellMissing(name, boots) });
  if (more.length > 0) throw new ToldError('boot-ambiguous', { name: which, count: String(more.length + 1) });
  return boot;
}

/** `which` counts from 1; undefined: the last one. */
function chooseRun(boot: KeptBoot, which: string | undefined): KeptRun {
  const runs = runsOf(boot);
  const last = runs.at(-1) as KeptRun;
  if (which === undefined) return last;
  if (!/^[1-9]\d{0,3}$/.test(which)) throw new ToldError('run-name', { name: which, most: String(mostRuns) });
  const run = runs[Number(which) - 1];
  if (run) return run;
  const has = count(runs.length, 'run');
  throw new ToldError('run-not-kept', { name: which, boot: describeBoot(boot), has });
}

/** On a full or read-only /var the report of a run that has ended is in the state file alone; on a full /run that is an older one. */
function addIfNotKept(records: readonly BootRecord[], report: Report): readonly BootRecord[] {
  const record = records.find(({ bootId }) => bootId === report.bootId);
  if (record?.runs.some(run => run.startedAt >= report.startedAt)) return records;
  const { bootId } = report;
  const longer: BootRecord = { schema: 'muster.boot/1', bootId, runs: [...(record?.runs ?? []), report] };
  return [longer, ...records.filter(one => one !== record)];
}

/** The report is then not of the latest run. */
function tellUnfinished({ report: { startedAt }, running }: LiveRun) {
  const what = running ? 'is still in progress' : 'was killed before it ended';
  return { begun: formatMoment(startedAt), what };
}

function tellMissing(name: NonNullable<ReturnType<typeof readBootName>>, boots: readonly KeptBoot[]): string {
  const offsets = boots.map(({ offset }) => String(offset));
  const kept = `kept ${offsets.length === 1 ? 'is' : 'are'} ${offsets.length > 4 ? `${offsets[0]} to ${offsets.at(-1)}` : joinNames(offsets)}`;
  if ('prefix' in name) return `no boot is kept whose id begins with ${name.prefix}`;
  return name.offset === 0 ? `no run of this boot has ended yet; ${kept}` : `boot ${name.offset} is not kept; ${kept}`;
}

export interface CompareOptions extends Omit<CommonOptions, 'format'> {
  readonly format: string;
  readonly run?: string;
}

/** The chosen run against the boot before it, against another boot, or against all that are kept. */
function showComparison(
  kept: KeptRuns,
  boot: KeptBoot,
  options: CompareOptions,
  { context, against }: { context: CliContext; against: string | true },
): number {
  const { console } = context;
  const run = options.run === undefined ? standsFor(boot, 'boot') : chooseRun(boot, options.run);
  const others = kept.boots.filter(other => other !== boot).map(other => standsFor(other, run.report.trigger));
  const comparison = against === 'all' ? withAll(run, others) : withOne(run, others, otherBoot(kept, boot, against));
  if (options.format === 'json') console.out(`${JSON.stringify(comparisonDocument(comparison), null, 2)}\n`);
  else if (options.quiet !== true) console.out(renderComparison(comparison, textOptions(context, options)));
  return 0;
}

/** By default the one before. */
function otherBoot(kept: KeptRuns, boot: KeptBoot, against: string | true): KeptBoot {
  const other = against === true ? kept.boots[kept.boots.indexOf(boot) + 1] : chooseBoot(kept, against);
  if (other === boot) throw new ToldError('compared-with-itself', { boot: describeBoot(boot) });
  if (other) return other;
  const shown = describeBoot(boot);
  const why = kept.boots.length === 1 ? `only ${shown} is kept` : `${shown} is the oldest one that is kept`;
  throw new ToldError('nothing-to-compare', { why });
}

function withOne(run: KeptRun, others: readonly KeptRun[], boot: KeptBoot): Comparison {
  const other = others.find(one => one.boot.bootId === boot.bootId) ?? standsFor(boot, run.report.trigger);
  return compare(run, [other], { spreadFrom: others.filter(one => isLike(one, run)) });
}

function withAll(run: KeptRun, others: readonly KeptRun[]): Comparison {
  const [newest, ...more] = others.filter(one => isLike(one, run));
  if (!newest) throw new ToldError('nothing-to-compare', { why: whyNoneIsLike(run, others) });
  return compare(run, [newest, ...more], { leftOut: others.filter(one => !isLike(one, run)) });
}

function whyNoneIsLike({ boot, number, report }: KeptRun, others: readonly KeptRun[]): string {
  if (others.length === 0) return 'no other boot is kept';
  const name = `run ${number} of ${describeBoot(boot)}`;
  if (others.every(other => other.report.trigger !== report.trigger))
    return `${name} was begun ${describeTrigger(report)}, and none of another boot was`;
  return startedSomething(report)
    ? `${name} started services, and none of another boot that was begun the same way did`
    : `${name} started nothing, and those of all other boots that were begun the same way did`;
}
