/** Prints `muster report --compare`: whether the run is unusual, what took longer, and what has changed. */
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { formatCount } from '../../lib/text/phrasing.ts';
import type { WholeBootReport } from '../boot/whole-boot.ts';
import { describeBootWaits } from '../phrases/boot-wait.ts';
import { describeRunStart, formatOutcomeLabel, getOutcomeHighlight } from '../phrases/outcome.ts';
import { formatDurationCell, prefixDuration, TerminalPage } from '../text/layout.ts';
import type { TextReportOptions } from '../text/report.ts';
import { displayWidth, padEnd, truncateToWidth } from '../text/wrap.ts';
import { describeBootOffset, shortenBootId, type StoredRun } from './boot-numbers.ts';
import { minRunsForQuartiles, type ComparedDuration, type RunComparison } from './compare-durations.ts';
import { humanReadableWording, listRunDifferences } from './differences.ts';
import { buildRunReferenceJson } from './render-run-list.ts';

type JsonFields = ReturnType<typeof toJsonFields>;
type ComparisonJson = JsonFields & { schema: string; wholeBoots: JsonFields | null };

/** Builds the JSON of a comparison. Keys may be added, but never renamed or removed. Times are milliseconds. */
export function buildComparisonJson(ofRuns: RunComparison, ofBoots?: RunComparison): ComparisonJson {
  return { schema: 'muster.comparison/1', ...toJsonFields(ofRuns), wholeBoots: ofBoots ? toJsonFields(ofBoots) : null };
}

function toJsonFields({ run, against, leftOut, measures, differences, outcomes, outlier }: RunComparison) {
  return {
    run: buildRunReferenceJson(run),
    against: against.map(buildRunReferenceJson),
    leftOut: leftOut.map(buildRunReferenceJson),
    outlier,
    outcomes,
    measures: measures.map(({ phase, name, took, usual, quartiles, samples, change }) => {
      const quartilesMs = quartiles && [quartiles.lower, quartiles.upper];
      return { phase, name, tookMs: took, usualMs: usual, quartilesMs, samples, change };
    }),
    differences,
  };
}

export function renderComparison(comparison: RunComparison, options: TextReportOptions): string {
  const page = new TerminalPage(options);
  const isAgainstMany = comparison.against.length > 1;
  const rows = comparison.measures.filter(({ phase }) => phase !== 'ready');
  const withChange = (...changes: ComparedDuration['change'][]) =>
    rows.filter(({ change }) => changes.includes(change));
  const size = ({ took, usual }: ComparedDuration) => Math.abs((took ?? 0) - (usual ?? 0));
  const biggestFirst = (a: ComparedDuration, b: ComparedDuration) => size(b) - size(a);

  addHead(page, comparison);
  addTable(page, 'Slower', withChange('slower').sort(biggestFirst), isAgainstMany);
  addTable(page, 'Faster', withChange('faster').sort(biggestFirst), isAgainstMany);
  const same = withChange('same').length;
  if (options.all) addTable(page, 'As usual', withChange('same', null), isAgainstMany);
  else if (same > 0) page.add('', `No notable difference: ${formatCount(same, 'time')} (-v lists them)`);

  const all = listRunDifferences(comparison.run.report, comparison.against[0].report, humanReadableWording);
  for (const title of ['New', 'Gone', 'Changed']) {
    const differences = all.filter(({ change }) => change === title.toLowerCase());
    if (differences.length > 0) page.addSection(title);
    for (const { what, name, detail } of differences) {
      const first = what === 'run' ? `  ${name}: ` : `  ${what} ${page.sanitize(name)}: `;
      // The name of a new, gone or changed item normally stands left of its details. A long name leaves no room there,
      // so both wrap as one text. Findings have such names, because these include the whole message.
      if (first.length > 40) page.addWrapped('  ', first.trimStart() + detail);
      else page.addWrapped(first, detail);
    }
  }
  return page.lines.map(line => `${line.trimEnd()}\n`).join('');
}

