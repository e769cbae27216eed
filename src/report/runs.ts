/** Prints the list of runs for `muster report --list`. */
import { formatDuration } from '../lib/duration.ts';
import { shortId, type KeptRun } from './kept-runs.ts';
import { longestWait, queueWait, readyAfter } from './key-times.ts';
import type { Report } from './report.ts';
import { Page, prefixed, timeCell, timed, type Style } from './text/layout.ts';
import { cut, padEnd, padStart, widthOf } from './text/wrap.ts';
import { describeTrigger, outcomeWords, paintOutcome } from './phrases/outcome.ts';

/**
 * Builds the JSON of `muster report --list`. Keys may be added, but never renamed or removed. Times are milliseconds
 * since the run began.
 */
export function runsDocument(storedRuns: readonly KeptRun[]): { schema: string; runs: object[] } {
  const runs = storedRuns.map(run => {
    const { exitCode, reason, durationMs, gateMs } = run.report;
    const longest = longestWait(run.report);
    const wait = longest ? { name: longest.name, state: longest.state, waitedMs: longest.waitedMs } : null;
    const readyMs = readyAfter(run.report);
    return { ...reference(run), exitCode, reason, durationMs, gateMs, readyMs, longestWait: wait };
  });
  return { schema: 'muster.runs/1', runs };
}

/**
 * The least width of the "Longest wait" column of `muster report --list`. With less room, the runs are not printed as a
 * table. A terminal of 80 columns always has enough.
 */
const minWaitColumnWidth = 10;
/**
 * The indexes of the columns Boot, Run and Ready of `muster report --list`, which hold numbers and are aligned to the
 * right.
 */
const numberColumns = [0, 2, 6];

export function renderRuns(runs: readonly KeptRun[], style: Style): string {
  const page = new Page(style);
  const zone = findCommonZone(runs);
  const head = ['Boot', 'Id', 'Run', zone ? `Started (${zone})` : 'Started', 'By', 'Outcome', 'Ready'];
  const rows = runs.map(({ boot, number, report }) => {
    const names = [String(boot.offset), page.clean(shortId(boot.bootId)), String(number)];
    const started = page.clean(report.startedAt.replace('T', ' ')).slice(0, 16);
    const how = { boot: 'boot', manual: 'hand', rehearsal: 'test' }[report.trigger];
    const word = outcomeWords(report);
    return { report, names, started, word, cells: [...names, started, how, word, timeCell(readyAfter(report))] };
  });

  const widths = head.map((title, i) => Math.max(title.length, ...rows.map(({ cells }) => widthOf(cells[i] ?? ''))));
  const line = (cells: readonly string[]) =>
    cells.map((cell, i) => (numberColumns.includes(i) ? padStart : padEnd)(cell, widths[i] ?? 0)).join('  ');
  const room = style.columns - widthOf(line(head)) - 2;
  const isTable = room >= minWaitColumnWidth;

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

  // If the column is too narrow, a wait of over a minute is rounded to minutes. That leaves more room for the
  // prerequisite's name.
  const time = formatDuration(waitedMs < 60_000 ? waitedMs : Math.round(waitedMs / 60_000) * 60_000);
  return `${cut(page.clean(name), columns - time.length - 1, page.style)} ${time}`;
}

/** Returns the time zone that all runs share, such as `+01:00` or `UTC`. Returns undefined if they differ. */
function findCommonZone(runs: readonly KeptRun[]): string | undefined {
  const zones = new Set(runs.map(({ report }) => /(Z|[+-]\d\d:?\d\d)$/.exec(report.startedAt)?.[0] ?? ''));
  const [zone = ''] = zones;
  return zones.size === 1 && zone !== '' ? zone.replace(/^(Z|\+00:?00)$/, 'UTC') : undefined;
}

interface RunReference extends Pick<Report, 'bootId' | 'startedAt' | 'trigger' | 'outcome'> {
  readonly boot: number;
  readonly run: number;
}

export function reference({ boot, number, report }: KeptRun): RunReference {
  const { startedAt, trigger, outcome } = report;
  return { boot: boot.offset, bootId: boot.bootId, run: number, startedAt, trigger, outcome };
}
