/** The report for an administrator: the outcome, why, what to do; then what happened, in the order of its weight. */
import { stripVTControlCharacters } from 'node:util';
import { noCause, type Diagnosis, type OutputEvidence, type UnitEvidence } from '../../cluster/evidence.ts';
import type { Finding } from '../../engine/event.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { count, joinNames } from '../../lib/words.ts';
import { factOf } from '../../systemd/why.ts';
import { criticalChain } from '../critical-chain.ts';
import { settledAtGate } from '../gate-wait.ts';
import type { Report, ReportedAttempt, ReportedPrerequisite, ReportedService } from '../report.ts';
import type { ChainSegment } from '../spans.ts';
import { describeCluster, headingOf, stoppedAgain } from '../words/outcome.ts';
import { inBrackets, isUnseen, marksOf, stateWord, verdictOfPrerequisite } from '../words/prerequisite.ts';
import { allMetWords, forCorosync, gateWords } from '../words/run.ts';
import { attemptWords, serviceVerdicts } from '../words/service.ts';
import { stageName } from '../words/stage.ts';
import {
  clean,
  cut,
  padEnd,
  padStart,
  paint,
  paintOutcome,
  verdictPaint,
  widthOf,
  wrap,
  wrapRemedy,
  type Paint,
  type Style,
} from './layout.ts';

export interface TextOptions extends Style {
  /** List every prerequisite and everything that a diagnosis read. Otherwise only the prerequisites that were met last are listed. */
  readonly all: boolean;
  /** Lines of the terminal. A longer report repeats its head at the end. Undefined: there is no terminal. */
  readonly rows?: number | undefined;
}

export function renderText(report: Report, options: TextOptions): string {
  const sections = [
    headLines(report, options),
    chainLines(report, options),
    prerequisiteLines(report, options),
    serviceLines(report, options),
    clusterLines(report, options),
    // Obstacles are in the head.
    findingLines(
      report.findings.filter(({ effect }) => effect === undefined),
      options,
    ),
    defectLines(report.defects, options),
    diagnosisLines(report, options),
  ];
  const text = joined(sections);
  return isTaller(text, options) ? joined([...sections, verdictLines(report, options)]) : text;
}

function joined(sections: readonly (readonly string[])[]): string {
  return sections
    .filter(lines => lines.length > 0)
    .map(lines => lines.map(line => `${line}\n`).join(''))
    .join('\n');
}

/** Its first lines have left the screen by the time the prompt is there; a serial line cannot scroll back. */
function isTaller(text: string, { rows, columns }: TextOptions): boolean {
  if (rows === undefined) return false;
  const lines = text.split('\n').map(line => Math.max(1, Math.ceil(widthOf(stripVTControlCharacters(line)) / columns)));
  return lines.reduce((sum, height) => sum + height, 0) > rows;
}

function headLines(report: Report, style: Style): string[] {
  return [...verdictLines(report, style), ...wrap('  started: ', clean(headingOf(report).begun, style), style.columns)];
}

/** What happened, why, by which cause, what it left behind, and what to do. */
function verdictLines(report: Report, style: Style): string[] {
  const { word, sentence, lines } = headingOf(report);
  const lead = report.trigger === 'rehearsal' ? 'REHEARSAL: ' : '';
  const [first = '', ...rest] = wrap(`${lead}${word} `, clean(sentence, style), style.columns);
  return [
    first.replace(word, paint(word, paintOutcome(report.outcome), style)),
    ...rest,
    ...lines.flatMap(([label, text]) => {
      const fill = label === 'To do' ? wrapRemedy : wrap;
      return fill(`  ${`${label.toLowerCase()}:`.padEnd(9)}`, clean(text, style), style.columns);
    }),
  ];
}

function clusterLines({ cluster }: Report, style: Style): string[] {
  const text = cluster ? describeCluster(cluster) : '';
  return text ? [paint('Cluster', 'bold', style), ...wrap('  ', clean(text, style), style.columns)] : [];
}

