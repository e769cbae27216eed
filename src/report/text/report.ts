/**
 * Prints the report for an administrator. The outcome, its reason and the remedy come first, then the details in order
 * of importance.
 */
import { stripVTControlCharacters } from 'node:util';
import type { StartFailureDiagnosis } from '../../cluster/failure-evidence.ts';
import { unknownCauseMessage } from '../../cluster/remedies.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { formatCount, joinNames } from '../../lib/text/phrasing.ts';
import { describeUnitStatus } from '../../system/systemd/down-reasons.ts';
import type { Report, ReportedPrerequisite, ReportedService } from '../json-report.ts';
import {
  appendCodeToMessage,
  buildReportHeading,
  describeClusterState,
  getOutcomeHighlight,
  groupFindingsBySeverity,
  isAdviceLabel,
  listRolledBackUnits,
  severityTones,
} from '../phrases/outcome.ts';
import { describeWaitResults, describeWhenAllWereMet, forCorosyncSuffix } from '../phrases/progress.ts';
import {
  describeStartAttempt,
  describeWhatIsChecked,
  formatInParentheses,
  formatPrerequisiteState,
  getPhaseLabel,
  getPrerequisiteTone,
  listPrerequisiteRemarks,
  prependDescription,
  stripServiceSuffix,
  toneByServiceState,
  wasNeverChecked,
} from '../phrases/states.ts';
import { findCriticalChain, getIntervalLength, type CriticalChainSegment } from '../timing/critical-chain.ts';
import { listWaitResultsAtClusterStart } from '../timing/key-times.ts';
import { prefixIfPresent, TerminalPage, type TerminalStyle } from './layout.ts';
import { PageWithoutRepeatedCauses } from './repeated-causes.ts';
import { displayWidth, padEnd, truncateToWidth } from './wrap.ts';

export interface TextReportOptions extends TerminalStyle {
  /**
   * True if every prerequisite and all evidence of a diagnosis are listed. Otherwise only the prerequisites that were
   * met last are listed.
   */
  readonly all: boolean;
  /**
   * The height of the terminal, if there is one. A report that is longer repeats its summary at the end, so that it
   * stays visible.
   */
  readonly rows?: number | undefined;
}

export function renderTextReport(report: Report, options: TextReportOptions): string {
  const { all, rows, columns } = options;
  const page = all ? new TerminalPage(options) : new PageWithoutRepeatedCauses(options, report);

  addHead(page, report);
  const head = [...page.lines];
  page.addWrapped('  started: ', buildReportHeading(report).begun);

  const waitedFor = addCriticalChainSection(page, report, all);
  addPrerequisites(page, report, all, waitedFor);
  addServices(page, report);
  if (describeClusterState(report.cluster)) {
    page.addSection('Cluster');
    page.addWrapped('  ', describeClusterState(report.cluster));
  }

  // Findings with an `effect` keep the running cluster from working. The summary at the top already lists them, so they
  // are not repeated here.
  const findings = report.findings.filter(({ effect }) => effect === undefined);
  addFindingsSection(page, findings);
  if (report.defects.length > 0) {
    page.addSection();
    page.addWrapped('', 'Bugs in muster; report them with the output of: muster report --format json');
    for (const defect of report.defects) page.addWrapped('  ', defect);
  }
  if (report.diagnosis) addDiagnosis(page, report, report.diagnosis, all);

  // A report that is taller than the terminal repeats its summary at the end, because a serial console cannot scroll
  // back.
  const heightOf = (line: string) => Math.max(1, Math.ceil(displayWidth(stripVTControlCharacters(line)) / columns));
  if (rows !== undefined && page.lines.reduce((sum, line) => sum + heightOf(line), 0) >= rows) page.add('', ...head);
  return String(page);
}

/** Adds the summary at the top of the report: the outcome, its reason and cause, any warning, and what to do. */
function addHead(page: TerminalPage, report: Report): void {
  const { word, sentence, lines } = buildReportHeading(report);
  const lead = report.trigger === 'rehearsal' ? 'REHEARSAL: ' : '';
  page.addSection();
  page.addWrapped(`${lead}${word} `, sentence, word, getOutcomeHighlight(report.outcome));
  for (const [label, text] of lines) {
    const first = `  ${label.toLowerCase()}:`.padEnd(11);
    if (isAdviceLabel(label)) page.addRemedy(first, text);
    else page.addWrapped(first, text);
  }
}

