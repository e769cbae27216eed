/** Prints the list of runs for `muster report --list`. */
import { formatDuration } from '../../lib/duration.ts';
import type { Report } from '../json-report.ts';
import { describeRunTrigger, formatOutcomeLabel, getOutcomeHighlight } from '../phrases/outcome.ts';
import {
  formatDurationCell,
  prefixDuration,
  prefixIfPresent,
  TerminalPage,
  type TerminalStyle,
} from '../text/layout.ts';
import { displayWidth, padEnd, padStart, truncateToWidth } from '../text/wrap.ts';
import { findSlowestPrerequisite, getTimeUntilReady, measureWaitForJobsAhead } from '../timing/key-times.ts';
import { shortenBootId, type StoredRun } from './boot-numbers.ts';

/**
 * Builds the JSON of `muster report --list`. Keys may be added, but never renamed or removed. Times are milliseconds
 * since the run began.
 */
export function buildRunListJson(storedRuns: readonly StoredRun[]): { schema: string; runs: object[] } {
  const runs = storedRuns.map(run => {
    const { exitCode, reason, durationMs, gateMs } = run.report;
    const longest = findSlowestPrerequisite(run.report);
    const wait = longest ? { name: longest.name, state: longest.state, waitedMs: longest.waitedMs } : null;
    const readyMs = getTimeUntilReady(run.report);
    return { ...buildRunReferenceJson(run), exitCode, reason, durationMs, gateMs, readyMs, longestWait: wait };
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

export function renderRunList(runs: readonly StoredRun[], style: TerminalStyle): string {
  const page = new TerminalPage(style);
  const zone = findCommonZone(runs);
  const head = ['Boot', 'Id', 'Run', zone ? `Started (${zone})` : 'Started', 'By', 'Outcome', 'Ready'];
  const rows = runs.map(({ boot, number, report }) => {
    const names = [String(boot.offset), page.sanitize(shortenBootId(boot.bootId)), String(number)];
    const started = page.sanitize(report.startedAt.replace('T', ' ')).slice(0, 16);
    const how = { boot: 'boot', manual: 'hand', rehearsal: 'test' }[report.trigger];
    const word = formatOutcomeLabel(report);
    return {
      report,
      names,
      started,
      word,
      cells: [...names, started, how, word, formatDurationCell(getTimeUntilReady(report))],
    };
  });

  const widths = head.map((title, i) =>
    Math.max(title.length, ...rows.map(({ cells }) => displayWidth(cells[i] ?? ''))),
  );
  const line = (cells: readonly string[]) =>
    cells.map((cell, i) => (numberColumns.includes(i) ? padStart : padEnd)(cell, widths[i] ?? 0)).join('  ');
  const room = style.columns - displayWidth(line(head)) - 2;
  const isTable = room >= minWaitColumnWidth;

  if (isTable) page.addSection(`${line(head)}  ${room < 'Longest wait'.length ? 'Waited for' : 'Longest wait'}`);
  for (const { report, names, started, word, cells } of rows) {
    const colour = getOutcomeHighlight(report.outcome);
    const wait = describeWait(page, report, isTable ? room : style.columns);
    if (isTable) page.add(`${line(cells).replace(` ${word} `, ` ${page.paint(word, colour)} `)}  ${wait || '-'}`);
    else {
      const end =
        word + prefixDuration(', ready after ', getTimeUntilReady(report)) + prefixIfPresent('; longest wait ', wait);
      page.addWrapped(`${names.join(' ')}  `, `${started}, ${describeRunTrigger(report)}`);
      page.addWrapped('    ', end, word, colour);
    }
  }
  return String(page);
}

function describeWait(page: TerminalPage, report: Report, columns: number): string {
  const { name, waitedMs } = findSlowestPrerequisite(report) ?? {
    name: 'systemd',
    waitedMs: measureWaitForJobsAhead(report),
  };
  if (waitedMs === undefined) return '';
  const whole = `${page.sanitize(name)} ${formatDuration(waitedMs)}`;
  if (displayWidth(whole) <= columns) return whole;

  // If the column is too narrow, a wait of over a minute is rounded to minutes. That leaves more room for the
  // prerequisite's name.
  const time = formatDuration(waitedMs < 60_000 ? waitedMs : Math.round(waitedMs / 60_000) * 60_000);
  return `${truncateToWidth(page.sanitize(name), columns - time.length - 1, page.style)} ${time}`;
}

/** Returns the time zone that all runs share, such as `+01:00` or `UTC`. Returns undefined if they differ. */
function findCommonZone(runs: readonly StoredRun[]): string | undefined {
  const zones = new Set(runs.map(({ report }) => /(Z|[+-]\d\d:?\d\d)$/.exec(report.startedAt)?.[0] ?? ''));
  const [zone = ''] = zones;
  return zones.size === 1 && zone !== '' ? zone.replace(/^(Z|\+00:?00)$/, 'UTC') : undefined;
}

interface RunReference extends Pick<Report, 'bootId' | 'startedAt' | 'trigger' | 'outcome'> {
  readonly boot: number;
  readonly run: number;
}

export function buildRunReferenceJson({ boot, number, report }: StoredRun): RunReference {
  const { startedAt, trigger, outcome } = report;
  return { boot: boot.offset, bootId: boot.bootId, run: number, startedAt, trigger, outcome };
}