function defectLines(defects: readonly string[], style: Style): string[] {
  if (defects.length === 0) return [];
  const title = 'Bugs in muster; report them with the output of: muster report --format json';
  return [...wrap('', title, style.columns), ...defects.flatMap(text => wrap('  ', clean(text, style), style.columns))];
}

/** A shorter run gets no list of what it waited for. */
const shortRun: Milliseconds = 1000;
/** In short: the longest ones from here on. */
const shortest: Milliseconds = 100;
const most = 8;

/** What the run was really waiting for, from its beginning to its end, one line for each part; of many the longest. */
export function chainLines(report: Report, options: Style & { readonly all: boolean }): string[] {
  const { shown, left } = shownChain(report, options);
  if (shown.length === 0) return [];
  const nameOf = (segment: ChainSegment) => cut(clean(stageName(segment), options), 26, options);
  const names = Math.max(...shown.map(segment => widthOf(nameOf(segment))));
  const more = left > 0 ? `; ${left} shorter ${left === 1 ? 'wait is' : 'waits are'} hidden (-v shows all)` : '';
  const title = 'Waited for';
  return [
    ...wrap('', `${title}, in this order${more}`, options.columns).map((line, index) =>
      index === 0 ? line.replace(title, paint(title, 'bold', options)) : line,
    ),
    ...shown.flatMap(segment => {
      const took = padStart(formatDuration(segment.to - segment.from), 9);
      const first = `  ${took}  ${padEnd(nameOf(segment), names)}  `;
      return wrap(first, clean(segment.words, options), options.columns);
    }),
  ];
}

/** The parts of the chain that are shown, and the number of those that are left out. */
function shownChain(
  report: Report,
  { all }: { readonly all: boolean },
): { readonly shown: readonly ChainSegment[]; readonly left: number } {
  if (report.durationMs < shortRun) return { shown: [], left: 0 };
  const chain = criticalChain(report);
  const shown = all ? chain : withoutShort(chain);
  return { shown, left: chain.length - shown.length };
}

/** In their order of time. */
function withoutShort(chain: readonly ChainSegment[]): ChainSegment[] {
  const took = ({ from, to }: ChainSegment) => to - from;
  const longest = chain.toSorted((one, other) => took(other) - took(one)).slice(0, most);
  return chain.filter(segment => longest.includes(segment) && took(segment) >= shortest);
}

/** How many met prerequisites are listed. The last ones are what the node waited for. */
const mostMet = 15;
/** How many unmet prerequisites are listed. Nobody reads more of them. */
const mostUnmet = 20;

/** The prerequisites, what decided last: those met, the latest at the end, then the optional and the required ones not met. */
function prerequisiteLines(report: Report, options: Style & { readonly all: boolean }): string[] {
  const sorted = [...report.prerequisites].sort(byWeight);
  const shown = options.all ? sorted : withoutMany(sorted, report);
  const hiddenMet = sorted.filter(isMet).length - shown.filter(isMet).length;
  const left = sorted.length - shown.length - hiddenMet;
  if (shown.length === 0) return [];
  const told = new Set<string>();
  const names = Math.min(20, Math.max(...shown.map(({ name }) => widthOf(clean(name, options)))));
  return [
    ...wrap('', `Prerequisites${title(report, sorted, options)}`, options.columns).map((line, index) =>
      index === 0 ? line.replace('Prerequisites', paint('Prerequisites', 'bold', options)) : line,
    ),
    ...(hiddenMet > 0 ? [`  met: ${hiddenMet} more (-v lists all)`] : []),
    ...shown.flatMap(prerequisite => linesOfPrerequisite(withHintOnce(prerequisite, told), names, options)),
    ...(left > 0 ? [`  not met: ${left} more (-v shows all)`] : []),
  ];
}

/** Sorts by importance for the run, then by the time when it was met. */
function byWeight(one: ReportedPrerequisite, other: ReportedPrerequisite): number {
  return rank(one) - rank(other) || (one.metMs ?? one.waitedMs) - (other.metMs ?? other.waitedMs);
}

function rank({ state, required }: ReportedPrerequisite): number {
  if (state === 'met') return 1;
  if (state === 'skipped') return 0;
  if (!required) return 2;
  return state === 'unmet' ? 3 : 4;
}