/** The report of a run that is shorter than this has no "Waited for" section. */
const shortRunMs: Milliseconds = 1000;
/** The report's "Waited for" section hides waits that are shorter than this, unless the user passes `-v`. */
const minShownWaitMs: Milliseconds = 100;
const maxShownWaits = 8;

/**
 * Adds the "Waited for" section, with one line for each prerequisite, service or pause that delayed the run. Returns
 * the names that it has listed.
 */
export function addCriticalChainSection(page: TerminalPage, report: Report, all: boolean): string[] {
  const chain = report.durationMs < shortRunMs ? [] : findCriticalChain(report);
  const longest = chain.toSorted((a, b) => getIntervalLength(b) - getIntervalLength(a)).slice(0, maxShownWaits);
  const shown = chain.filter(
    segment => all || (longest.includes(segment) && getIntervalLength(segment) >= minShownWaitMs),
  );
  if (shown.length === 0) return [];

  const nameOf = (segment: CriticalChainSegment) =>
    truncateToWidth(page.sanitize(getPhaseLabel(segment)), 26, page.style);
  const names = Math.max(...shown.map(nameOf).map(displayWidth));
  const left = chain.length - shown.length;
  const more = left > 0 ? `; ${left} shorter ${left === 1 ? 'wait is' : 'waits are'} hidden (-v shows all)` : '';

  page.addSection();
  page.addWrapped('', `Waited for, in this order${more}`, 'Waited for');
  for (const segment of shown)
    page.addWrapped(
      `  ${formatDuration(getIntervalLength(segment)).padStart(9)}  ${padEnd(nameOf(segment), names)}  `,
      segment.caption,
    );
  return shown.map(({ name }) => name);
}

/**
 * Without `-v`, the report lists at most this many met prerequisites. It keeps those that were met last, because the
 * node waited for them.
 */
const maxShownMet = 15;
/** Without `-v`, the report lists at most this many unmet prerequisites, because nobody reads more. */
const maxShownUnmet = 20;

/**
 * Adds the "Prerequisites" section. The met ones come first in order of time, then the unmet optional ones. The unmet
 * required ones come last, because they decided the outcome.
 */
function addPrerequisites(page: TerminalPage, report: Report, all: boolean, waitedFor: readonly string[]): void {
  const timeOf = ({ metMs, waitedMs }: ReportedPrerequisite) => metMs ?? waitedMs;
  const sorted = report.prerequisites.toSorted((a, b) => rank(a) - rank(b) || timeOf(a) - timeOf(b));
  if (sorted.length === 0) return;

  const { met = [], unmet = [] } = Object.groupBy(sorted, ({ state }) => (state === 'met' ? 'met' : 'unmet'));
  // A list of prerequisites that is too long loses its first rows, because the last ones matter most. Prerequisites
  // that the "Waited for" section names are never hidden.
  const surplus = (rows: ReportedPrerequisite[], most: number) =>
    new Set(all ? [] : rows.filter(({ name }) => !waitedFor.includes(name)).slice(0, Math.max(0, rows.length - most)));
  const [hiddenMet, hiddenUnmet] = [surplus(met, maxShownMet), surplus(unmet, maxShownUnmet)];
  const shown = sorted.filter(row => !hiddenMet.has(row) && !hiddenUnmet.has(row));

  const widths = {
    names: page.measureNameColumn(shown, 20),
    states: Math.max(7, ...shown.map(row => formatPrerequisiteState(row).length)),
  };
  const hints = new Set<string>();
  const advice = buildReportHeading(report).lines.find(([label]) => label === 'To do')?.[1] ?? '';

  page.addSection();
  page.addWrapped('', `Prerequisites: ${summarizePrerequisites(report, met.length)}`, 'Prerequisites');
  if (hiddenMet.size > 0) page.add(`  met: ${hiddenMet.size} more (-v lists all)`);
  for (const row of shown) {
    const indent = addPrerequisiteRow(page, row, widths);
    // Each piece of advice is printed only once: in the summary at the top, or else at the first prerequisite that has
    // it.
    if (row.state === 'met' || hints.has(row.hint) || advice.includes(row.hint)) continue;
    hints.add(row.hint);
    page.addRemedy(indent, row.hint);
  }
  if (hiddenUnmet.size > 0) page.add(`  not met: ${hiddenUnmet.size} more (-v shows all)`);
}

