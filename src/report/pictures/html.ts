/** Prints the report as one self-contained HTML file, which needs no network and no script. */
import { formatDuration } from '../../lib/duration.ts';
import { formatStepIntro, parseRemedySteps } from '../../lib/messages/remedy-steps.ts';
import { joinNames } from '../../lib/text/phrasing.ts';
import { describeUnitStatus } from '../../system/systemd/down-reasons.ts';
import type { Report } from '../json-report.ts';
import { isAdviceLabel, severityTones } from '../phrases/outcome.ts';
import { describeWhatIsChecked, formatPrerequisiteState, listPrerequisiteRemarks } from '../phrases/states.ts';
import { dropEmpty, formatDurationCell, type StatusTone } from '../text/layout.ts';
import { emptyMarkup, markup, type EscapedMarkup } from './markup.ts';
import { svgFillPatterns } from './shapes.ts';
import { htmlStyleSheet, svgStyleSheet } from './style-markup.ts';
import { renderInlineSvg } from './svg.ts';
import { sumIntervalLengths } from './time-axis.ts';
import { buildTimeline, type Timeline, type TimelineLane } from './timeline.ts';

export function renderHtmlReport(report: Report): string {
  const timeline = buildTimeline(report);
  const { word, tone, sentence, begun, lines } = timeline.heading;
  return String(markup`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${word} ${sentence}</title>
<style>${svgStyleSheet}${htmlStyleSheet}</style>
</head>
<body>
<header><h1><b class="${tone}"><span aria-hidden="true">${statusIcons[tone]}</span> ${word}</b> <span>${sentence}</span></h1>
<p class="begun">${begun}</p>
<dl class="head">${lines.map(([what, caption]) => markup`<dt>${what}</dt><dd>${isAdviceLabel(what) ? renderSteps(caption) : caption}</dd>`)}</dl></header>
<main>
${renderChart(timeline)}${renderChainTable(timeline)}${renderFindings(report)}${renderDiagnosis(report)}${renderDataTables(report)}</main>
<footer>muster ${report.version}, boot ${report.bootId}; <q>after</q> and <q>at</q> count from the start time above, <q>waited</q> from the first check</footer>
</body>
</html>
`);
}

function renderSteps(advice: string): EscapedMarkup {
  const items = parseRemedySteps(advice).map(step => {
    const commands = step.commands.map(command => markup`<pre><code>${command}</code></pre>`);
    return markup`<li>${formatStepIntro(step)}${commands}</li>`;
  });
  return markup`<ul class="steps">${items}</ul>`;
}

function renderSection(id: string, title: string, ...content: readonly EscapedMarkup[]): EscapedMarkup {
  return markup`<section aria-labelledby="${id}"><h2 id="${id}">${title}</h2>${content}</section>\n`;
}

/**
 * Builds the `<thead>` and `<tbody>` of a table in the HTML report. The column titles are `texts`, then `numbers` for
 * the numeric columns, then `last`.
 */
function renderTable(texts: string[], numbers: string[], last: string, rows: EscapedMarkup[]): EscapedMarkup {
  const ofText = (title: string) => markup`<th scope="col">${title}</th>`;
  const ofNumbers = numbers.map(title => markup`<th class="number" scope="col">${title}</th>`);
  return markup`<thead><tr>${texts.map(ofText)}${ofNumbers}${ofText(last)}</tr></thead><tbody>${rows}</tbody>`;
}

function renderTableRow(
  texts: EscapedMarkup,
  numbers: readonly (string | number | EscapedMarkup)[],
  last: string | EscapedMarkup,
): EscapedMarkup {
  return markup`<tr>${texts}${numbers.map(cell => markup`<td class="number">${cell}</td>`)}<td>${last}</td></tr>\n`;
}

/**
 * The table "What muster waited for" shows at most this many rows. A network link that flaps for hours would produce
 * more than anybody reads.
 */
const maxChainRows = 200;

function renderChainTable({ chain, axis }: Timeline): EscapedMarkup {
  if (chain.length === 0) return emptyMarkup;
  const rows = chain.slice(-maxChainRows).map(({ from, to, name, caption }) => {
    const share = (100 * (to - from)) / axis.until;
    const percent = share < 1 ? '<1 %' : `${Math.round(share)} %`;
    const numbers = [formatDuration(from), markup`<b>${formatDuration(to - from)}</b>`, percent];
    return renderTableRow(emptyMarkup, numbers, name === '' ? caption : markup`<b>${name}</b>: ${caption}`);
  });

  const more = chain.length > rows.length ? ` The last ${rows.length} of ${chain.length} parts.` : '';
  const content = markup`
<p class="muted">The critical chain: at each moment, the one thing that muster waited for.${more}</p>
<table class="pair">${renderTable([], ['At', 'For', 'Share'], 'What', [markup`\n`, ...rows])}</table>`;
  return renderSection('chain', 'What muster waited for', content);
}