function isMet({ state }: ReportedPrerequisite): boolean {
  return state === 'met';
}

/** Keeps the most important ones, which are last, and all that the section above names. */
function withoutMany(sorted: readonly ReportedPrerequisite[], report: Report): readonly ReportedPrerequisite[] {
  const met = sorted.filter(isMet);
  const unmet = sorted.filter(each => !isMet(each));
  if (met.length <= mostMet && unmet.length <= mostUnmet) return sorted;
  const named = new Set(shownChain(report, { all: false }).shown.map(({ name }) => name));
  const kept = new Set([...lastAnd(named, met, mostMet), ...lastAnd(named, unmet, mostUnmet)]);
  return sorted.filter(each => kept.has(each));
}

function lastAnd(
  named: ReadonlySet<string>,
  sorted: readonly ReportedPrerequisite[],
  most: number,
): ReportedPrerequisite[] {
  const own = sorted.filter(({ name }) => named.has(name));
  const others = sorted.filter(({ name }) => !named.has(name));
  return [...own, ...others.slice(Math.max(0, others.length + own.length - most))];
}

/** What several have in common is said of the first. */
function withHintOnce(prerequisite: ReportedPrerequisite, told: Set<string>): ReportedPrerequisite {
  const { hint, state } = prerequisite;
  if (state === 'met' || hint === '') return prerequisite;
  if (told.has(hint)) return { ...prerequisite, hint: '' };
  told.add(hint);
  return prerequisite;
}

function title(report: Report, sorted: readonly ReportedPrerequisite[], style: Style): string {
  const met = sorted.filter(({ state }) => state === 'met').length;
  const unseen = sorted.filter(isUnseen).length;
  if (unseen === sorted.length) return `: none of ${unseen} checked`;
  const settled = settledAtGate(report) ?? [];
  const metThen = new Set(settled.flatMap(each => (each.met ? each.name : [])));
  if (met > 1 && met === sorted.length && met === metThen.size)
    return `: ${met} of ${met} ${clean(allMetWords(settled), style)}`;
  const when =
    sorted.length === 1 && met === 1
      ? ''
      : clean(gateWords(settled, settled.length < sorted.length ? forCorosync : ''), style);
  const isLost = sorted.some(({ name, state }) => state !== 'met' && metThen.has(name));
  const notChecked = unseen === 0 ? '' : `, ${unseen} not checked`;
  return `: ${met} of ${sorted.length} met${isLost ? ' at the end' : ''}${notChecked}${when === '' ? '' : `; ${when}`}`;
}

function linesOfPrerequisite(prerequisite: ReportedPrerequisite, names: number, style: Style): string[] {
  const { state, waitedMs, name, text, detail, hint } = prerequisite;
  const fact = clean(`${detail || text}${inBrackets(marksOf(prerequisite))}`, style);
  const waited = padStart(formatDuration(waitedMs), 9);
  const word = stateWord(prerequisite);
  const before = `  ${padEnd(word, 7)} ${waited}  `;
  const shown = clean(name, style);
  const indent = ' '.repeat(widthOf(before) + names + 2);
  // A long name has a line of its own.
  const [head = '', ...rest] =
    widthOf(shown) > names
      ? [`${before}${shown}`, ...wrap(indent, fact, style.columns)]
      : wrap(`${before}${padEnd(shown, names)}  `, fact, style.columns);
  const painted = head.replace(word, paint(word, verdictPaint[verdictOfPrerequisite(prerequisite)], style));
  return [painted, ...rest, ...(hint && state !== 'met' ? wrap(indent, clean(hint, style), style.columns) : [])];
}

/** The services in their order, with the times since the start of the run; attempts where one did not succeed. */
function serviceLines({ services, reason }: Report, style: Style): string[] {
  if (services.length === 0) return [];
  const names = Math.min(30, Math.max(8, ...services.map(({ unit }) => widthOf(clean(unit, style)))));
  const widths = { names, times: Math.max(10, ...services.flatMap(timesOf).map(time => time.length + 2)) };
  const head = `${padEnd('Services', names + 2)}  ${' '.repeat(9)}${columns(titles, widths)}`;
  const isTable = widthOf(head) <= style.columns;
  return [
    paint('Services', 'bold', style) + (isTable ? head.slice('Services'.length) : ''),
    ...services.flatMap(service =>
      linesOfService(withoutRepetition(service, reason), isTable ? widths : undefined, style),
    ),
  ];
}

