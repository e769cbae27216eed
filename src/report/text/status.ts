/** The short answer to "how is it": the run in progress or the last one, and the daemons as they are now. */
import type { ClusterOverview, NodeOverview } from '../../cluster/overview.ts';
import { wayOut } from '../../engine/event.ts';
import { apply, initialState, type RunState } from '../../engine/state.ts';
import { formatDuration } from '../../lib/duration.ts';
import { formatMoment } from '../../lib/iso-time.ts';
import { progressLines } from '../live/live.ts';
import type { Report } from '../report.ts';
import type { LiveDaemon, StatusView } from '../status-view.ts';
import { headlineOf, isOfThisBoot, type Headline } from '../words/node.ts';
import { describeAttempt, describeCluster, describeStart, describeTrigger, stopMeaning } from '../words/outcome.ts';
import { clean, padEnd, paint, verdictPaint, widthOf, wrap, wrapRemedy, type Paint, type Style } from './layout.ts';

/** At most so many lines are about what the run does now; the report has all. */
const mostLines = 4;

export function renderStatus(view: StatusView, style: Style): string {
  const { report, running } = view;
  const head = headlineOf(view);
  const lines =
    report && running
      ? [...(head.isOfRun ? [] : headLines(head, style)), ...runningLines(report, running, style)]
      : [...headLines(head, style), ...clusterLines(view, style), ...lastRunLines(view, head, style)];
  return [...lines, ...fileLines(view, head, style), ...daemonLines(view.daemons, style)]
    .map(line => `${line}\n`)
    .join('');
}

/** `READY on n1: ...`, `STRANDED: ...`. */
function headLines({ word, verdict, where, message, why, remedy, isImpeded }: Headline, style: Style): string[] {
  const place = clean(where, style);
  const text = [place, clean(message, style)].filter(part => part !== '').join(isImpeded ? ', but ' : ': ');
  const lines = wrap(place ? `${word} ` : `${word}: `, text, style.columns);
  return [
    ...lines.map((line, index) => (index === 0 ? line.replace(word, paint(word, verdictPaint[verdict], style)) : line)),
    ...(why ? wrap('  why:     ', clean(why, style), style.columns) : []),
    ...(remedy ? wrapRemedy('  to do:   ', clean(remedy, style), style.columns) : []),
  ];
}

type Running = NonNullable<StatusView['running']>;

function runningLines(report: Report, { pid, sinceWritten }: Running, style: Style): string[] {
  const state = stateOf(report);
  const elapsed = report.durationMs + sinceWritten;
  const waiting = report.prerequisites.filter(
    each => each.seen !== null && each.seen !== 'met' && each.state !== 'met',
  );
  const hint =
    waiting.map(({ name }) => wayOut(report.findings, name)).find(Boolean) ??
    waiting.find(each => each.hint !== '')?.hint;
  const head = `for ${formatDuration(elapsed)} on ${clean(report.host, style)} (${describeTrigger(report)}, pid ${pid})`;
  const notes = [
    report.attempt ? describeAttempt(report.attempt, elapsed) : '',
    state.stop ? stopMeaning[state.stop.cause] : '',
    state.held ? `held: ${state.held.reason}` : '',
  ].filter(note => note !== '');
  return [
    `${paint('in progress', 'yellow', style)} ${head}`,
    ...notes.flatMap(note => wrap('  ', clean(note, style), style.columns)),
    ...progressLines(state, elapsed, mostLines, { ...style, isWhole: true }),
    ...(hint === undefined ? [] : wrapRemedy('  to do:   ', clean(hint, style), style.columns)),
  ];
}

/** As the run has it. Not every event of a prerequisite that comes and goes is kept: the report has the last observation. */
function stateOf({ events, prerequisites }: Report): RunState {
  const state = events.reduce(apply, initialState);
  return prerequisites.reduce((now, { name, state: is, seen, detail }) => {
    const row = now.prerequisites.get(name);
    if (!row || seen === null || is === 'skipped' || row.observation?.reason === detail) return now;
    const observation = { status: seen, reason: detail };
    return { ...now, prerequisites: now.prerequisites.with(name, { ...row, observation }) };
  }, state);
}