/** Adds one prerequisite, with columns of the given widths for its state and name. Returns the indent of its description. */
function addPrerequisiteRow(
  page: TerminalPage,
  row: ReportedPrerequisite,
  { names, states }: Record<'names' | 'states', number>,
): string {
  const word = formatPrerequisiteState(row);
  const tone = getPrerequisiteTone(row);
  const name = page.sanitize(row.name);
  const fact =
    prependDescription(row.description, row.detail || describeWhatIsChecked(row)) +
    formatInParentheses(listPrerequisiteRemarks(row));
  const before = `  ${word.padEnd(states)} ${formatDuration(row.waitedMs).padStart(9)}  `;
  const indent = ' '.repeat(before.length + names + 2);

  // A prerequisite's name that is wider than its column gets its own line, and the description follows below it.
  if (displayWidth(name) > names) {
    page.add(before.replace(word, page.paint(word, tone)) + name);
    page.addWrapped(indent, fact);
  } else page.addWrapped(`${before}${padEnd(name, names)}  `, fact, word, tone);
  return indent;
}

function rank({ state, required }: ReportedPrerequisite): number {
  const weight = { skipped: 0, met: 1, unmet: 3, late: 4, broken: 4 }[state];
  return required ? weight : Math.min(weight, 2);
}

function summarizePrerequisites(report: Report, met: number): string {
  const all = report.prerequisites.length;
  const uncheckedCount = report.prerequisites.filter(wasNeverChecked).length;
  if (uncheckedCount === all) return `none of ${all} checked`;

  const settled = listWaitResultsAtClusterStart(report) ?? [];
  const metThen = new Set(settled.flatMap(result => (result.met ? result.name : [])));
  if (met > 1 && met === all && met === metThen.size) return `${met} of ${met} ${describeWhenAllWereMet(settled)}`;

  const when =
    all === 1 && met === 1 ? '' : describeWaitResults(settled, settled.length < all ? forCorosyncSuffix : '');
  const isLost = report.prerequisites.some(({ name, state }) => state !== 'met' && metThen.has(name));
  const unchecked = uncheckedCount === 0 ? '' : `, ${uncheckedCount} not checked`;
  return `${met} of ${all} met${isLost ? ' at the end' : ''}${unchecked}${prefixIfPresent('; ', when)}`;
}

/**
 * Adds the services with their times since the start of the run. They form a table unless the terminal is too narrow.
 */
function addServices(page: TerminalPage, { services, reason }: Report): void {
  if (services.length === 0) return;

  const titles = ['requested', 'active', 'ready'];
  const timesOf = (service: ReportedService) =>
    [service.requestedMs, service.activeMs, service.readyMs].map(formatPreciseTime);
  const names = Math.min(30, Math.max(8, ...services.map(({ unit }) => displayWidth(page.sanitize(unit)))));
  const width = Math.max(10, ...services.flatMap(timesOf).map(time => time.length + 2));
  const columns = (cells: string[]) => cells.map((cell, i) => cell.padStart(i === 0 ? width - 1 : width)).join('');
  const head = ' '.repeat(names + 5) + columns(titles);
  const isTable = `Services${head}`.length <= page.style.columns;

  page.addSection('Services', isTable ? head : '');
  for (const service of services) {
    const { unit, state, detail } = service;
    const row = `  ${padEnd(page.sanitize(unit), isTable ? names : 0)}  ${page.paint(state, toneByServiceState[state])}`;
    if (service.foundActive && state !== 'failed') page.add(`${row}, was up`);
    else if (isTable) page.add(row + ' '.repeat(9 - state.length) + columns(timesOf(service)));
    else {
      const times = timesOf(service).flatMap((time, index) => (time === '-' ? [] : `${titles[index] ?? ''} ${time}`));
      page.add(row);
      if (service.requestedMs !== null) page.addWrapped('    ', times.join(', '));
    }

    // A service that was not started often has the same reason as the whole run. The summary at the top shows that
    // reason, so it is not repeated.
    if (page.sanitize(detail) && (state !== 'skipped' || detail !== reason)) page.addWrapped('    ', detail);
    addAttempts(page, service);
  }
}