const titles = ['requested', 'active', 'ready'];

interface Widths {
  readonly names: number;
  readonly times: number;
}

function columns(texts: readonly string[], { times }: Widths): string {
  return texts.map((text, i) => padStart(text, i === 0 ? times - 1 : times)).join('');
}

function timesOf({ requestedMs, activeMs, readyMs }: ReportedService): string[] {
  return [requestedMs, activeMs, readyMs].map(writeTime);
}

/** The reason why a service was not started is often that of the whole run, which the head of the report has. */
function withoutRepetition(service: ReportedService, reason: string): ReportedService {
  return service.state === 'skipped' && service.detail === reason ? { ...service, detail: '' } : service;
}

/** A row of the table; where that is too wide for the terminal, its times in words. */
function linesOfService(service: ReportedService, widths: Widths | undefined, style: Style): string[] {
  const { unit, state, foundActive } = service;
  const wasFound = foundActive && state !== 'failed';
  const word = wasFound ? `${state}, was up` : state;
  const painted = word.replace(state, paint(state, verdictPaint[serviceVerdicts[state]], style));
  const row = `  ${padEnd(clean(unit, style), widths?.names ?? 0)}  ${painted}`;
  const gap = ' '.repeat(Math.max(1, 9 - word.length));
  const detail = clean(service.detail, style);
  return [
    widths && !wasFound ? `${row}${gap}${columns(timesOf(service), widths)}` : row,
    ...(widths || wasFound || service.requestedMs === null ? [] : wrap('    ', timesInWords(service), style.columns)),
    ...(detail ? wrap('    ', detail, style.columns) : []),
    ...attemptLines(service, style),
  ];
}

function timesInWords(service: ReportedService): string {
  return timesOf(service)
    .flatMap((time, index) => (time === '-' ? [] : `${titles[index] ?? ''} ${time}`))
    .join(', ');
}

/** The attempts when there was more than one; journal lines of those that failed, the last ones once. */
function attemptLines({ attempts, log }: ReportedService, style: Style): string[] {
  const logged = new Set(attempts.map(attempt => attempt.log.join('\n')));
  const rest = logged.has(log.join('\n')) ? [] : logLines(log, style);
  if (attempts.length < 2) return [...attempts.flatMap(attempt => logLines(attempt.log, style)), ...rest];
  return [...attempts.flatMap((_, index) => oneAttempt(attempts, index, style)), ...rest];
}

function oneAttempt(attempts: readonly ReportedAttempt[], index: number, style: Style): string[] {
  const attempt = attempts[index];
  if (!attempt) return [];
  const repeated = attempt.log.join('\n') === attempts[index - 1]?.log.join('\n');
  return [
    ...wrap('    ', clean(attemptWords(attempt, index + 1), style), style.columns),
    ...(repeated ? [] : logLines(attempt.log, style)),
  ];
}

/** As the journal has them, not broken: they are searched for and copied. */
function logLines(log: readonly string[], style: Style): string[] {
  return log.map(line => paint(`      | ${clean(line, style)}`, 'dim', style));
}

/** Seconds to two places: how little time passes between corosync and pacemaker is worth seeing. */
function writeTime(at: Milliseconds | null): string {
  if (at === null) return '-';
  const hundredths = Math.round(at / 10);
  const minutes = Math.floor(hundredths / 6000);
  const whole = minutes === 0 ? '' : `${formatDuration(minutes * 60_000)} `;
  return `${whole}${((hundredths % 6000) / 100).toFixed(2)}s`;
}

// The last section of a report: what muster found when the stack did not come up. The remedy is in the head of the report.

type Look = Style & {
  /** Include logs and the output of all commands. */
  readonly all: boolean;
};

