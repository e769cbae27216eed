/** Prints `muster report --compare`: whether the run is unusual, what took longer, and what has changed. */
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { count } from '../lib/text.ts';
import { fewest, type Compared, type Comparison } from './compare.ts';
import { differencesOf, inWords } from './differences.ts';
import { describeBoot, shortId, type KeptRun } from './kept-runs.ts';
import { reference } from './runs.ts';
import { Page, timeCell, timed } from './text/layout.ts';
import type { TextOptions } from './text/report.ts';
import { cut, padEnd, widthOf } from './text/wrap.ts';
import type { ShownReport } from './whole-boot.ts';
import { bootLines } from './phrases/boot.ts';
import { describeStart, outcomeWords, paintOutcome } from './phrases/outcome.ts';

type JsonFields = ReturnType<typeof toJsonFields>;
type ComparisonJson = JsonFields & { schema: string; wholeBoots: JsonFields | null };

/** Builds the JSON of a comparison. Keys may be added, but never renamed or removed. Times are milliseconds. */
export function comparisonDocument(ofRuns: Comparison, ofBoots?: Comparison): ComparisonJson {
  return { schema: 'muster.comparison/1', ...toJsonFields(ofRuns), wholeBoots: ofBoots ? toJsonFields(ofBoots) : null };
}

function toJsonFields({ run, against, leftOut, measures, differences, outcomes, outlier }: Comparison) {
  return {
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
  const isAgainstMany = comparison.against.length > 1;
  const rows = comparison.measures.filter(({ phase }) => phase !== 'ready');
  const withChange = (...changes: Compared['change'][]) => rows.filter(({ change }) => changes.includes(change));
  const size = ({ took, usual }: Compared) => Math.abs((took ?? 0) - (usual ?? 0));
  const biggestFirst = (a: Compared, b: Compared) => size(b) - size(a);

  addHead(page, comparison);
  addTable(page, 'Slower', withChange('slower').sort(biggestFirst), isAgainstMany);
  addTable(page, 'Faster', withChange('faster').sort(biggestFirst), isAgainstMany);
  const same = withChange('same').length;
  if (options.all) addTable(page, 'As usual', withChange('same', null), isAgainstMany);
  else if (same > 0) page.add('', `No notable difference: ${count(same, 'time')} (-v lists them)`);

  const all = differencesOf(comparison.run.report, comparison.against[0].report, inWords);
  for (const title of ['New', 'Gone', 'Changed']) {
    const differences = all.filter(({ change }) => change === title.toLowerCase());
    if (differences.length > 0) page.section(title);
    for (const { what, name, detail } of differences) {
      const first = what === 'run' ? `  ${name}: ` : `  ${what} ${page.clean(name)}: `;
      // The name of a new, gone or changed item normally stands left of its details. A long name leaves no room there,
      // so both wrap as one text. Findings have such names, because these include the whole message.
      if (first.length > 40) page.say('  ', first.trimStart() + detail);
      else page.say(first, detail);
    }
  }
  return page.lines.map(line => `${line.trimEnd()}\n`).join('');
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

  page.say('  against: ', describeOtherRuns(comparison));
  if (leftOut.length > 0)
    page.say('           ', `not compared: ${count(leftOut.length, 'boot')} with another kind of run`);
  page.say('  ready:   ', describeTimeUntilReady(comparison));
  const report: ShownReport = run.report;
  const waited = report.boot && bootLines(report.boot).Waited;
  if (waited) page.say('  waited:  ', waited);
  if (against.length > 1 && against.length < fewest)
    page.say('  note:    ', `fewer than ${fewest} boots, so the usual times are unknown`);
}

function describeRun({ boot, number, report }: KeptRun): string {
  const run = 'lastRunMs' in report || (number === 1 && report.trigger === 'boot') ? '' : `run ${number} of `;
  return `${run}${describeBoot(boot)} (${shortId(boot.bootId)}), ${describeStart(report)}`;
}

function describeOtherRuns({ against: [newest, ...older], outcomes }: Comparison): string {
  const oldest = older.at(-1);
  if (!oldest) return `${describeRun(newest)}: ${outcomeWords(newest.report)}`;
  const ended = Object.entries(outcomes).map(
    ([outcome, times]) => `${times} ${outcomeWords({ outcome, trigger: newest.report.trigger })}`,
  );
  return `${older.length + 1} boots, ${oldest.boot.offset} to ${newest.boot.offset}: ${ended.join(', ')}`;
}

function describeTimeUntilReady({ measures, against, outlier }: Comparison): string {
  const ready = measures.find(({ phase }) => phase === 'ready');
  const { took = null, usual = null, quartiles, change } = ready ?? {};
  const isAgainstMany = against.length > 1;
  const when = (time: Milliseconds | null) => timed('after ', time) || 'never';
  const half =
    isAgainstMany && quartiles ? ` (half of them ${timeCell(quartiles.lower)} to ${timeCell(quartiles.upper)})` : '';
  const both = `${when(took)}, ${isAgainstMany ? 'usually' : 'before'} ${when(usual)}${half}`;

  if (took === null || usual === null || !change) return both;
  if (change === 'same') return `${both}: no notable difference`;
  return `${both}: ${formatDuration(Math.abs(took - usual))} ${change}${outlier ? ' than usual' : ''}`;
}

const phaseLabels = { ready: 'ready', gate: 'wait', wait: 'wait', start: 'start', verify: 'to ready' };

function addTable(page: Page, title: string, rows: readonly Compared[], isAgainstMany: boolean): void {
  if (rows.length === 0) return;
  const label = (name: string) => cut(page.clean(name || 'all prerequisites'), 24, page.style);
  const names = Math.max(...rows.map(({ name }) => widthOf(label(name))));
  const columns = (cells: readonly string[]) => cells.map(cell => cell.padStart(10)).join('');
  const head = isAgainstMany ? ['usual', 'half from', 'to', 'now'] : ['before', 'now', 'change'];

  page.section(title, ' '.repeat(names + 12 - title.length) + columns(head));
  for (const { name, phase, took, usual, quartiles } of rows) {
    const cells = (isAgainstMany ? [usual, quartiles?.lower, quartiles?.upper, took] : [usual, took]).map(timeCell);
    if (!isAgainstMany) cells.push(took === null || usual === null ? '-' : formatSignedDuration(took - usual));
    page.add(`  ${padEnd(label(name), names)}  ${phaseLabels[phase].padEnd(8)}${columns(cells)}`);
  }
}

function formatSignedDuration(duration: Milliseconds): string {
  return Math.abs(duration) < 1 ? '0' : timed(duration < 0 ? '-' : '+', Math.abs(duration));
}