/** Only what the daemons say now. */
function clusterLines({ cluster }: StatusView, style: Style): string[] {
  const text = cluster ? describeCluster(cluster) : '';
  return text ? wrap('  cluster: ', clean(text, style), style.columns) : [];
}

/** The next boot would find it too. */
function fileLines({ file }: StatusView, { isOfFile = false }: Headline, style: Style): string[] {
  if (file.is !== 'invalid' || isOfFile) return [];
  return wrap('  file:    ', clean(`${file.problem}; to do: muster check`, style), style.columns);
}

/** One line, unless the run is what the headline is about. */
function lastRunLines(view: StatusView, { isOfRun }: Headline, style: Style): string[] {
  const { report } = view;
  if (!report) return [];
  const { outcome, durationMs } = report;
  const when = `${clean(describeStart(report), style)}, took ${formatDuration(durationMs)}`;
  const what = isOfRun ? [] : [outcome ?? 'ended without a report'];
  const boot = isOfThisBoot(view) ? [] : ['in an earlier boot'];
  return wrap('  last run: ', [...what, ...boot, when].join(', '), style.columns);
}

/** In the words of `pcs status`: `corosync: active/disabled`. */
function daemonLines(daemons: readonly LiveDaemon[], style: Style): string[] {
  if (daemons.length === 0) return [];
  const rows = daemons.map(({ unit, active, enabled }) => `${unit.replace(/\.service$/, '')}: ${active}/${enabled}`);
  const width = Math.max(...rows.map(widthOf));
  return [
    'Daemon Status:',
    ...daemons.flatMap(({ ready, detail }, index) => {
      const row = rows[index] ?? '';
      if (ready === true) return [`  ${padEnd(row, width)}  ${paint('ready', 'green', style)}`];
      const why = [ready === false ? 'not ready' : '', clean(detail, style)].filter(part => part !== '').join(': ');
      return why ? wrap(`  ${padEnd(row, width)}  `, why, style.columns) : [`  ${row}`];
    }),
  ];
}

// All nodes of the cluster as one table.

const head = ['NODE', 'PACEMAKER', 'MUSTER', 'WHEN', 'UNMET'] as const;

export function renderCluster({ nodes, dc, unseen }: ClusterOverview, style: Style): string {
  const rows = nodes.map(node => cellsOf(node, dc, style));
  const widths = head.map((title, column) => Math.max(widthOf(title), ...rows.map(row => widthOf(row[column] ?? ''))));
  const line = (cells: readonly string[], how: (column: number) => Paint | undefined) =>
    cells
      .map((cell, column) => {
        const text = column === head.length - 1 ? cell : padEnd(cell, widths[column] ?? 0);
        const colour = how(column);
        return colour === undefined ? text : paint(text, colour, style);
      })
      .join('  ')
      .trimEnd();
  return [
    line(head, () => 'bold'),
    ...rows.map((row, index) => line(row, column => colourOf(nodes[index], column))),
    ...unseen.flatMap(text => wrap('not seen: ', clean(text, style), style.columns)),
  ]
    .map(text => `${text}\n`)
    .join('');
}

function cellsOf({ node, state, outcome, unmet, publishedAt }: NodeOverview, dc: string | null, style: Style) {
  const when = publishedAt === null ? '-' : formatMoment(publishedAt);
  const cells = [node, node === dc ? `${state}, DC` : state, outcome ?? '-', when, unmet.join(', ')];
  return cells.map(cell => clean(cell, style));
}

function colourOf(node: NodeOverview | undefined, column: number): Paint | undefined {
  if (column === 1) return node?.state === 'online' ? 'green' : node?.state === 'UNCLEAN' ? 'red' : 'yellow';
  if (column !== 2 || !node || node.outcome === null) return undefined;
  if (node.outcome === 'ready') return node.degraded === true ? 'yellow' : 'green';
  return node.outcome === 'starting' || node.outcome === 'degraded' ? 'yellow' : 'red';
}