/**
 * Lists a service's start attempts if there was more than one, and the journal lines of those that failed. Identical
 * journal lines are not repeated.
 */
function addAttempts(page: TerminalPage, { attempts, log }: ReportedService): void {
  const logs = attempts.map(attempt => attempt.log.join('\n'));
  for (const [index, attempt] of attempts.entries()) {
    if (attempts.length > 1) page.addWrapped('    ', describeStartAttempt(attempt, index + 1));
    if (logs[index] !== logs[index - 1]) addLog(page, attempt.log);
  }
  if (!logs.includes(log.join('\n'))) addLog(page, log);
}

/** Adds log lines without wrapping them, so that people can search for them and copy them. */
function addLog(page: TerminalPage, log: readonly string[]): void {
  for (const line of log) page.add(page.paint(`      | ${page.sanitize(line)}`, 'none'));
}

/** Formats a time with hundredths of a second, which shows how little time passes between corosync and pacemaker. */
function formatPreciseTime(at: Milliseconds | null): string {
  if (at === null) return '-';
  const hundredths = Math.round(at / 10);
  const minutes = Math.floor(hundredths / 6000);
  const whole = minutes === 0 ? '' : `${formatDuration(minutes * 60_000)} `;
  return `${whole}${((hundredths % 6000) / 100).toFixed(2)}s`;
}

/**
 * Adds the "Diagnosis" section, which shows the cause and the evidence if the cluster did not come up. The remedy is in
 * the summary at the top instead.
 */
function addDiagnosis(
  page: TerminalPage,
  report: Report,
  { cause, units, outputs }: StartFailureDiagnosis,
  all: boolean,
): void {
  page.addSection('Diagnosis');
  if (cause) {
    page.addWrapped('  cause:   ', appendCodeToMessage(cause));
    page.addWrapped('  seen:    ', cause.seen);
    page.addWrapped('  means:   ', cause.why);
  } else page.add(`  ${unknownCauseMessage}`);

  if (units.length > 0) page.addWrapped('  ', describeWhenChecked(units, report));
  for (const unit of units) {
    page.addWrapped(`  ${page.sanitize(unit.unit)} `, describeUnitStatus(unit));
    if (all) addLog(page, unit.log);
  }

  for (const { command, exitCode, problem, lines, cut } of all ? outputs : []) {
    const end = problem || (exitCode === 0 ? '' : `exit status ${exitCode}`);
    page.addWrapped(`  ${page.sanitize(command)}${end ? ': ' : ''}`, end);
    addLog(page, lines);
    if (cut > 0) page.add(`      | and ${formatCount(cut, 'more line')}`);
  }
  if (all) return;

  // Without `-v`, the report mentions only those commands that failed while muster collected evidence for the
  // diagnosis. The sections "Services" and "Cluster" already show what the successful ones found.
  for (const { command, problem } of outputs)
    if (problem) page.addWrapped(`  ${command.split(' ')[0] ?? ''}: `, problem);
  page.add('  for the logs and the output of all commands: muster report -v');
}

/**
 * Returns the line above the units' states in the diagnosis, such as `state after the last attempt:`. It names the
 * moment, because muster may have stopped a service since then.
 */
function describeWhenChecked(units: StartFailureDiagnosis['units'], report: Report): string {
  const stoppedUnits = listRolledBackUnits(report);
  const stopped = units.filter(({ unit, activeState }) => activeState === 'active' && stoppedUnits.includes(unit));
  const names = joinNames(stopped.map(({ unit }) => stripServiceSuffix(unit)));
  const wasTried = report.services.some(({ attempts }) => attempts.length > 0);
  const before = names && `, before ${names} ${stopped.length === 1 ? 'was' : 'were'} stopped`;
  return `state ${wasTried ? 'after the last attempt' : 'at the end of the run'}${before}:`;
}

/** Adds the findings under their heading, errors first. Every command shows findings in this form. */
export function addFindingsSection(page: TerminalPage, findings: Report['findings']): void {
  if (findings.length > 0) page.addSection('Findings');
  for (const { code, severity, message, remedy } of groupFindingsBySeverity(findings).flatMap(([, found]) => found)) {
    page.addWrapped(`  ${severity.padEnd(9)}`, `${code}: ${message}`, severity, severityTones[severity]);
    page.addRemedy(`           ${page.style.utf8 ? '→' : '->'} `, remedy);
  }
}
