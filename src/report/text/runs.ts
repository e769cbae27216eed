/** Several runs: their list, and a comparison. */
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { count } from '../../lib/words.ts';
import { fewest, type Compared, type Comparison } from '../comparison.ts';
import { describeBoot, shortId, type KeptRun } from '../history.ts';
import { longestWait, queueWait, readyAfter } from '../key-times.ts';
import type { Report } from '../report.ts';
import { describeStart, describeTrigger, paintOutcome } from '../words/outcome.ts';
import { cut, padEnd, padStart, Page, prefixed, timeCell, timed, widthOf, type Style } from './layout.ts';
import type { TextOptions } from './report.ts';

// `muster report --list`: one line a run.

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
