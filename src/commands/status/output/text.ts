/** The text of `muster status`: the run in progress or the last one, and the daemons as they are now. */
import { formatFailCount } from '../../../advice/resources/placement-exclusions.ts';
import { clusterDaemonUnits } from '../../../cluster/unit-names.ts';
import { formatDuration } from '../../../lib/duration.ts';
import { formatCount, formatShortList } from '../../../lib/text/phrasing.ts';
import { shellQuote } from '../../../lib/text/shell-quote.ts';
import { getBootSummaryBeforeRun } from '../../../report/boot/boot-summary.ts';
import { buildWholeBootReport } from '../../../report/boot/whole-boot.ts';
import type { Report } from '../../../report/json-report.ts';
import { renderProgressLines } from '../../../report/live/progress-lines.ts';
import { describeBootWaits } from '../../../report/phrases/boot-wait.ts';
import {
  adviseOnUnmetPrerequisites,
  buildBootSummaryLines,
  describeClusterState,
  describeRunStart,
  describeRunTrigger,
  formatOutcomeLabel,
  stopCauseDescriptions,
} from '../../../report/phrases/outcome.ts';
import { getElapsedAcrossRuns, stripServiceSuffix } from '../../../report/phrases/states.ts';
import { dropEmpty, TerminalPage, type TerminalStyle } from '../../../report/text/layout.ts';
import { addBriefNextBootSection } from '../../../report/text/next-boot.ts';
import { PageWithoutRepeatedCauses } from '../../../report/text/repeated-causes.ts';
import { displayWidth, padEnd } from '../../../report/text/wrap.ts';
import { applyRunEvent, initialRunState, type RunState } from '../../../start/events/run-state.ts';
import { maxFailedUnitsShown } from '../inspect/failed-units.ts';
import { getReportOfThisBoot, findRepeatedCrashWarning, type DaemonStatus, type StatusView } from '../view.ts';
import { buildStatusHeadline, formatHeadlineState, type StatusHeadline } from './headline.ts';

/** The most progress lines that `muster status` shows for a run in progress. `muster report` shows all of them. */
const maxLines = 4;
/** The most items of one list that the text names. The JSON has all of them. */
const maxListed = 20;

export function renderStatusText(view: StatusView, style: TerminalStyle): string {
  const { report, running, cluster, file } = view;
  const head = buildStatusHeadline(view);
  const page = report ? new PageWithoutRepeatedCauses(style, report) : new TerminalPage(style);
  if (!running || !head.isOfRun) addHeadline(page, head);

  if (report && running) addRunning(page, report, running);
  // The `cluster:` line of `muster status` shows only what corosync and pacemaker report now, and nothing from the last
  // run.
  else if (describeClusterState(cluster)) page.addWrapped('  cluster: ', describeClusterState(cluster));
  if (report && !running) addLastRun(page, report, view, head);

  // Always mention an invalid muster.yaml, even if the cluster works, because the next boot would hit the same mistake.
  if (file.is === 'invalid' && !head.isOfFile) {
    page.addWrapped('  file:    ', file.problem);
    page.addRemedy('  to do:   ', 'muster check');
  }

  addUnchecked(page, view);
  addChoices(page, view);
  addEvidence(page, view);
  addWayToStop(page, view);
  addWaiting(page, view);
  addStoppedUnits(page, view);
  addDaemons(page, view.daemons);
  if (view.nextBoot) addBriefNextBootSection(page, view.nextBoot);
  return String(page);
}

function addHeadline(page: TerminalPage, head: StatusHeadline): void {
  const { tone, where, message, reason, remedy, isImpeded } = head;
  const word = formatHeadlineState(head);
  const text = dropEmpty(page.sanitize(where), page.sanitize(message)).join(isImpeded ? ', but ' : ': ');

  page.addWrapped(where ? `${word} ` : `${word}: `, text, word, tone);
  if (reason) page.addWrapped('  why:     ', reason);
  page.addRemedy('  to do:   ', remedy);
}

function addLastRun(page: TerminalPage, report: Report, view: StatusView, { isOfRun }: StatusHeadline): void {
  const shown = buildWholeBootReport(report);
  const isThisBoot = getReportOfThisBoot(view) !== undefined;
  const outcome = !isOfRun && (report.outcome ? formatOutcomeLabel(report) : 'ended without a report');
  const facts = dropEmpty(outcome, !isThisBoot && 'in an earlier boot', describeRunStart(shown));
  page.addWrapped('  last start: ', `${facts.join(', ')}, took ${formatDuration(shown.durationMs)}`);
  if (!isThisBoot) return;

  // After a start that failed, somebody may have started the cluster, so muster does not know how long the node was out.
  const story = buildBootSummaryLines(shown);
  const lines = shown.boot?.isOver ? { ...story, ...describeBootWaits(shown.boot) } : { ...story, Boot: '' };
  for (const [label, text] of Object.entries(lines))
    if (text !== '') page.addWrapped(`  ${label.toLowerCase()}:`.padEnd(11), text);
}

function addRunning(
  page: TerminalPage,
  report: Report,
  { pid, sinceWritten }: NonNullable<StatusView['running']>,
): void {
  const state = replayState(report);
  const elapsed = report.durationMs + sinceWritten;
  const where = `${page.sanitize(report.host)} (${describeRunTrigger(report)}, pid ${pid})`;

  page.add(
    `${page.paint('in progress', 'doubtful')} for ${formatDuration(getElapsedAcrossRuns(state, elapsed))} on ${where}`,
  );
  if (state.stop) page.addWrapped('  ', stopCauseDescriptions[state.stop.cause]);
  if (state.held) page.addWrapped('  ', `held: ${state.held.reason}`);
  page.add(...renderProgressLines(state, elapsed, { ...page.style, most: maxLines, isWhole: true }));
  page.addRemedy('  to do:   ', adviseOnUnmetPrerequisites(report));
}

