/** `muster report`: one kept run, the list of all, or a comparison. */
import { formatMoment, isoTime, millisecondsOf } from '../lib/iso-time.ts';
import { count, joinNames, messageOf } from '../lib/text.ts';
import { UserError, wordsOf, type Message } from '../messages/catalogue.ts';
import { renderHtml } from '../pictures/html.ts';
import { renderSvg } from '../pictures/svg.ts';
import { mostRuns, readBoots, type BootRecord } from '../report/history.ts';
import { describeBoot, findBoots, numberBoots, readBootName, runsOf, type KeptBoot, type KeptRun } from '../report/kept-runs.ts';
import { renderJunit } from '../report/junit.ts';
import { startedSomething } from '../report/key-times.ts';
import { renderPrometheus } from '../report/prometheus.ts';
import { renderJson, type Report } from '../report/report.ts';
import { renderRuns, runsDocument } from '../report/runs.ts';
import { comparisonDocument, renderComparison } from '../report/render-comparison.ts';
import { compare, isLike, standsFor, type Comparison } from '../report/compare.ts';
import { renderText } from '../report/text/report.ts';
import { foldLine } from '../report/text/steps.ts';
import { describeTrigger, endedWell } from '../report/phrases/outcome.ts';
import { misplaced, wrongValue, type Call } from './context.ts';
import { readLiveRun, type LiveRun } from '../control/skip.ts';

/** The newest first. */
type Boots = readonly KeptBoot[];
/** `compare` is a boot or `all`; true means the previous boot. */
type ReportCall = Call<{ boot?: string; run?: string; list?: boolean; compare?: string | true }>;

/** Shows one run, lists all kept runs, or compares one with others. */
export async function report(call: ReportCall): Promise<number> {
  const { boot: which, run, list, compare: against, format } = call.options;
  if (list && run !== undefined) throw misplaced('--run', '--list shows every run');
  if (list && against !== undefined) throw misplaced('--compare', '--list shows every run');
  if ((list || against !== undefined) && format !== 'text' && format !== 'json')
    throw wrongValue('--format', `text or json with ${list ? '--list' : '--compare'}`, format);
  const live = await readLiveRun(call);
  const isOfNow = which === undefined && run === undefined && !list && against === undefined && isForPeople(call);
  if (isOfNow && live?.running) {
    showReport(call, { ...live.report, durationMs: live.report.durationMs + live.running.sinceWritten });
    return 0;
  }

  const boots = await readKept(call, live);
  if (!boots[0]) throw new UserError('no-report', { folder: call.history.folder });
  const boot = which === undefined ? boots[0] : chooseBoot(boots, which);
  if (list) {
    const runs = (which === undefined ? boots : [boot]).flatMap(one => runsOf(one).reverse());
    call.print(runs, { text: renderRuns, json: runsDocument });
  } else if (against === undefined) showRun(call, boot);
  else call.print(comparisonOf(boots, boot, run, against), { text: renderComparison, json: comparisonDocument });
  return 0;
}

function showRun(call: ReportCall, boot: KeptBoot): void {
  const { options } = call;
  const asked = chooseRun(boot, options.run);
  const { report, number } = options.run === undefined && isForPeople(call) ? realStart(boot, asked) : asked;
  if (options.boot === undefined && boot.offset !== 0)
    sayAbove(call, 'report-earlier-boot', { boot: `boot ${boot.offset}` });
  if (number !== asked.number) sayAbove(call, 'report-of-start', { shown: String(number), last: String(asked.number) });
  showReport(call, report, boot.offset === 0);
}

/** Programs get the last finished run, because they have asked for its outcome. */
function isForPeople({ options }: Call): boolean {
  return ['text', 'html', 'svg'].includes(options.format);
}

/** The run that has started the cluster, if the later ones found everything running and have no news. */
function realStart(boot: KeptBoot, last: KeptRun): KeptRun {
  const isIdle = ({ report }: KeptRun) => endedWell(report) && !startedSomething(report);
  const start = runsOf(boot).findLast(run => !isIdle(run));
  if (!start || !endedWell(start.report)) return last;
  const { outcome, findings } = last.report;
  const isWorse = outcome === 'degraded' && start.report.outcome === 'ready';
  return isWorse || findings.some(({ effect }) => effect !== undefined) ? last : start;
}

/** Readers expect the last run of the current boot, so anything else has to be said where they look. */
function sayAbove(call: Call, ...said: Message): void {
  const { format, quiet } = call.options;
  if (format !== 'text') call.notice(...said);
  else if (!quiet) call.console.out(`${foldLine(`NOTE: ${wordsOf(...said)}`, call.style.columns).join('\n')}\n\n`);
}

function showReport(call: Call, report: Report, isOfThisBoot = true): void {
  // The alert of docs/report.md compares the start with that of the kernel, which follows the clock of today.
  const prometheus = () => renderPrometheus(isOfThisBoot ? startedByToday(report, call) : report);
  const pictures = { svg: renderSvg, html: renderHtml };
  call.print(report, { text: renderText, json: renderJson, junit: renderJunit, prometheus, ...pictures });
}

