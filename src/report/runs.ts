/** Several runs: their list for `muster report --list`, and their comparison. */
import type { Outcome, Trigger } from '../engine/event.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { count, times } from '../lib/text.ts';
import { describeBoot, runsOf, shortId, type KeptBoot, type KeptRun } from './history.ts';
import { between, longestWait, queueWait, readyAfter, startedSomething } from './key-times.ts';
import type { Report, ReportedPrerequisite, ReportedService } from './report.ts';
import { Page, prefixed, present, timeCell, timed, type Style } from './text/layout.ts';
import type { TextOptions } from './text/report.ts';
import { cut, padEnd, padStart, widthOf } from './text/wrap.ts';
import { describeStart, describeTrigger, paintOutcome } from './phrases/outcome.ts';

/** `muster report --list --format json`. Keys may be added, never renamed or removed; times are milliseconds since the run began. */
export function runsDocument(kept: readonly KeptRun[]) {
  const runs = kept.map(run => {
    const { exitCode, reason, durationMs, gateMs } = run.report;
    const longest = longestWait(run.report);
    const wait = longest ? { name: longest.name, state: longest.state, waitedMs: longest.waitedMs } : null;
    const readyMs = readyAfter(run.report);
    return { ...reference(run), exitCode, reason, durationMs, gateMs, readyMs, longestWait: wait };
  });
  return { schema: 'muster.runs/1', runs };
}

/** What 80 columns leave to the longest wait at least, whatever the other cells hold: there a run has one line. */
const leastWait = 11;
/** These columns are aligned to the right. */
const numberColumns = [0, 2, 6];

export function renderRuns(runs: readonly KeptRun[], style: Style): string {
  const page = new Page(style);
  const zone = commonZone(runs);
  const head = ['Boot', 'Id', 'Run', zone ? `Started (${zone})` : 'Started', 'How', 'Outcome', 'Ready'];
  const rows = runs.map(({ boot, number, report }) => {
    const names = [String(boot.offset), page.clean(shortId(boot.bootId)), String(number)];
    const started = page.clean(report.startedAt.replace('T', ' ')).slice(0, 16);
    const how = { boot: 'boot', manual: 'hand', rehearsal: 'test' }[report.trigger];
    const word = report.outcome ?? '-';
    return { report, names, started, word, cells: [...names, started, how, word, timeCell(readyAfter(report))] };
  });
  const widths = head.map((title, i) => Math.max(title.length, ...rows.map(({ cells }) => widthOf(cells[i] ?? ''))));
  const line = (cells: readonly string[]) =>
    cells.map((cell, i) => (numberColumns.includes(i) ? padStart : padEnd)(cell, widths[i] ?? 0)).join('  ');
  const room = style.columns - widthOf(line(head)) - 2;
  const isTable = room >= leastWait;
  if (isTable) page.section(`${line(head)}  ${room < 'Longest wait'.length ? 'Waited for' : 'Longest wait'}`);
  for (const { report, names, started, word, cells } of rows) {
    const colour = paintOutcome(report.outcome);
    const wait = describeWait(page, report, isTable ? room : style.columns);
    if (isTable) page.add(`${line(cells).replace(` ${word} `, ` ${page.paint(word, colour)} `)}  ${wait || '-'}`);
    else {
      const end = word + timed(', ready after ', readyAfter(report)) + prefixed('; longest wait ', wait);
      page.say(`${names.join(' ')}  `, `${started}, ${describeTrigger(report)}`);
      page.say('    ', end, word, colour);
    }
  }
  return String(page);
}

function describeWait(page: Page, report: Report, columns: number): string {
  const { name, waitedMs } = longestWait(report) ?? { name: 'systemd', waitedMs: queueWait(report) };
  if (waitedMs === undefined) return '';
  const whole = `${page.clean(name)} ${formatDuration(waitedMs)}`;
  if (widthOf(whole) <= columns) return whole;
  // The name says more than the seconds do.
  const time = formatDuration(waitedMs < 60_000 ? waitedMs : Math.round(waitedMs / 60_000) * 60_000);
  return `${cut(page.clean(name), columns - time.length - 1, page.style)} ${time}`;
}

