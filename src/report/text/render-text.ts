/** The report for an administrator: the outcome, why, what to do; then what happened, in the order of its weight. */
import { stripVTControlCharacters } from 'node:util';
import { wrapRemedy } from './wrap-remedy.ts';
import { clean, widthOf, wrap } from './layout.ts';
import { paint, paintOutcome } from './style.ts';
import { chainLines } from './text-chain.ts';
import { diagnosisLines } from './text-diagnosis.ts';
import { findingLines } from './text-findings.ts';
import { prerequisiteLines } from './text-prerequisites.ts';
import { serviceLines } from './text-services.ts';
import { describeCluster } from '../words/cluster.ts';
import { headingOf } from '../words/outcome.ts';
import type { Report } from '../report.ts';
import type { Style } from './style.ts';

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
