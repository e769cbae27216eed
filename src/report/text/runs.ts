/** Several runs: their list, and a comparison. */
import type { Trigger } from '../../engine/event.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { count } from '../../lib/words.ts';
import { fewest, type Compared, type Comparison, type Difference, type Phase, type Quartiles } from '../comparison.ts';
import { describeBoot, shortId, type KeptRun } from '../history.ts';
import { longestWait, queueWait, readyAfter } from '../key-times.ts';
import { describeStart, describeTrigger } from '../words/outcome.ts';
import { clean, cut, padEnd, padStart, paint, paintOutcome, widthOf, wrap, type Style } from './layout.ts';
import type { TextOptions } from './report.ts';

// `muster report --list`: one line a run.

/** `muster report --list --format json`. Keys may be added, never renamed or removed; times are milliseconds since the run began. */
export function runsDocument(runs: readonly KeptRun[]) {
  return {
    schema: 'muster.runs/1',
    runs: runs.map(({ boot, number, report }) => {
      const longest = longestWait(report);
      return {
        boot: boot.offset,
        bootId: boot.bootId,
        run: number,
        startedAt: report.startedAt,
        trigger: report.trigger,
        outcome: report.outcome,
        exitCode: report.exitCode,
        reason: report.reason,
        durationMs: report.durationMs,
        gateMs: report.gateMs,
        readyMs: readyAfter(report),
        longestWait: longest ? { name: longest.name, state: longest.state, waitedMs: longest.waitedMs } : null,
      };
    }),
  };
}

export function renderRuns(runs: readonly KeptRun[], style: Style): string {
  const zone = commonZone(runs);
  const head = ['Boot', 'Id', 'Run', zone ? `Started (${zone})` : 'Started', 'How', 'Outcome', 'Ready'];
  const rows = runs.map(run => cells(run, style));
  const widths = head.map((title, column) => Math.max(...[head, ...rows].map(row => widthOf(row[column] ?? title))));
  const line = (row: readonly string[]) =>
    row.map((cell, column) => (isNumber[column] === true ? padStart : padEnd)(cell, widths[column] ?? 0)).join('  ');
  const left = style.columns - widthOf(line(head)) - 2;
  if (left < leastWait) return runs.flatMap((run, index) => inTwoLines(run, rows[index] ?? [], style)).join('');
  const lines = runs.map((run, index) => {
    const row = line(rows[index] ?? []);
    const { outcome } = run.report;
    const word = outcome ?? '-';
    return `${row.replace(` ${word} `, ` ${paint(word, paintOutcome(outcome), style)} `)}  ${describeWait(run, left, style)}`;
  });
  const title = left < longestTitle.length ? 'Waited for' : longestTitle;
  return [paint(`${line(head)}  ${title}`, 'bold', style), ...lines].map(text => `${text}\n`).join('');
}

const longestTitle = 'Longest wait';

/** What 80 columns leave to the longest wait at least, whatever the other cells hold: there a run has one line. */
const leastWait = 11;

/** Where the table is too wide for the terminal. */
function inTwoLines(run: KeptRun, cells: readonly string[], style: Style): string[] {
  const [boot = '', id = '', number = '', started = '', , outcome = '', ready = ''] = cells;
  const when = `${started}, ${describeTrigger(run.report)}`;
  const end = `${outcome}${ready === '-' ? '' : `, ready after ${ready}`}`;
  const wait = shownWait(run) ? `; longest wait ${describeWait(run, style.columns, style)}` : '';
  const [first = '', ...rest] = wrap('    ', `${end}${wait}`, style.columns);
  const painted = first.replace(outcome, paint(outcome, paintOutcome(run.report.outcome), style));
  return [...wrap(`${boot} ${id} ${number}  `, when, style.columns), painted, ...rest].map(text => `${text}\n`);
}

/** By column: set to the right. */
const isNumber: readonly boolean[] = [true, false, true, false, false, false, true];

const triggers: Readonly<Record<Trigger, string>> = { boot: 'boot', manual: 'hand', rehearsal: 'test' };