/** Of the times when all have the same: `+01:00`, `UTC`. */
function commonZone(runs: readonly KeptRun[]): string | undefined {
  const zones = new Set(runs.map(({ report }) => /(Z|[+-]\d\d:?\d\d)$/.exec(report.startedAt)?.[0] ?? ''));
  const [zone = ''] = zones;
  return zones.size === 1 && zone !== '' ? zone.replace(/^(Z|\+00:?00)$/, 'UTC') : undefined;
}

// `muster report --compare`: first whether it matters, then what took longer, then what is no longer the same.

/** `--format json`. Keys may be added, never renamed or removed; times are milliseconds. */
export function comparisonDocument({ run, against, leftOut, measures, differences, outcomes, outlier }: Comparison) {
  return {
    schema: 'muster.comparison/1',
    run: reference(run),
    against: against.map(reference),
    leftOut: leftOut.map(reference),
    outlier,
    outcomes,
    measures: measures.map(({ phase, name, took, usual, quartiles, samples, change }) => {
      const quartilesMs = quartiles && [quartiles.lower, quartiles.upper];
      return { phase, name, tookMs: took, usualMs: usual, quartilesMs, samples, change };
    }),
    differences,
  };
}

export function renderComparison(comparison: Comparison, options: TextOptions): string {
  const page = new Page(options);
  const many = comparison.against.length > 1;
  const rows = comparison.measures.filter(({ phase }) => phase !== 'ready');
  const of = (...changes: Compared['change'][]) => rows.filter(({ change }) => changes.includes(change));
  const size = ({ took, usual }: Compared) => Math.abs((took ?? 0) - (usual ?? 0));
  const biggestFirst = (one: Compared, other: Compared) => size(other) - size(one);
  addHead(page, comparison);
  addTable(page, 'Slower', of('slower').sort(biggestFirst), many);
  addTable(page, 'Faster', of('faster').sort(biggestFirst), many);
  const same = of('same').length;
  if (options.all) addTable(page, 'As usual', of('same', null), many);
  else if (same > 0) page.add('', `No notable difference: ${count(same, 'time')} (-v lists them)`);
  for (const title of ['New', 'Gone', 'Changed']) {
    const differences = comparison.differences.filter(({ change }) => change === title.toLowerCase());
    if (differences.length > 0) page.section(title);
    for (const { what, name, detail } of differences) {
      const first = what === 'run' ? `  ${name}: ` : `  ${what} ${page.clean(name)}: `;
      // A finding has its whole message as its name.
      if (first.length > 40) page.say('  ', first.trimStart() + detail);
      else page.say(first, detail);
    }
  }
  return page.lines.map(line => `${line.trimEnd()}\n`).join('');
}

function reference({ boot, number, report }: KeptRun) {
  const { startedAt, trigger, outcome } = report;
  return { boot: boot.offset, bootId: boot.bootId, run: number, startedAt, trigger, outcome };
}

function addHead(page: Page, comparison: Comparison): void {
  const { run, against, leftOut } = comparison;
  const word = (run.report.outcome ?? '-').toUpperCase();
  page.say(
    `${word} `,
    `on ${page.clean(run.report.host)}: ${describeRun(run)}`,
    word,
    paintOutcome(run.report.outcome),
  );
  page.say('  against: ', againstWords(comparison));
  if (leftOut.length > 0)
    page.say('           ', `not compared: ${count(leftOut.length, 'boot')} with another kind of run`);
  page.say('  ready:   ', readyWords(comparison));
  if (against.length > 1 && against.length < fewest)
    page.say('  note:    ', `fewer than ${fewest} boots, so the usual times are unknown`);
}

function describeRun({ boot, number, report }: KeptRun): string {
  return `run ${number} of ${describeBoot(boot)} (${shortId(boot.bootId)}), ${describeStart(report)}`;
}