function renderFindings(report: Report): EscapedMarkup {
  const entries = report.findings.map(({ severity, code, message, remedy }) => {
    const term = markup`<b class="${severityTones[severity]}">${severity}</b> <code>${code}</code>`;
    return markup`<dt>${term}</dt><dd>${message}${remedy && renderSteps(remedy)}</dd>`;
  });
  return entries.length === 0 ? emptyMarkup : renderSection('findings', 'Findings', markup`<dl>${entries}</dl>`);
}

function renderDiagnosis({ diagnosis: found }: Report): EscapedMarkup {
  if (!found) return emptyMarkup;
  const withLog = (what: EscapedMarkup, log: readonly string[]) =>
    log.length === 0 ? markup`<p>${what}</p>` : markup`<details><summary>${what}</summary>${renderLog(log)}</details>`;

  const seen = found.cause ? markup`<p>${found.cause.why}</p><p>Seen: ${found.cause.seen}</p>` : emptyMarkup;
  const units = found.units.map(evidence =>
    withLog(markup`<b>${evidence.unit}</b> ${describeUnitStatus(evidence)}`, evidence.log),
  );
  const outputs = found.outputs.map(({ command, exitCode, problem, lines, cut }) => {
    const what = markup`<code>${command}</code>: ${problem || `exit code ${exitCode ?? 'none'}`}`;
    return withLog(what, cut > 0 ? [...lines, `(${cut} lines left out)`] : lines);
  });
  return renderSection('diagnosis', 'Diagnosis', seen, ...units, ...outputs);
}

function renderLog(log: readonly string[]): EscapedMarkup {
  return log.length === 0 ? emptyMarkup : markup`<pre>${log.map(line => markup`${line}\n`)}</pre>`;
}

/**
 * Builds the tables of all prerequisites and services with their times. They also list the prerequisites that the
 * timeline chart has no room for.
 */
function renderDataTables(report: Report): EscapedMarkup {
  const named = (name: string, state: string) => markup`<th scope="row">${name}</th><td>${state}</td>`;
  const prerequisites = report.prerequisites.map(prerequisite => {
    const first = named(
      prerequisite.name,
      [formatPrerequisiteState(prerequisite), ...listPrerequisiteRemarks(prerequisite)].join(', '),
    );
    return renderTableRow(
      first,
      [prerequisite.waitedMs, prerequisite.metMs].map(formatDurationCell),
      dropEmpty(prerequisite.description, describeWhatIsChecked(prerequisite), prerequisite.detail).join(': '),
    );
  });

  const services = report.services.map(({ unit, state, requestedMs, activeMs, readyMs, attempts, detail }) =>
    renderTableRow(
      named(unit, state),
      [...[requestedMs, activeMs, readyMs].map(formatDurationCell), attempts.length],
      detail,
    ),
  );
  return markup`<section class="data" aria-labelledby="data"><h2 id="data">As tables</h2>
<details><summary>Prerequisites: ${prerequisites.length}</summary><div class="wide"><table>${renderTable(['Name', 'State'], ['Waited', 'Met at'], 'Last seen', prerequisites)}</table></div></details>
<details><summary>Services: ${services.length}</summary><div class="wide"><table>${renderTable(['Unit', 'State'], ['Requested', 'Active', 'Ready', 'Attempts'], 'Detail', services)}</table></div></details></section>\n`;
}

const statusIcons: Readonly<Record<StatusTone, string>> = { good: '✓', bad: '✕', doubtful: '!', none: '–' };

/**
 * Draws the timeline chart for wide and for narrow screens, and CSS shows one of the two. A list below repeats the
 * chart's rows as `<details>` elements, for keyboard users and screen readers.
 */
function renderChart(timeline: Timeline): EscapedMarkup {
  const { caption, hidden } = timeline.prerequisites;
  const names = hidden.map(({ name }) => name);
  const folded = markup`<details><summary class="row"><span class="muted">${caption}</span></summary><div class="facts"><p>${joinNames(names, 400)}</p></div></details>`;
  const content = markup`
<svg class="patterns" width="0" height="0" aria-hidden="true">${svgFillPatterns}</svg>
${renderInlineSvg(timeline, 'beside')}${renderInlineSvg(timeline, 'above')}
<div class="rows">${timeline.lanes.map(renderLaneDetails)}${hidden.length > 0 ? folded : emptyMarkup}</div>\n`;
  return renderSection('timeline', 'Timeline', content);
}

function renderLaneDetails({ name, note, tone, facts, log, critical }: TimelineLane, index: number): EscapedMarkup {
  const all = dropEmpty(
    ...facts,
    critical.length > 0 && `muster waited ${formatDuration(sumIntervalLengths(critical))} for it`,
  );
  return markup`<details><summary class="row"><span class="sign ${tone}" aria-hidden="true">${statusIcons[tone]}</span><span><b>${name}</b> <small>${note}</small></span> <span class="short">${all.slice(0, 2).join('; ')}</span></summary>
<div class="facts" id="row${index}">${all.map(fact => markup`<p>${fact}</p>`)}${renderLog(log)}</div></details>\n`;
}
