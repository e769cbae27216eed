/** Computes the Nagios level and the one-line output of `muster status --check`. */
import type { Milliseconds } from '../../../lib/duration.ts';
import type { nagiosExitStatus } from '../../../lib/messages/exit-status.ts';
import { formatShortList } from '../../../lib/text/phrasing.ts';
import { continuesUnfinishedBoot, summarizeBoot } from '../../../report/boot/boot-summary.ts';
import type { Report } from '../../../report/json-report.ts';
import { isNextBootAlarming } from '../../../report/next-boot-verdict.ts';
import { describeClusterState } from '../../../report/phrases/outcome.ts';
import { dropEmpty, prefixDuration, prefixIfPresent, sanitizeLine } from '../../../report/text/layout.ts';
import { truncateToWidth } from '../../../report/text/wrap.ts';
import { formatNodeState, type NodeState } from '../node-state.ts';
import { findRepeatedCrashWarning, isReadinessUnknown, listNonWorkingDaemons, type StatusView } from '../view.ts';
import { buildStatusHeadline, formatHeadlineState, type StatusHeadline } from './headline.ts';

/** The four levels of Nagios plugins. */
export type NagiosLevel = keyof typeof nagiosExitStatus;

interface Health {
  readonly level: NagiosLevel;
  readonly state: NodeState;
  readonly text: string;
  /** The command that repairs the first problem that keeps the running cluster from working. */
  readonly command?: string | undefined;
}

export function assessNodeHealth(view: StatusView): Health {
  const { daemons, running, report } = view;
  if (!view.sawSystemd) return { level: 'UNKNOWN', state: 'unknown', text: 'systemd does not answer' };

  const unchecked = daemons.find(isReadinessUnknown);
  if (unchecked && !isRequiredServiceDown(view) && !running)
    return { level: 'UNKNOWN', state: 'unknown', text: `${unchecked.unit}: ${unchecked.detail}` };

  if (running && report) {
    // A starting node is only WARNING during the first invocation of muster.service, so monitoring wakes nobody before the
    // deadline has passed once.
    const level = report.attempt && isRequiredServiceDown(view) ? 'CRITICAL' : 'WARNING';
    const text = `${formatNodeState('in-progress')}: ${report.reason}${prefixIfPresent('; ', describeBootWait(report, running.sinceWritten))}`;
    return { level, state: 'in-progress', text: [text, ...describeEvidence(view)].join('; ') };
  }

  const head = buildStatusHeadline(view);
  const level = chooseLevel(view, head);
  return { level, state: head.state, text: describe(view, head, level), command: view.obstacles[0]?.command };
}

function describeBootWait(report: Report, sinceWritten: Milliseconds): string {
  return continuesUnfinishedBoot(report)
    ? prefixDuration('the boot has waited ', summarizeBoot(report, sinceWritten)?.tookMs)
    : '';
}

const healthyStates: ReadonlySet<NodeState> = new Set<NodeState>(['ready', 'working', 'no-run']);

function chooseLevel(view: StatusView, head: StatusHeadline): NagiosLevel {
  const { obstacles, file } = view;
  if (isRequiredServiceDown(view) || head.state === 'failed') return 'CRITICAL';
  if (obstacles.some(({ blocks }) => blocks)) return 'CRITICAL';

  if (!healthyStates.has(head.state) || head.isOutOfDate || head.tone === 'bad') return 'WARNING';
  if (file.is === 'invalid' || obstacles.length > 0 || isNextBootAlarming(view.nextBoot)) return 'WARNING';
  if (listNonWorkingDaemons(view).length > 0 || stillMissing(view).length > 0) return 'WARNING';
  return 'OK';
}

function isRequiredServiceDown(view: StatusView): boolean {
  return listNonWorkingDaemons(view).some(({ unit }) => !view.optional.includes(unit));
}

/** Returns the prerequisites that were not met in the last run and are still not met. */
function stillMissing({ rechecks }: StatusView): string[] {
  return rechecks.filter(({ isResolved }) => !isResolved).flatMap(({ name }) => name ?? []);
}

function describe(view: StatusView, head: StatusHeadline, level: NagiosLevel): string {
  const { file, cluster, nextBoot } = view;
  const word = formatHeadlineState(head);
  // After a failed run, monitoring gets the specific reason. The headline's `message` would only say what an outcome
  // such as FAILED means in general.
  const summary = level === 'CRITICAL' && head.isOfRun && head.reason ? head.reason : head.message;
  const down = listNonWorkingDaemons(view).map(({ unit }) => unit);

  const parts = dropEmpty(
    head.isImpeded ? `${word}, but ${head.message}` : `${word}: ${summary}`,
    head.isImpeded && view.obstacles[0]?.command !== undefined && view.obstacles[0].message,
    head.state === 'working' && prefixIfPresent('missing: ', stillMissing(view).join(', ')),
    head.state === 'no-run' && prefixIfPresent('not working: ', down.join(', ')),
    file.is === 'invalid' && `the file has ${file.problem}`,
    isNextBootAlarming(nextBoot) && `after a reboot ${nextBoot.summary}; see: muster plan`,
    level === 'OK' && describeClusterState(cluster),
    level === 'OK' && describeUnchecked(view),
    ...describeEvidence(view),
  );
  return parts.join('; ');
}

function describeUnchecked({ unchecked = [], nextBoot }: StatusView): string {
  const isForecastIncomplete = nextBoot?.outcome === 'unknown' || nextBoot?.unfinished !== undefined;
  const subjects = dropEmpty(
    ...unchecked.map(({ subject }) => subject),
    isForecastIncomplete && 'part of the next boot',
  );
  return prefixIfPresent('not checked: ', subjects.join(', '));
}

function describeEvidence(view: StatusView): string[] {
  const failed = view.failedUnits?.map(({ unit }) => unit) ?? [];
  return dropEmpty(
    view.isStoppedOnPurpose && 'stopped on purpose',
    findRepeatedCrashWarning(view)?.message,
    prefixIfPresent('failed units: ', formatShortList(failed, 3)),
  );
}

const maxLineLength = 240;

/**
 * Formats the one line of `muster status --check`. It is kept short and free of `|`, because NRPE cuts at 1024 bytes
 * and Nagios reads performance data after `|`.
 */
export function formatNagiosLine({ level, text, command }: Omit<Health, 'state'>): string {
  const line = sanitizeLine(`MUSTER ${level} - ${text}`).replaceAll('|', '/');
  const toDo = prefixIfPresent('; to do: ', sanitizeLine(command ?? ''));
  // Omit the suggested command if it is too long or contains `|`, because a shortened or altered command would be
  // wrong.
  const tail = toDo.length <= maxLineLength / 2 && !toDo.includes('|') ? toDo : '';
  return `${truncateToWidth(line, maxLineLength - tail.length, { utf8: false })}${tail}\n`;
}