function againstWords({ against: [newest, ...older], outcomes }: Comparison): string {
  const oldest = older.at(-1);
  if (!oldest) return `${describeRun(newest)}: ${newest.report.outcome ?? '-'}`;
  const ended = Object.entries(outcomes).map(([outcome, times]) => `${times} ${outcome}`);
  return `${older.length + 1} boots, ${oldest.boot.offset} to ${newest.boot.offset}: ${ended.join(', ')}`;
}

function readyWords({ measures, against, outlier }: Comparison): string {
  const { took = null, usual = null, quartiles, change } = measures.find(({ phase }) => phase === 'ready') ?? {};
  const many = against.length > 1;
  const when = (time: Milliseconds | null) => timed('after ', time) || 'never';
  const half = many && quartiles ? ` (half of them ${timeCell(quartiles.lower)} to ${timeCell(quartiles.upper)})` : '';
  const both = `${when(took)}, ${many ? 'usually' : 'before'} ${when(usual)}${half}`;
  if (took === null || usual === null || !change) return both;
  if (change === 'same') return `${both}: no notable difference`;
  return `${both}: ${formatDuration(Math.abs(took - usual))} ${change}${outlier ? ' than usual' : ''}`;
}

const phaseWords = { ready: 'ready', gate: 'wait', wait: 'wait', start: 'start', verify: 'to ready' };

function addTable(page: Page, title: string, rows: readonly Compared[], many: boolean): void {
  if (rows.length === 0) return;
  const label = (name: string) => cut(page.clean(name || 'all prerequisites'), 24, page.style);
  const names = Math.max(...rows.map(({ name }) => widthOf(label(name))));
  const columns = (cells: readonly string[]) => cells.map(cell => cell.padStart(10)).join('');
  const head = many ? ['usual', 'half from', 'to', 'now'] : ['before', 'now', 'change'];
  page.section(title, ' '.repeat(names + 12 - title.length) + columns(head));
  for (const { name, phase, took, usual, quartiles } of rows) {
    const cells = (many ? [usual, quartiles?.lower, quartiles?.upper, took] : [usual, took]).map(timeCell);
    if (!many) cells.push(took === null || usual === null ? '-' : signed(took - usual));
    page.add(`  ${padEnd(label(name), names)}  ${phaseWords[phase].padEnd(8)}${columns(cells)}`);
  }
}

function signed(duration: Milliseconds): string {
  return Math.abs(duration) < 1 ? '0' : timed(duration < 0 ? '-' : '+', Math.abs(duration));
}

// Compares a run with others: what got slower or faster than usual, and what else has changed.

export interface Comparison {
  readonly run: KeptRun;
  /** The newest first. */
  readonly against: readonly [KeptRun, ...KeptRun[]];
  /** Of other boots, not like the run: of another trigger, or one that found all running. */
  readonly leftOut: readonly KeptRun[];
  readonly measures: readonly Compared[];
  /** Against the newest of them. */
  readonly differences: readonly Difference[];
  /** How many of them ended so. */
  readonly outcomes: Readonly<Partial<Record<Outcome, number>>>;
  /** Whether the time to ready is beyond what is usual; null when that is not known. */
  readonly outlier: boolean | null;
}

export interface Compared extends Measure {
  /** That of the other run, or the median of the others; null: none has it. */
  readonly usual: Milliseconds | null;
  /** Where half of the others lie; null: too few of them have it. */
  readonly quartiles: Quartiles | null;
  /** How many of the others have it. */
  readonly samples: number;
  /** Null when this run or all others have no such time. */
  readonly change: 'slower' | 'faster' | 'same' | null;
}

/** A difference counts if it is at least this long, and at least this part of the shorter time. */
const noise = { duration: 1000, part: 0.2 };
/** With fewer values nothing is known of what is usual. */
export const fewest = 5;