/** If the clock was set after the run of this boot began, its start is counted back from now. */
function startedByToday(report: Report, { host: { clock } }: Call): Report {
  const now = clock.wallTime().getTime();
  const [earliest, latest] = [now - clock.now(), now - report.durationMs];
  const started = millisecondsOf(report.startedAt);
  return started < earliest || started > latest ? { ...report, startedAt: isoTime(latest) } : report;
}

/** Returns all finished runs, including one that could not be saved. Mentions an unfinished run. */
async function readKept(call: Call, live: LiveRun | undefined): Promise<Boots> {
  const { history, system } = call;
  const isFile = (await call.host.files.type(history.folder).catch(() => undefined)) === 'file';
  const unreadable = isFile
    ? 'it is not a folder'
    : await call.host.files.list(history.folder).then(() => undefined, messageOf);
  const records = unreadable === undefined ? await readBoots(history) : [];
  const withLive = live?.report.outcome ? addIfNotKept(records, live.report) : records;
  if (live?.report.outcome === null) {
    const what = live.running ? 'is still in progress' : 'was killed before it ended';
    call.notice('report-older', { begun: formatMoment(live.report.startedAt), what });
  }
  if (unreadable !== undefined) {
    const facts = { folder: history.folder, reason: `${unreadable}${system.userId === 0 ? '' : '; try as root'}` };
    if (withLive.length === 0) throw new UserError('reports-unreadable', facts);
    call.notice('reports-unreadable', facts);
  }
  return numberBoots(withLive, system.identity().bootId);
}

/** Throws if `which` names no boot, or one that is not kept. */
function chooseBoot(boots: Boots, which: string): KeptBoot {
  const name = readBootName(which);
  if (!name) {
    const back = /^\+?\d+$/.test(which) ? '; boots are counted back, -1 is the one before this one' : '';
    const takes = '0, -1, -2 and so on, or at least 4 characters of a boot id';
    throw new UserError('boot-name', { name: which, what: `${takes}${back}` });
  }
  const [boot, ...more] = findBoots(boots, name);
  if (more.length > 0) throw new UserError('boot-ambiguous', { name: which, count: String(more.length + 1) });
  if (boot) return boot;
  if ('prefix' in name)
    throw new UserError('boot-not-kept', { what: `no boot is kept whose id begins with ${name.prefix}` });
  const missing = name.offset === 0 ? 'no run of this boot has ended yet' : `boot ${name.offset} is not kept`;
  const offsets = boots.map(({ offset }) => String(offset));
  const kept = offsets.length > 4 ? `${offsets[0]} to ${offsets.at(-1)}` : joinNames(offsets);
  throw new UserError('boot-not-kept', { what: `${missing}; kept ${offsets.length === 1 ? 'is' : 'are'} ${kept}` });
}

/** `which` counts from 1; undefined: the last one. */
function chooseRun(boot: KeptBoot, which: string | undefined): KeptRun {
  const runs = runsOf(boot);
  if (which === undefined) return runs.at(-1) as KeptRun;
  if (!/^[1-9]\d{0,3}$/.test(which)) throw new UserError('run-name', { name: which, most: String(mostRuns) });
  const run = runs[Number(which) - 1];
  if (run) return run;
  throw new UserError('run-not-kept', { name: which, boot: describeBoot(boot), has: count(runs.length, 'run') });
}

/**
 * On a full or read-only /var the report of a run that has ended is in the state file alone; on a full /run that is an
 * older one.
 */
function addIfNotKept(records: readonly BootRecord[], report: Report): readonly BootRecord[] {
  const record = records.find(({ bootId }) => bootId === report.bootId);
  if (record?.runs.some(run => run.startedAt >= report.startedAt)) return records;
  const { bootId } = report;
  const longer: BootRecord = { schema: 'muster.boot/1', bootId, runs: [...(record?.runs ?? []), report] };
  return [longer, ...records.filter(one => one !== record)];
}

/** The chosen run against the boot before it, against another boot, or against all that are kept. */
function comparisonOf(boots: Boots, boot: KeptBoot, which: string | undefined, against: string | true): Comparison {
  const run = which === undefined ? standsFor(boot, 'boot') : chooseRun(boot, which);
  const others = boots.filter(other => other !== boot).map(other => standsFor(other, run.report.trigger));
  const alike = others.filter(one => isLike(one, run));
  if (against === 'all') {
    const [newest, ...more] = alike;
    if (!newest) throw new UserError('nothing-to-compare', { why: whyNoneIsLike(run, others) });
    return compare(run, [newest, ...more], { leftOut: others.filter(one => !isLike(one, run)) });
  }
  const chosen = against === true ? boots[boots.indexOf(boot) + 1] : chooseBoot(boots, against);
  const name = describeBoot(boot);
  if (chosen === boot) throw new UserError('compared-with-itself', { boot: name });
  const other = others.find(one => one.boot.bootId === chosen?.bootId);
  if (other) return compare(run, [other], { spreadFrom: alike });
  const why = boots.length === 1 ? `only ${name} is kept` : `${name} is the oldest one that is kept`;
  throw new UserError('nothing-to-compare', { why });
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
