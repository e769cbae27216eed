/** The text of `muster status`: the run in progress or the last one, and the daemons as they are now. */
import { describeCount } from '../checks/cluster/resources/exclusions.ts';
import { clusterDaemons } from '../cluster/units.ts';
import { apply, initialState, type RunState } from '../engine/state.ts';
import { formatDuration } from '../lib/duration.ts';
import { shellQuote } from '../lib/shell.ts';
import { count, shortList } from '../lib/text.ts';
import { earlierOf } from '../report/boot-so-far.ts';
import { progressLines } from '../report/live/frame.ts';
import type { Report } from '../report/report.ts';
import { wholeBoot } from '../report/whole-boot.ts';
import { Page, present, type Style } from '../report/text/layout.ts';
import { addBriefly } from '../report/text/next-boot.ts';
import { PageWithoutRepeats } from '../report/text/repeated-causes.ts';
import { padEnd, widthOf } from '../report/text/wrap.ts';
import {
  adviceWhileWaiting,
  describeCluster,
  describeStart,
  describeTrigger,
  outcomeWords,
  stopMeaning,
  storyOf,
} from '../report/phrases/outcome.ts';
import { bootLines } from '../report/phrases/boot.ts';
import { daemonName, sinceBoot } from '../report/phrases/phase.ts';
import { mostFailed } from './failed-units.ts';
import { firstWordOf, headlineOf, type Headline } from './headline.ts';
import { crashesOf, type LiveDaemon, type StatusView } from './view.ts';

/** The most progress lines that `muster status` shows for a run in progress. `muster report` shows all of them. */
const maxLines = 4;
/** The most items of one list that the text names. The JSON has all of them. */
const maxListed = 20;

export function renderStatus(view: StatusView, style: Style): string {
  const { report, running, cluster, file } = view;
  const head = headlineOf(view);
  const page = report ? new PageWithoutRepeats(style, report) : new Page(style);
  if (!running || !head.isOfRun) addHeadline(page, head);

  if (report && running) addRunning(page, report, running);
  // The `cluster:` line of `muster status` shows only what corosync and pacemaker report now, and nothing from the last
  // run.
  else if (describeCluster(cluster)) page.say('  cluster: ', describeCluster(cluster));
  if (report && !running) addLastRun(page, report, view, head);

  // Always mention an invalid muster.yaml, even if the cluster works, because the next boot would hit the same mistake.
  if (file.is === 'invalid' && !head.isOfFile) {
    page.say('  file:    ', file.problem);
    page.remedy('  to do:   ', 'muster check');
  }

  addUnchecked(page, view);
  addChoices(page, view);
  addEvidence(page, view);
  addWayToStop(page, view);
  addWaiting(page, view);
  addStoppedUnits(page, view);
  addDaemons(page, view.daemons);
  if (view.nextBoot) addBriefly(page, view.nextBoot);
  return String(page);
}

function addHeadline(page: Page, head: Headline): void {
  const { tone, where, message, reason, remedy, isImpeded } = head;
  const word = firstWordOf(head);
  const text = present(page.clean(where), page.clean(message)).join(isImpeded ? ', but ' : ': ');

  page.say(where ? `${word} ` : `${word}: `, text, word, tone);
  if (reason) page.say('  why:     ', reason);
  page.remedy('  to do:   ', remedy);
}

function addLastRun(page: Page, report: Report, { bootId }: StatusView, { isOfRun }: Headline): void {
  const shown = wholeBoot(report);
  const isThisBoot = report.bootId === bootId;
  const outcome = !isOfRun && (report.outcome ? outcomeWords(report) : 'ended without a report');
  const facts = present(outcome, !isThisBoot && 'in an earlier boot', describeStart(shown));
  page.say('  last start: ', `${facts.join(', ')}, took ${formatDuration(shown.durationMs)}`);
  if (!isThisBoot) return;

  // After a start that failed, somebody may have started the cluster, so muster does not know how long the node was out.
  const story = storyOf(shown);
  const lines = shown.boot?.isOver ? { ...story, ...bootLines(shown.boot) } : { ...story, Boot: '' };
  for (const [label, text] of Object.entries(lines))
    if (text !== '') page.say(`  ${label.toLowerCase()}:`.padEnd(11), text);
}

function addRunning(page: Page, report: Report, { pid, sinceWritten }: NonNullable<StatusView['running']>): void {
  const state = replayState(report);
  const elapsed = report.durationMs + sinceWritten;
  const where = `${page.clean(report.host)} (${describeTrigger(report)}, pid ${pid})`;

  page.add(`${page.paint('in progress', 'doubtful')} for ${formatDuration(sinceBoot(state, elapsed))} on ${where}`);
  if (state.stop) page.say('  ', stopMeaning[state.stop.cause]);
  if (state.held) page.say('  ', `held: ${state.held.reason}`);
  page.add(...progressLines(state, elapsed, { ...page.style, most: maxLines, isWhole: true }));
  page.remedy('  to do:   ', adviceWhileWaiting(report));
}