/** `spreadFrom`: the runs that define the usual range. Other boots can supply it when only two runs are compared. */
export function compare(
  run: KeptRun,
  against: readonly [KeptRun, ...KeptRun[]],
  { spreadFrom = against, leftOut = [] }: { spreadFrom?: readonly KeptRun[]; leftOut?: readonly KeptRun[] } = {},
): Comparison {
  const [valuesOf, spreadOf] = [timesIn(against), timesIn(spreadFrom)];
  const measures = measuresOf(run.report).map((measure): Compared => {
    const [values, spread] = [valuesOf(measure), spreadOf(measure)];
    const usual = quartilesOf(values)?.median ?? null;
    const quartiles = spread.length >= fewest ? (quartilesOf(spread) ?? null) : null;
    const change = measure.took === null || usual === null ? null : trendOf(measure.took, usual, quartiles);
    return { ...measure, usual, quartiles, samples: values.length, change };
  });
  const [ready] = measures;
  const outlier = against.length > 1 && ready?.change && ready.quartiles ? ready.change !== 'same' : null;
  const outcomes: Partial<Record<Outcome, number>> = {};
  for (const { report } of against) if (report.outcome) outcomes[report.outcome] = (outcomes[report.outcome] ?? 0) + 1;
  const differences = differencesOf(run.report, against[0].report);
  return { run, against, leftOut, measures, differences, outcomes, outlier };
}

/** The run that a boot is known by: the last one of this trigger that started something. */
export function standsFor(boot: KeptBoot, trigger: Trigger): KeptRun {
  const runs = runsOf(boot).toReversed();
  const isAlike = ({ report }: KeptRun) => report.trigger === trigger;
  const found = runs.find(run => isAlike(run) && startedSomething(run.report)) ?? runs.find(isAlike) ?? runs[0];
  if (!found) throw new Error('a boot without a run');
  return found;
}

/** The same way to start, and both or neither of them started something: only then their times mean the same. */
export function isLike(one: KeptRun, other: KeptRun): boolean {
  return one.report.trigger === other.report.trigger && startedSomething(one.report) === startedSomething(other.report);
}

/** Both may be within what is usual, however far apart they are: a device that is there at once or with the next poll. */
function trendOf(now: Milliseconds, before: Milliseconds, quartiles: Quartiles | null): 'slower' | 'faster' | 'same' {
  const isSmall = Math.abs(now - before) < Math.max(noise.duration, noise.part * Math.min(now, before));
  if (isSmall || (quartiles && isUsual(now, quartiles) && isUsual(before, quartiles))) return 'same';
  return now > before ? 'slower' : 'faster';
}

/** Looks up how long the same thing took in those of the runs that have it. */
function timesIn(runs: readonly KeptRun[]): (measure: Measure) => Milliseconds[] {
  const keyOf = ({ phase, name }: Measure) => `${phase} ${name}`;
  const tables = runs.map(({ report }) => new Map(measuresOf(report).map(each => [keyOf(each), each.took])));
  return measure => tables.flatMap(table => table.get(keyOf(measure)) ?? []);
}

/** Anything but a time that differs between two runs. */
export interface Difference {
  readonly change: 'new' | 'gone' | 'changed';
  readonly what: 'run' | 'prerequisite' | 'service' | 'finding';
  /** Of the prerequisite or unit, or the code of the finding; of a run what differs: `outcome`, `trigger`, `version`, `host`. */
  readonly name: string;
  readonly detail: string;
}

