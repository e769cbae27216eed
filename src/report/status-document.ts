/** The status for programs: as JSON, and as the level and line of a check. */
import type { Report, ReportedCluster, ReportedPrerequisite } from './report.ts';
import type { LiveDaemon, StatusView } from './status-view.ts';
import { cut, safeLine } from './text/layout.ts';
import { headlineOf, isUnchecked, works, type Headline } from './words/node.ts';
import { attentionOf, describeAttempt, describeCluster, type Attention } from './words/outcome.ts';

/** What `muster status --format json` prints: a contract as the report is. */
export interface StatusDocument {
  readonly schema: 'muster.status/1';
  readonly inProgress: boolean;
  /** Null: a run is in progress. */
  readonly headline: Pick<Headline, 'word' | 'message' | 'why' | 'remedy'> | null;
  /** Null: nothing that is wrong by the daemons alone. */
  readonly attention: Attention | null;
  /** As `--check` has it. */
  readonly health: Health['level'];
  readonly obstacles: StatusView['obstacles'];
  /** The current boot: the run may be of an earlier one. */
  readonly bootId: string;
  readonly run: Report | null;
  readonly daemons: readonly LiveDaemon[];
  /** What the daemons say now. */
  readonly cluster: ReportedCluster | null;
}

export function statusDocument(view: StatusView): StatusDocument {
  const { report, running, daemons, bootId, cluster } = view;
  const inProgress = running !== undefined;
  const { word, message, why, remedy } = headlineOf(view);
  return {
    schema: 'muster.status/1',
    inProgress,
    headline: inProgress ? null : { word, message, why, remedy },
    attention: attentionOf({ daemons, inProgress }) ?? null,
    health: healthOf(view).level,
    obstacles: view.obstacles,
    bootId,
    run: report ?? null,
    daemons,
    cluster: cluster ?? null,
  };
}

/** The same text for two views between which only time has passed. */
export function withoutTime(view: StatusView): string {
  return JSON.stringify(statusDocument(view), (key, value: unknown) => (times.has(key) ? undefined : value));
}

const times: ReadonlySet<string> = new Set<keyof Report | keyof ReportedPrerequisite>(['durationMs', 'waitedMs']);

// The state of a node for monitoring, with the four levels of Nagios plugins.

/** The place of each is its exit status. */
export const levels = ['OK', 'WARNING', 'CRITICAL', 'UNKNOWN'] as const;

export interface Health {
  readonly level: (typeof levels)[number];
  /** The first word of `muster status`. */
  readonly state: string;
  /** With the state. */
  readonly text: string;
}

export function healthOf(view: StatusView): Health {
  const { daemons, finished, optional, running, report, obstacles, file, cluster } = view;
  if (!view.sawSystemd) return { level: 'UNKNOWN', state: 'UNKNOWN', text: 'systemd does not answer' };
  const down = daemons.filter(daemon => !works(daemon) && !finished.includes(daemon.unit));
  const isDown = down.some(({ unit }) => !optional.includes(unit));
  const unchecked = daemons.find(isUnchecked);
  if (unchecked && !isDown && !running)
    return { level: 'UNKNOWN', state: 'UNKNOWN', text: `the state of ${unchecked.unit} ${unchecked.detail}` };
  const isBlocked = obstacles.some(({ blocks }) => blocks);
  // A node may start for one deadline before anybody has to get up.
  if (running && report)
    return {
      level: report.attempt && isDown ? 'CRITICAL' : 'WARNING',
      state: 'IN PROGRESS',
      text: `IN PROGRESS: ${report.reason}${report.attempt ? `; ${describeAttempt(report.attempt)}` : ''}`,
    };
  const head = headlineOf(view);
  const missing = view.again.flatMap(({ name, isOver }) => (isOver ? [] : (name ?? [])));
  const isFine = ['READY', 'WORKING', 'NO RUN'].includes(head.word) && head.verdict !== 'bad' && file.is !== 'invalid';
  const lacks = !isFine || down.length + obstacles.length + missing.length > 0;
  const level = isDown || isBlocked || head.word === 'FAILED' ? 'CRITICAL' : lacks ? 'WARNING' : 'OK';
  const notes = [
    head.word === 'WORKING' && missing.length > 0 && `missing: ${missing.join(', ')}`,
    head.word === 'NO RUN' && down.length > 0 && `not working: ${down.map(({ unit }) => unit).join(', ')}`,
    file.is === 'invalid' && `the file has ${file.problem}`,
    level === 'OK' && cluster !== undefined && describeCluster(cluster),
  ];
  return { level, state: head.word, text: [summaryOf(head, level), ...notes].filter(Boolean).join('; ') };
}

/** After a run that failed, the message only explains the outcome. */
function summaryOf({ word, message, why, isOfRun, isImpeded }: Headline, level: Health['level']): string {
  if (isImpeded === true) return `${word}, but ${message}`;
  return `${word}: ${level === 'CRITICAL' && isOfRun && why !== '' ? why : message}`;
}

/** NRPE cuts its answer at 1024 bytes, and Nagios takes what follows a `|` for performance data. */
export function checkLine({ level, text }: Omit<Health, 'state'>): string {
  const line = `MUSTER ${level} - ${text}`;
  return `${cut(safeLine(line).replaceAll('|', '/'), 240, { utf8: false })}\n`;
}
