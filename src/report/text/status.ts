/** The short answer to "how is it": the run in progress or the last one, and the daemons as they are now. */
import type { ClusterOverview, NodeOverview } from '../../cluster/overview.ts';
import { wayOut } from '../../engine/event.ts';
import { apply, initialState, type RunState } from '../../engine/state.ts';
import type { Observation } from '../../kinds/condition.ts';
import { formatDuration } from '../../lib/duration.ts';
import { formatMoment } from '../../lib/iso-time.ts';
import { count } from '../../lib/words.ts';
import type { Finding } from '../../messages/findings.ts';
import { progressLines } from '../live/live.ts';
import type { Report } from '../report.ts';
import { headlineOf, type LiveDaemon, type StatusView } from '../words/node.ts';
import { describeAttempt, describeCluster, describeStart, describeTrigger, stopMeaning } from '../words/outcome.ts';
import { daemonName } from '../words/stage.ts';
import { padEnd, Page, present, widthOf, type Paint, type Style } from './layout.ts';
import { addFindings } from './report.ts';

/** At most so many lines are about what the run does now; the report has all. */
const mostLines = 4;

export function renderStatus(view: StatusView, style: Style): string {
  const { report, running, cluster, file } = view;
  const { word, verdict, where, message, why, remedy, isImpeded, isOfRun, isOfFile } = headlineOf(view);
  const page = new Page(style);
  if (!running || !isOfRun) {
    const text = present(page.clean(where), page.clean(message)).join(isImpeded ? ', but ' : ': ');
    page.say(where ? `${word} ` : `${word}: `, text, word, verdict);
    if (why) page.say('  why:     ', why);
    page.remedy('  to do:   ', remedy);
  }
  if (report && running) addRunning(page, report, running);
  // Only what the daemons say now.
  else if (describeCluster(cluster)) page.say('  cluster: ', describeCluster(cluster));
  if (report && !running) {
    const outcome = !isOfRun && (report.outcome ?? 'ended without a report');
    const facts = present(outcome, report.bootId !== view.bootId && 'in an earlier boot', describeStart(report));
    page.say('  last run: ', `${facts.join(', ')}, took ${formatDuration(report.durationMs)}`);
  }
  // The next boot would find it too.
  if (file.is === 'invalid' && !isOfFile) page.say('  file:    ', `${file.problem}; to do: muster check`);
  addDaemons(page, view.daemons);
  return String(page);
}

function addRunning(page: Page, report: Report, { pid, sinceWritten }: NonNullable<StatusView['running']>): void {
  const state = stateOf(report);
  const elapsed = report.durationMs + sinceWritten;
  const where = `${page.clean(report.host)} (${describeTrigger(report)}, pid ${pid})`;
  page.add(`${page.paint('in progress', 'doubtful')} for ${formatDuration(elapsed)} on ${where}`);
  if (report.attempt) page.say('  ', describeAttempt(report.attempt, elapsed));
  if (state.stop) page.say('  ', stopMeaning[state.stop.cause]);
  if (state.held) page.say('  ', `held: ${state.held.reason}`);
  page.add(...progressLines(state, elapsed, { ...page.style, most: mostLines, isWhole: true }));
  const waiting = report.prerequisites.filter(row => row.seen !== null && row.seen !== 'met' && row.state !== 'met');
  const ways = waiting.map(({ name }) => wayOut(report.findings, name));
  page.remedy('  to do:   ', ways.find(Boolean) ?? waiting.find(({ hint }) => hint !== '')?.hint);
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

/** In the words of `pcs status`: `corosync: active/disabled`. */
function addDaemons(page: Page, daemons: readonly LiveDaemon[]): void {
  const label = ({ unit, active, enabled }: LiveDaemon) => `  ${daemonName(unit)}: ${active}/${enabled}`;
  const width = Math.max(...daemons.map(label).map(widthOf)) + 2;
  if (daemons.length > 0) page.add('Daemon Status:');
  for (const daemon of daemons) {
    const why = present(daemon.ready === false && 'not ready', page.clean(daemon.detail)).join(': ');
    if (daemon.ready) page.add(padEnd(label(daemon), width) + page.paint('ready', 'good'));
    else if (why) page.say(padEnd(label(daemon), width), why);
    else page.add(label(daemon));
  }
}

/** All nodes of the cluster as one table. */
export function renderCluster({ nodes, dc, unseen }: ClusterOverview, style: Style): string {
  const page = new Page(style);
  const head = ['NODE', 'PACEMAKER', 'MUSTER', 'WHEN', 'UNMET'].map((title): Cell => [title, 'bold']);
  const rows = [head, ...nodes.map(node => cellsOf(node, dc))];
  const widths = head.slice(0, -1).map((_, i) => Math.max(...rows.map(row => widthOf(page.clean(row[i]?.[0] ?? '')))));
  const write = ([text, colour]: Cell, column: number) => {
    const padded = padEnd(page.clean(text), widths[column] ?? 0);
    return colour ? page.paint(padded, colour) : padded;
  };
  for (const row of rows) page.add(row.map(write).join('  ').trimEnd());
  for (const text of unseen) page.say('not seen: ', text);
  return String(page);
}

type Cell = readonly [text: string, colour?: Paint];

function cellsOf({ node, state, outcome, degraded, unmet, publishedAt }: NodeOverview, dc: string | null): Cell[] {
  const lacking = outcome === 'ready' || outcome === 'starting' || outcome === 'degraded' ? 'doubtful' : 'bad';
  return [
    [node],
    [node === dc ? `${state}, DC` : state, state === 'online' ? 'good' : state === 'UNCLEAN' ? 'bad' : 'doubtful'],
    outcome === null ? ['-'] : [outcome, outcome === 'ready' && !degraded ? 'good' : lacking],
    [publishedAt === null ? '-' : formatMoment(publishedAt)],
    [unmet.join(', ')],
  ];
}

/** The result of one check of one prerequisite. */
export interface Checked extends Omit<Observation, 'why'> {
  readonly name: string;
  readonly kind: string;
  readonly text: string;
  readonly required: boolean;
}

/** What `muster check` found. Unmet required ones come last, where the eye is; findings add what no check can see. */
export function renderCheck(checked: readonly Checked[], style: Style, findings: readonly Finding[] = []): string {
  const page = new Page(style);
  const names = page.widest(checked, 20);
  const groups = Object.groupBy(checked, one => (one.status === 'met' ? 'good' : one.required ? 'bad' : 'doubtful'));
  for (const verdict of ['good', 'doubtful', 'bad'] as const)
    for (const { name, text, required, status, reason, hint } of groups[verdict] ?? []) {
      const first = `${status.padEnd(7)}  ${padEnd(page.clean(name), names)}  `;
      page.say(first, `${page.clean(reason || text)}${required ? '' : ' (optional)'}`, status, verdict);
      if (status !== 'met') page.remedy(' '.repeat(widthOf(first)), hint);
    }
  const { good = [], bad } = groups;
  const unmet = bad && `${count(bad.length, 'required prerequisite')} ${bad.length === 1 ? 'is' : 'are'} not met`;
  page.add(`${good.length} of ${checked.length} met; ${unmet ?? 'all required prerequisites are met'}`);
  addFindings(page, findings);
  return String(page);
}