function differencesOf(now: Report, before: Report): Difference[] {
  /** `changes` compares an item that both runs have. */
  function among<Item>(
    what: Difference['what'],
    itemsOf: (report: Report) => (readonly [name: string, detail: string, item: Item])[],
    changes: (now: Item, before: Item) => string[] = () => [],
  ): Difference[] {
    const earlier = new Map(itemsOf(before).map(([name, , item]) => [name, item]));
    const names = new Set(itemsOf(now).map(([name]) => name));
    const gone = itemsOf(before).filter(([name]) => !names.has(name));
    const others = itemsOf(now).flatMap(([name, detail, item]): Difference[] => {
      const old = earlier.get(name);
      if (old === undefined) return [{ change: 'new', what, name, detail }];
      return changes(item, old).map(detail => ({ change: 'changed', what, name, detail }));
    });
    return [...others, ...gone.map(([name, detail]): Difference => ({ change: 'gone', what, name, detail }))];
  }
  const keys = ['outcome', 'trigger', 'version', 'host'] as const;
  return [
    ...among('run', run => keys.map(key => [key, '', run[key] ?? '']), changed),
    ...among(
      'prerequisite',
      run => run.prerequisites.map(one => [one.name, `${one.text}: ${one.state}`, one]),
      prerequisiteChanges,
    ),
    ...among('service', run => run.services.map(one => [one.unit, one.state, one]), serviceChanges),
    ...among('finding', run => run.findings.map(one => [`${one.code}: ${one.message}`, one.severity, one])),
  ];
}

function prerequisiteChanges(now: ReportedPrerequisite, before: ReportedPrerequisite): string[] {
  const need = now.required !== before.required && (now.required ? 'now required' : 'no longer required');
  const losses = now.lost !== before.lost && `lost ${times(now.lost)}, before ${before.lost}`;
  return present(...changed(now.text, before.text), need, ...changed(now.state, before.state), losses);
}

function serviceChanges(now: ReportedService, before: ReportedService): string[] {
  const [starts, earlier] = [now.attempts.length, before.attempts.length];
  const attempts = starts !== earlier && starts + earlier >= 2 && `${count(starts, 'attempt')}, before ${earlier}`;
  const how = ({ foundActive }: ReportedService) => (foundActive ? 'found running' : 'not found running');
  return present(...changed(now.state, before.state), ...changed(how(now), how(before)), attempts);
}

function changed(now: string, before: string): string[] {
  return now === before ? [] : [`${now}, before ${before}`];
}

/** A time of a run that can be compared with that of another run. */
interface Measure {
  /**
   * `ready`: the last service was proved to work. `gate`: all prerequisites held at once. `wait`: for a prerequisite.
   * `start`: from requested to active. `verify`: from active to proved to work.
   */
  readonly phase: 'ready' | 'gate' | 'wait' | 'start' | 'verify';
  /** The prerequisite or the unit; empty for the whole run. */
  readonly name: string;
  /** Null: there is no such time in this run. */
  readonly took: Milliseconds | null;
}

/** `ready` first, then in the order of a run. What was found running has no times of its own. */
function measuresOf(report: Report): Measure[] {
  return [
    { phase: 'ready', name: '', took: readyAfter(report) },
    { phase: 'gate', name: '', took: report.gateMs },
    ...report.prerequisites.map(({ name, state, waitedMs }): Measure => {
      return { phase: 'wait', name, took: state === 'met' ? waitedMs : null };
    }),
    ...report.services.flatMap(({ unit, requestedMs, activeMs, readyMs }): Measure[] => [
      { phase: 'start', name: unit, took: between(requestedMs, activeMs) },
      { phase: 'verify', name: unit, took: between(activeMs, readyMs) },
    ]),
  ];
}

/** Half of the values lie between `lower` and `upper`, half of them below `median`. */
export interface Quartiles {
  readonly lower: number;
  readonly median: number;
  readonly upper: number;
}

/** Interpolates between values. Undefined if there are none. */
export function quartilesOf(values: readonly number[]): Quartiles | undefined {
  const sorted = values.toSorted((one, other) => one - other);
  const at = (part: number) => {
    const place = (sorted.length - 1) * part;
    const below = sorted[Math.floor(place)] ?? NaN;
    const above = sorted[Math.ceil(place)] ?? NaN;
    return below + (above - below) * (place - Math.floor(place));
  };
  return sorted.length === 0 ? undefined : { lower: at(0.25), median: at(0.5), upper: at(0.75) };
}

/** No outlier by Tukey's rule: within 1.5 interquartile ranges of the quartiles. */
export function isUsual(value: number, { lower, upper }: Quartiles): boolean {
  const margin = 1.5 * (upper - lower);
  return value >= lower - margin && value <= upper + margin;
}
