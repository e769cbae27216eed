/** The status for programs: as JSON, and as the level and line of a check. */
import type { Report, ReportedCluster, ReportedPrerequisite } from './report.ts';
import type { LiveDaemon, StatusView } from './status-view.ts';
import { cut, prefixed, present, safeLine } from './text/layout.ts';
import { headlineOf, isUnchecked, notWorking, type Headline } from './words/node.ts';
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
  const { report: run = null, running, obstacles, daemons, bootId, cluster = null } = view;
  const inProgress = running !== undefined;
  const { word, message, why, remedy } = headlineOf(view);
  const headline = inProgress ? null : { word, message, why, remedy };
  const attention = attentionOf(daemons, inProgress);
  const summary = { inProgress, headline, attention, health: healthOf(view).level };
  return { schema: 'muster.status/1', ...summary, obstacles, bootId, run, daemons, cluster };
}

/** The same text for two views between which only time has passed. */
export function withoutTime(view: StatusView): string {
  return JSON.stringify(statusDocument(view), (key, value: unknown) => (times.has(key) ? undefined : value));
}

const times: ReadonlySet<string> = new Set<keyof Report | keyof ReportedPrerequisite>(['durationMs', 'waitedMs']);

/** The four levels of Nagios plugins, for monitoring. The place of each is its exit status. */
export const levels = ['OK', 'WARNING', 'CRITICAL', 'UNKNOWN'] as const;

export interface Health {
  readonly level: (typeof levels)[number];
  /** The first word of `muster status`. */
  readonly state: string;
  /** With the state. */
  readonly text: string;
}

export function healthOf(view: StatusView): Health {
  const { daemons, optional, running, report, obstacles, file, cluster } = view;
  if (!view.sawSystemd) return { level: 'UNKNOWN', state: 'UNKNOWN', text: 'systemd does not answer' };
  const down = notWorking(view);
  const isDown = down.some(({ unit }) => !optional.includes(unit));
  const unchecked = daemons.find(isUnchecked);
  if (unchecked && !isDown && !running)
    return { level: 'UNKNOWN', state: 'UNKNOWN', text: `the state of ${unchecked.unit} ${unchecked.detail}` };
  const isBlocked = obstacles.some(({ blocks }) => blocks);
  // A node may start for one deadline before anybody has to get up.
  if (running && report) {
    const text = `IN PROGRESS: ${report.reason}${prefixed('; ', describeAttempt(report.attempt))}`;
    return { level: report.attempt && isDown ? 'CRITICAL' : 'WARNING', state: 'IN PROGRESS', text };
  }
  const head = headlineOf(view);
  const missing = view.again.flatMap(({ name, isOver }) => (isOver ? [] : (name ?? [])));
  const isFine = ['READY', 'WORKING', 'NO RUN'].includes(head.word) && head.verdict !== 'bad' && file.is !== 'invalid';
  const lacks = !isFine || down.length + obstacles.length + missing.length > 0;
  const level = isDown || isBlocked || head.word === 'FAILED' ? 'CRITICAL' : lacks ? 'WARNING' : 'OK';
  // After a run that failed, the message only explains the outcome.
  const summary = (level === 'CRITICAL' && head.isOfRun && head.why) || head.message;
  const parts = present(
    head.isImpeded ? `${head.word}, but ${head.message}` : `${head.word}: ${summary}`,
    head.word === 'WORKING' && missing.length > 0 && `missing: ${missing.join(', ')}`,
    head.word === 'NO RUN' && down.length > 0 && `not working: ${down.map(({ unit }) => unit).join(', ')}`,
    file.is === 'invalid' && `the file has ${file.problem}`,
    level === 'OK' && describeCluster(cluster),
  );
  return { level, state: head.word, text: parts.join('; ') };
}

/** NRPE cuts its answer at 1024 bytes, and Nagios takes what follows a `|` for performance data. */
export function checkLine({ level, text }: Omit<Health, 'state'>): string {
  const line = `MUSTER ${level} - ${text}`;
  return `${cut(safeLine(line).replaceAll('|', '/'), 240, { utf8: false })}\n`;
}
