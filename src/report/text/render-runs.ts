/** `muster report --list`: one line a run. */
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { longestWait, queueWait, readyAfter } from '../key-times.ts';
import { clean, cut, padEnd, padStart, widthOf, wrap } from './layout.ts';
import { describeTrigger } from '../words/outcome.ts';
import { paint, paintOutcome } from './style.ts';
import { shortId, type KeptRun } from '../kept/kept-runs.ts';
import type { Trigger } from '../../engine/event.ts';
import type { Style } from './style.ts';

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
