/** The short answer to "how is it": the run in progress or the last one, and the daemons as they are now. */
import { apply, initialState, type RunState } from '../engine/state.ts';
import { formatDuration } from '../lib/duration.ts';
import { progressLines } from '../report/live/frame.ts';
import type { Report } from '../report/report.ts';
import { Page, present, type Style } from '../report/text/layout.ts';
import { addBriefly } from '../report/text/next-boot.ts';
import { padEnd, widthOf } from '../report/text/wrap.ts';
import {
  adviceWhileWaiting,
  describeAttempt,
  describeCluster,
  describeStart,
  describeTrigger,
  stopMeaning,
} from '../report/phrases/outcome.ts';
import { daemonName } from '../report/phrases/phase.ts';
import { firstWordOf, headlineOf } from './headline.ts';
import type { LiveDaemon, StatusView } from './view.ts';

/** At most so many lines are about what the run does now; the report has all. */
const mostLines = 4;

export function renderStatus(view: StatusView, style: Style): string {
  const { report, running, cluster, file } = view;
  const head = headlineOf(view);
  const { tone, where, message, reason, remedy, isImpeded, isOfRun, isOfFile } = head;
  const word = firstWordOf(head);
  const page = new Page(style);
  if (!running || !isOfRun) {
    const text = present(page.clean(where), page.clean(message)).join(isImpeded ? ', but ' : ': ');
    page.say(where ? `${word} ` : `${word}: `, text, word, tone);
    if (reason) page.say('  why:     ', reason);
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
  if (file.is === 'invalid' && !isOfFile) {
    page.say('  file:    ', file.problem);
    page.remedy('  to do:   ', 'muster check');
  }
  addDaemons(page, view.daemons);
  if (view.nextBoot) addBriefly(page, view.nextBoot);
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
  page.remedy('  to do:   ', adviceWhileWaiting(report));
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
    const why = present(daemon.ready === false && 'not ready', page.clean(daemon.lastWords ?? daemon.detail)).join(
      ': ',
    );
    if (daemon.ready) page.add(padEnd(label(daemon), width) + page.paint('ready', 'good'));
    else if (why) page.say(padEnd(label(daemon), width), why);
    else page.add(label(daemon));
  }
}