function addHead(page: TerminalPage, comparison: RunComparison): void {
  const { run, against, leftOut } = comparison;
  const word = (run.report.outcome ?? '-').toUpperCase();
  page.addWrapped(
    `${word} `,
    `on ${page.sanitize(run.report.host)}: ${describeRun(run)}`,
    word,
    getOutcomeHighlight(run.report.outcome),
  );

  page.addWrapped('  against: ', describeOtherRuns(comparison));
  if (leftOut.length > 0)
    page.addWrapped('           ', `not compared: ${formatCount(leftOut.length, 'boot')} with another kind of run`);
  page.addWrapped('  ready:   ', describeTimeUntilReady(comparison));
  const report: WholeBootReport = run.report;
  const waited = report.boot && describeBootWaits(report.boot).Waited;
  if (waited) page.addWrapped('  waited:  ', waited);
  if (against.length > 1 && against.length < minRunsForQuartiles)
    page.addWrapped('  note:    ', `fewer than ${minRunsForQuartiles} boots, so the usual times are unknown`);
}

function describeRun({ boot, number, report }: StoredRun): string {
  const run = 'lastRunMs' in report || (number === 1 && report.trigger === 'boot') ? '' : `run ${number} of `;
  return `${run}${describeBootOffset(boot)} (${shortenBootId(boot.bootId)}), ${describeRunStart(report)}`;
}

function describeOtherRuns({ against: [newest, ...older], outcomes }: RunComparison): string {
  const oldest = older.at(-1);
  if (!oldest) return `${describeRun(newest)}: ${formatOutcomeLabel(newest.report)}`;
  const ended = Object.entries(outcomes).map(
    ([outcome, times]) => `${times} ${formatOutcomeLabel({ outcome, trigger: newest.report.trigger })}`,
  );
  return `${older.length + 1} boots, ${oldest.boot.offset} to ${newest.boot.offset}: ${ended.join(', ')}`;
}

function describeTimeUntilReady({ measures, against, outlier }: RunComparison): string {
  const ready = measures.find(({ phase }) => phase === 'ready');
  const { took = null, usual = null, quartiles, change } = ready ?? {};
  const isAgainstMany = against.length > 1;
  const when = (time: Milliseconds | null) => prefixDuration('after ', time) || 'never';
  const half =
    isAgainstMany && quartiles
      ? ` (half of them ${formatDurationCell(quartiles.lower)} to ${formatDurationCell(quartiles.upper)})`
      : '';
  const both = `${when(took)}, ${isAgainstMany ? 'usually' : 'before'} ${when(usual)}${half}`;

  if (took === null || usual === null || !change) return both;
  if (change === 'same') return `${both}: no notable difference`;
  return `${both}: ${formatDuration(Math.abs(took - usual))} ${change}${outlier ? ' than usual' : ''}`;
}

const phaseLabels = { ready: 'ready', gate: 'wait', wait: 'wait', start: 'start', verify: 'to ready' };

function addTable(page: TerminalPage, title: string, rows: readonly ComparedDuration[], isAgainstMany: boolean): void {
  if (rows.length === 0) return;
  const label = (name: string) => truncateToWidth(page.sanitize(name || 'all prerequisites'), 24, page.style);
  const names = Math.max(...rows.map(({ name }) => displayWidth(label(name))));
  const columns = (cells: readonly string[]) => cells.map(cell => cell.padStart(10)).join('');
  const head = isAgainstMany ? ['usual', 'half from', 'to', 'now'] : ['before', 'now', 'change'];

  page.addSection(title, ' '.repeat(names + 12 - title.length) + columns(head));
  for (const { name, phase, took, usual, quartiles } of rows) {
    const cells = (isAgainstMany ? [usual, quartiles?.lower, quartiles?.upper, took] : [usual, took]).map(
      formatDurationCell,
    );
    if (!isAgainstMany) cells.push(took === null || usual === null ? '-' : formatSignedDuration(took - usual));
    page.add(`  ${padEnd(label(name), names)}  ${phaseLabels[phase].padEnd(8)}${columns(cells)}`);
  }
}

function formatSignedDuration(duration: Milliseconds): string {
  return Math.abs(duration) < 1 ? '0' : prefixDuration(duration < 0 ? '-' : '+', Math.abs(duration));
}