/**
 * Rebuilds the state of a run by replaying the events in its report. The latest result of each prerequisite comes from
 * `report.prerequisites` instead, because a report drops some events of a prerequisite that keeps changing.
 */
function replayState(report: Report): RunState {
  const { events, prerequisites } = report;
  const replayed = events.reduce(apply, initialState);
  // The events of 0.1.0 to 0.3.0 lack the sum of the boot.
  const earlier = earlierOf(report);
  const state = earlier && replayed.run ? { ...replayed, run: { ...replayed.run, earlier } } : replayed;
  return prerequisites.reduce((now, { name, state: is, seen, detail }) => {
    const row = now.prerequisites.get(name);
    if (!row || seen === null || is === 'skipped' || row.observation?.reason === detail) return now;
    const observation = { status: seen, reason: detail };
    return { ...now, prerequisites: now.prerequisites.with(name, { ...row, observation }) };
  }, state);
}

function addUnchecked(page: Page, { unchecked = [] }: StatusView): void {
  for (const { subject, reason } of unchecked) page.say('  not checked: ', `${subject} (${reason})`);
}

function addChoices(page: Page, { choices = [], isStoppedOnPurpose }: StatusView): void {
  if (isStoppedOnPurpose) page.say('  chosen:  ', 'somebody has stopped the cluster on this node; it has not failed');
  const messages = choices.map(({ message }) => message);
  if (messages.length > 0) page.say('  chosen:  ', shortList(messages, maxListed, '; '));
}

function addEvidence(page: Page, view: StatusView): void {
  const { failedUnits = [], failCounts = [] } = view;
  for (const { unit, lastLine } of failedUnits.slice(0, mostFailed))
    page.say('  failed:  ', present(unit, lastLine ?? '').join(': '));
  if (failedUnits.length > mostFailed)
    page.say('  failed:  ', `${count(failedUnits.length - mostFailed, 'more unit')}; see: systemctl --failed`);

  const counts = failCounts.map(failCount => `${failCount.resource} on ${failCount.node}: ${describeCount(failCount)}`);
  if (counts.length > 0) page.say('  fail counts: ', shortList(counts, maxListed, '; '));

  const crashes = crashesOf(view);
  if (crashes === undefined) return;
  page.say('  crashes: ', crashes.message);
  page.remedy('  to do:   ', crashes.remedy);
}

function addWaiting(page: Page, { waiting = [] }: StatusView): void {
  if (waiting.length === 0) return;
  const phase = waiting.some(({ queued }) => queued) ? 'the boot waits' : 'the boot has ended';
  const units = shortList(
    waiting.map(({ unit }) => unit),
    maxListed,
  );
  page.say('  units:   ', `${phase}, and these start with the cluster: ${units}`);
}

function addStoppedUnits(page: Page, { stoppedUnits = [], daemons }: StatusView): void {
  if (stoppedUnits.length === 0) return;
  const isClusterUp = daemons.every(({ unit, active }) => !clusterDaemons.includes(unit) || active === 'active');
  // A unit that requires the cluster would start it before its prerequisites.
  const when = isClusterUp ? '' : ' once the cluster runs';
  const names = stoppedUnits.map(unit => shellQuote(unit)).join(' ');
  page.say(
    '  stopped: ',
    `these stay down, because a stop or a conflict has reached them: ${shortList(stoppedUnits, maxListed)}`,
  );
  page.remedy('           ', `to start them${when}: systemctl start ${names}`);
}

/** crmsh and Ansible send no stop to an inactive unit, so their stop does not end a wait. */
function addWayToStop(page: Page, { bootUnit, daemons }: StatusView): void {
  const cluster = daemons.filter(({ unit }) => clusterDaemons.includes(unit));
  const isDown = cluster.length > 0 && cluster.every(({ active }) => ['inactive', 'failed'].includes(active));
  if (isDown && bootUnit?.isStarting)
    page.say('  to stop: ', '`muster down` ends the wait, and keeps the cluster down');
}

/** Lists the daemons in the words of `pcs status`, such as `corosync: active/enabled`. */
function addDaemons(page: Page, daemons: readonly LiveDaemon[]): void {
  const label = ({ unit, active, enabled }: LiveDaemon) => `  ${daemonName(unit)}: ${active}/${enabled}`;
  const width = Math.max(...daemons.map(label).map(widthOf)) + 2;

  if (daemons.length > 0) page.add('Daemon Status:');
  for (const daemon of daemons) {
    const detail = page.clean(daemon.lastWords ?? daemon.detail);
    const reason = present(daemon.ready === false && 'not ready', detail).join(': ');
    if (daemon.ready) page.add(padEnd(label(daemon), width) + page.paint('ready', 'good'));
    else if (reason) page.say(padEnd(label(daemon), width), reason);
    else page.add(label(daemon));
  }
}