function cells({ boot, number, report }: KeptRun, style: Style): string[] {
  const ready = readyAfter(report);
  return [
    String(boot.offset),
    clean(shortId(boot.bootId), style),
    String(number),
    clean(report.startedAt.replace('T', ' '), style).slice(0, 16),
    triggers[report.trigger],
    report.outcome ?? '-',
    ready === null ? '-' : formatDuration(ready),
  ];
}

function shownWait({ report }: KeptRun): { readonly name: string; readonly waitedMs: Milliseconds } | undefined {
  const waitedMs = queueWait(report);
  return longestWait(report) ?? (waitedMs === undefined ? undefined : { name: 'systemd', waitedMs });
}

function describeWait(run: KeptRun, columns: number, style: Style): string {
  const longest = shownWait(run);
  if (!longest) return '-';
  const name = clean(longest.name, style);
  const whole = `${name} ${formatDuration(longest.waitedMs)}`;
  if (widthOf(whole) <= columns) return whole;
  // The name says more than the seconds do.
  const time = formatDuration(toMinutes(longest.waitedMs));
  return `${cut(name, columns - time.length - 1, style)} ${time}`;
}

const minute: Milliseconds = 60_000;

function toMinutes(duration: Milliseconds): Milliseconds {
  return duration < minute ? duration : Math.round(duration / minute) * minute;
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
    measures: measures.map(({ phase, name, took, usual, quartiles, samples, change }) => ({
      phase,
      name,
      tookMs: took,
      usualMs: usual,
      quartilesMs: quartiles && [quartiles.lower, quartiles.upper],
      samples,
      change,
    })),
    differences,
  };
}

export function renderComparison(comparison: Comparison, options: TextOptions): string {
  const { measures, differences } = comparison;
  const rows = measures.filter(({ phase }) => phase !== 'ready');
  const of = (...changes: Compared['change'][]) => rows.filter(({ change }) => changes.includes(change));
  const sections = [
    headLines(comparison, options),
    tableLines('Slower', biggestFirst(of('slower')), comparison, options),
    tableLines('Faster', biggestFirst(of('faster')), comparison, options),
    options.all ? tableLines('As usual', of('same', null), comparison, options) : quietLines(of('same')),
    differenceLines('New', differences, 'new', options),
    differenceLines('Gone', differences, 'gone', options),
    differenceLines('Changed', differences, 'changed', options),
  ];
  return sections
    .filter(lines => lines.length > 0)
    .map(lines => lines.map(line => `${line.trimEnd()}\n`).join(''))
    .join('\n');
}

function reference({ boot, number, report }: KeptRun) {
  const { startedAt, trigger, outcome } = report;
  return { boot: boot.offset, bootId: boot.bootId, run: number, startedAt, trigger, outcome };
}

function headLines(comparison: Comparison, style: Style): string[] {
  const { run, against, leftOut } = comparison;
  const { outcome, host } = run.report;
  const word = (outcome ?? '-').toUpperCase();
  const [first = '', ...rest] = wrap(`${word} `, `on ${clean(host, style)}: ${describeRun(run, style)}`, style.columns);
  return [
    first.replace(word, paint(word, paintOutcome(outcome), style)),
    ...rest,
    ...wrap('  against: ', againstWords(comparison, style), style.columns),
    ...(leftOut.length > 0
      ? wrap('           ', `not compared: ${count(leftOut.length, 'boot')} with another kind of run`, style.columns)
      : []),
    ...wrap('  ready:   ', readyWords(comparison), style.columns),
    ...(against.length > 1 && against.length < fewest
      ? wrap('  note:    ', `fewer than ${fewest} boots, so the usual times are unknown`, style.columns)
      : []),
  ];
}

function describeRun({ boot, number, report }: KeptRun, style: Style): string {
  return `run ${number} of ${describeBoot(boot)} (${clean(shortId(boot.bootId), style)}), ${clean(describeStart(report), style)}`;
}

function againstWords({ against, outcomes }: Comparison, style: Style): string {
  const [newest] = against;
  if (!newest) return '-';
  if (against.length === 1) return `${describeRun(newest, style)}: ${newest.report.outcome ?? '-'}`;
  const ended = Object.entries(outcomes).map(([outcome, times]) => `${times} ${outcome}`);
  const oldest = against.at(-1) ?? newest;
  return `${count(against.length, 'boot')}, ${oldest.boot.offset} to ${newest.boot.offset}: ${ended.join(', ')}`;
}