/**
 * Rebuilds the state of a run by replaying the events in its report. The latest result of each prerequisite comes from
 * `report.prerequisites` instead, because a report drops some events of a prerequisite that keeps changing.
 */
function replayState(report: Report): RunState {
  const { events, prerequisites } = report;
  const replayed = events.reduce(applyRunEvent, initialRunState);
  // The events of 0.1.0 to 0.3.0 lack the sum of the boot.
  const earlier = getBootSummaryBeforeRun(report);
  const state = earlier && replayed.run ? { ...replayed, run: { ...replayed.run, earlier } } : replayed;
  return prerequisites.reduce((now, { name, state: is, seen, detail }) => {
    const row = now.prerequisites.get(name);
    if (!row || seen === null || is === 'skipped' || row.observation?.reason === detail) return now;
    const observation = { status: seen, reason: detail };
    return { ...now, prerequisites: now.prerequisites.with(name, { ...row, observation }) };
  }, state);
}

function addUnchecked(page: TerminalPage, { unchecked = [] }: StatusView): void {
  for (const { subject, reason } of unchecked) page.addWrapped('  not checked: ', `${subject} (${reason})`);
}

function addChoices(page: TerminalPage, { choices = [], isStoppedOnPurpose }: StatusView): void {
  if (isStoppedOnPurpose)
    page.addWrapped('  chosen:  ', 'somebody has stopped the cluster on this node; it has not failed');
  const messages = choices.map(({ message }) => message);
  if (messages.length > 0) page.addWrapped('  chosen:  ', formatShortList(messages, maxListed, '; '));
}

function addEvidence(page: TerminalPage, view: StatusView): void {
  const { failedUnits = [], failCounts = [] } = view;
  for (const { unit, lastLine } of failedUnits.slice(0, maxFailedUnitsShown))
    page.addWrapped('  failed:  ', dropEmpty(unit, lastLine ?? '').join(': '));
  if (failedUnits.length > maxFailedUnitsShown)
    page.addWrapped(
      '  failed:  ',
      `${formatCount(failedUnits.length - maxFailedUnitsShown, 'more unit')}; see: systemctl --failed`,
    );

  const counts = failCounts.map(
    failCount => `${failCount.resource} on ${failCount.node}: ${formatFailCount(failCount)}`,
  );
  if (counts.length > 0) page.addWrapped('  fail counts: ', formatShortList(counts, maxListed, '; '));

  const crashes = findRepeatedCrashWarning(view);
  if (crashes === undefined) return;
  page.addWrapped('  crashes: ', crashes.message);
  page.addRemedy('  to do:   ', crashes.remedy);
}

function addWaiting(page: TerminalPage, { waiting = [], isBootWaiting }: StatusView): void {
  if (waiting.length === 0) return;
  const phase = isBootWaiting ? 'the boot waits' : 'the boot no longer waits';
  const units = formatShortList(
    waiting.map(({ unit }) => unit),
    maxListed,
  );
  page.addWrapped('  units:   ', `${phase}, and these start with the cluster: ${units}`);
}

function addStoppedUnits(page: TerminalPage, { stoppedUnits = [], daemons }: StatusView): void {
  if (stoppedUnits.length === 0) return;
  const isClusterUp = daemons.every(({ unit, active }) => !clusterDaemonUnits.includes(unit) || active === 'active');
  // A unit that requires the cluster would start it before its prerequisites.
  const when = isClusterUp ? '' : ' once the cluster runs';
  const names = stoppedUnits.map(unit => shellQuote(unit)).join(' ');
  page.addWrapped(
    '  stopped: ',
    `these stay down, because a stop or a conflict has reached them: ${formatShortList(stoppedUnits, maxListed)}`,
  );
  page.addRemedy('           ', `to start them${when}: systemctl start ${names}`);
}

/** crmsh and Ansible send no stop to an inactive unit, so their stop does not end a wait. */
function addWayToStop(page: TerminalPage, { bootUnit, daemons }: StatusView): void {
  const cluster = daemons.filter(({ unit }) => clusterDaemonUnits.includes(unit));
  const isDown = cluster.length > 0 && cluster.every(({ active }) => ['inactive', 'failed'].includes(active));
  if (isDown && bootUnit?.isStarting)
    page.addWrapped('  to stop: ', '`muster down` ends the wait, and keeps the cluster down');
}

/** Lists the daemons in the words of `pcs status`, such as `corosync: active/enabled`. */
function addDaemons(page: TerminalPage, daemons: readonly DaemonStatus[]): void {
  const label = ({ unit, active, enabled }: DaemonStatus) => `  ${stripServiceSuffix(unit)}: ${active}/${enabled}`;
  const width = Math.max(...daemons.map(label).map(displayWidth)) + 2;

  if (daemons.length > 0) page.add('Daemon Status:');
  for (const daemon of daemons) {
    const detail = page.sanitize(daemon.lastWords ?? daemon.detail);
    const reason = dropEmpty(daemon.ready === false && 'not ready', detail).join(': ');
    if (daemon.ready) page.add(padEnd(label(daemon), width) + page.paint('ready', 'good'));
    else if (reason) page.addWrapped(padEnd(label(daemon), width), reason);
    else page.add(label(daemon));
  }
}