function diagnosisLines(report: Report, options: Look): string[] {
  const { diagnosis } = report;
  if (!diagnosis) return [];
  return [
    paint('Diagnosis', 'bold', options),
    ...causeLines(diagnosis, options),
    ...(diagnosis.units.length > 0 ? wrap('  ', clean(whenLooked(diagnosis, report), options), options.columns) : []),
    ...diagnosis.units.flatMap(unit => unitLines(unit, options)),
    ...diagnosis.outputs.flatMap(output => outputLines(output, options)),
    ...(options.all ? [] : ['  for the logs and the output of all commands: muster report -v']),
  ];
}

/** The time of the states below. muster may have stopped a service since then. */
function whenLooked({ units }: Diagnosis, report: Report): string {
  const taken = stoppedAgain(report);
  const stopped = units.filter(({ unit, activeState }) => activeState === 'active' && taken.has(unit));
  const names = joinNames(stopped.map(({ unit }) => unit.replace(/\.service$/, '')));
  const then = report.services.some(({ attempts }) => attempts.length > 0)
    ? 'after the last attempt'
    : 'at the end of the run';
  if (stopped.length === 0) return `state ${then}:`;
  return `state ${then}, before ${names} ${stopped.length === 1 ? 'was' : 'were'} stopped:`;
}

function causeLines({ cause }: Diagnosis, style: Style): string[] {
  if (!cause) return [`  ${noCause}`];
  return [
    ...wrap('  cause:   ', clean(`${cause.message} [${cause.code}]`, style), style.columns),
    ...wrap('  seen:    ', clean(cause.seen, style), style.columns),
    ...wrap('  means:   ', clean(cause.why, style), style.columns),
  ];
}

function unitLines(unit: UnitEvidence, style: Look): string[] {
  const head = wrap(`  ${clean(unit.unit, style)} `, clean(factOf(unit), style), style.columns);
  return style.all ? [...head, ...quoted(unit.log, style)] : head;
}

/** Without `all`, only commands that failed: services and cluster have their own sections. */
function outputLines({ command, exitCode, problem, lines, cut }: OutputEvidence, style: Look): string[] {
  if (!style.all) return problem ? wrap(`  ${shortName(command)}: `, clean(problem, style), style.columns) : [];
  const end = problem || (exitCode === 0 ? '' : `exit status ${exitCode}`);
  const head = wrap(`  ${clean(command, style)}${end ? ': ' : ''}`, clean(end, style), style.columns);
  return [...head, ...quoted(lines, style), ...(cut > 0 ? [`      | and ${count(cut, 'more line')}`] : [])];
}

function shortName(command: string): string {
  return command.split(' ')[0] ?? '';
}

/** Not wrapped, so that people can search for the lines and copy them. */
function quoted(lines: readonly string[], style: Style): string[] {
  return lines.map(line => paint(`      | ${clean(line, style)}`, 'dim', style));
}

const order: readonly Finding['severity'][] = ['error', 'warning', 'note'];
const colours: Readonly<Record<Finding['severity'], Paint>> = { error: 'red', warning: 'yellow', note: 'dim' };

/** The findings under their heading, the errors first; nothing where there are none. The same wherever they are shown. */
export function findingLines(findings: readonly Finding<string>[], style: Style): string[] {
  if (findings.length === 0) return [];
  const sorted = [...findings].sort((one, other) => order.indexOf(one.severity) - order.indexOf(other.severity));
  return [paint('Findings', 'bold', style), ...sorted.flatMap(finding => linesOfFinding(finding, style))];
}

function linesOfFinding({ code, severity, message, remedy }: Finding<string>, style: Style): string[] {
  const label = `  ${severity.padEnd(9)}`;
  const [head = '', ...rest] = wrap(label, clean(`${code}: ${message}`, style), style.columns);
  const arrow = `${' '.repeat(label.length)}${style.utf8 ? '→' : '->'} `;
  const help = remedy === '' ? [] : wrapRemedy(arrow, clean(remedy, style), style.columns);
  return [head.replace(severity, paint(severity, colours[severity], style)), ...rest, ...help];
}