function readyWords({ measures, against, outlier }: Comparison): string {
  const ready = measures.find(({ phase }) => phase === 'ready');
  const now = ready?.took ?? null;
  const before = ready?.usual ?? null;
  const many = against.length > 1;
  const is = now === null ? 'never' : `after ${formatDuration(now)}`;
  const half = many && ready?.quartiles ? ` (half of them ${describeQuartiles(ready.quartiles)})` : '';
  const was = `${many ? 'usually' : 'before'} ${before === null ? 'never' : `after ${formatDuration(before)}`}${half}`;
  if (now === null || before === null || !ready?.change) return `${is}, ${was}`;
  const differs = `${formatDuration(Math.abs(now - before))} ${ready.change}${outlier === true ? ' than usual' : ''}`;
  return `${is}, ${was}: ${ready.change === 'same' ? 'no notable difference' : differs}`;
}

function describeQuartiles({ lower, upper }: Quartiles): string {
  return `${formatDuration(lower)} to ${formatDuration(upper)}`;
}

const phaseWords: Readonly<Record<Phase, string>> = {
  ready: 'ready',
  gate: 'wait',
  wait: 'wait',
  start: 'start',
  verify: 'to ready',
};

const column = 10;

function tableLines(title: string, rows: readonly Compared[], { against }: Comparison, style: Style): string[] {
  if (rows.length === 0) return [];
  const many = against.length > 1;
  const nameOf = ({ name }: Compared) => cut(name === '' ? 'all prerequisites' : clean(name, style), 24, style);
  const names = Math.max(...rows.map(row => widthOf(nameOf(row))));
  const line = (start: string, cells: readonly string[]) => start + cells.map(cell => padStart(cell, column)).join('');
  const head = many ? ['usual', 'half from', 'to', 'now'] : ['before', 'now', 'change'];
  const width = Math.max(title.length, names + 12);
  return [
    paint(title, 'bold', style) + line(' '.repeat(width - title.length), head),
    ...rows.map(row => {
      const start = padEnd(`  ${padEnd(nameOf(row), names)}  ${phaseWords[row.phase]}`, width);
      return line(start, many ? timesOfMany(row) : timesOfTwo(row));
    }),
  ];
}

function timesOfMany({ took, usual, quartiles }: Compared): string[] {
  return [usual, quartiles?.lower ?? null, quartiles?.upper ?? null, took].map(time);
}

function timesOfTwo({ took, usual }: Compared): string[] {
  return [time(usual), time(took), took === null || usual === null ? '-' : signed(took - usual)];
}

function quietLines(same: readonly Compared[]): string[] {
  return same.length > 0 ? [`No notable difference: ${count(same.length, 'time')} (-v lists them)`] : [];
}

function differenceLines(
  title: string,
  differences: readonly Difference[],
  change: Difference['change'],
  style: Style,
): string[] {
  const lines = differences
    .filter(each => each.change === change)
    .flatMap(({ what, name, detail }) => {
      const first = what === 'run' ? `  ${name}: ` : `  ${what} ${clean(name, style)}: `;
      // A finding has its whole message as its name.
      return first.length > 40
        ? wrap('  ', `${first.trim()} ${clean(detail, style)}`, style.columns)
        : wrap(first, clean(detail, style), style.columns);
    });
  return lines.length > 0 ? [paint(title, 'bold', style), ...lines] : [];
}

function biggestFirst(rows: readonly Compared[]): Compared[] {
  const size = ({ took, usual }: Compared) => Math.abs((took ?? 0) - (usual ?? 0));
  return rows.toSorted((one, other) => size(other) - size(one));
}

function time(duration: Milliseconds | null): string {
  return duration === null ? '-' : formatDuration(duration);
}

function signed(duration: Milliseconds): string {
  const text = formatDuration(Math.abs(duration));
  if (text === '0') return '0';
  return duration < 0 ? `-${text}` : `+${text}`;
}
