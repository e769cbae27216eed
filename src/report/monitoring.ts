/** What monitoring systems read: the status document, the line of a check, and metrics. */
import type { Milliseconds } from '../lib/duration.ts';
import { millisecondsOf } from '../lib/iso-time.ts';
import { between, gateWaitOf, readyAfter } from './key-times.ts';
import type { Report, ReportedCluster, ReportedPrerequisite } from './report.ts';
import { cut, prefixed, present, safeLine } from './text/layout.ts';
import {
  headlineOf,
  isUnchecked,
  needsReboot,
  notWorking,
  type Headline,
  type LiveDaemon,
  type StatusView,
} from './words/node.ts';
import {
  attentionOf,
  bySeverity,
  describeAttempt,
  describeCluster,
  outcomeMeaning,
  type Attention,
} from './words/outcome.ts';
import { isUnseen } from './words/stage.ts';

// The status for programs: as JSON, and as the level and line of a check.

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
  // Its remedy would start the cluster.
  const attention = needsReboot(view) ? null : attentionOf(daemons, inProgress);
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

// The report in Prometheus' text exposition format (0.0.4), for the textfile collector of node_exporter: no timestamps,
// base units, all gauges, since each run replaces the one before. Labels are names of the file and closed sets only, never
// a text that changes: what can be stored stays bounded.

/** The help text of each metric, in the order of the output. */
const helps = {
  run_info: 'The last run of muster: its version, and whether it ran at boot or was started by hand.',
  run_outcome: 'How the run ended: 1 for its outcome, 0 for all others.',
  run_exit_code: 'Exit status of the run.',
  run_start_time_seconds: 'When the run began, in seconds since the epoch.',
  run_end_time_seconds: 'When the run ended, in seconds since the epoch.',
  run_duration_seconds: 'From the start of the run to its end.',
  run_required_seconds: 'From the start of the run until all required prerequisites held.',
  run_gate_seconds: 'From the start of the run until corosync might be started: all held or were given up.',
  run_ready_seconds: 'From the start of the run until the last service was proved to work.',
  prerequisite_met: 'Whether the prerequisite was met when the run ended.',
  prerequisite_wait_seconds:
    'From the first look at the prerequisite until it was met for good, or until the run stopped waiting.',
  prerequisite_losses: 'How often the prerequisite was lost again after it had been met.',
  service_ready: 'Whether the service was proved to work.',
  service_start_attempts: 'How often the start of the service was requested.',
  service_start_seconds: 'From the first request of the service until systemd called it active.',
  service_verify_seconds: 'From when systemd called the service active until it was proved to work.',
  findings: 'What speaks against the set-up of the node, by severity.',
  cluster_quorate: 'Whether the cluster was quorate when the run ended.',
  node_health: 'The exit status of muster status --check: 0 OK, 1 warning, 2 critical, 3 unknown.',
  node_state: 'The first word of muster status.',
  node_obstacle: 'What keeps the running cluster from its work.',
};

/** A value of null or NaN is not known, and left out. */
type Sample = readonly [name: keyof typeof helps, value: number | boolean | null, labels?: Record<string, string>];

export function renderPrometheus(report: Report): string {
  return exposition(samplesOf(report));
}

/** No name is one of the report, because the collector refuses a metric that two files have. */
export function renderStatusMetrics(view: StatusView): string {
  const { level, state } = healthOf(view);
  return exposition([
    ['node_health', levels.indexOf(level)],
    ['node_state', 1, { state: state.toLowerCase().replaceAll(' ', '-') }],
    ...view.obstacles.map(({ code }): Sample => ['node_obstacle', 1, { code }]),
  ]);
}

function* samplesOf(report: Report): Iterable<Sample> {
  const seconds = (duration: Milliseconds | null) => (duration === null ? null : Number((duration / 1000).toFixed(6)));
  const started = millisecondsOf(report.startedAt);
  yield ['run_info', 1, { version: report.version, trigger: report.trigger }];
  for (const outcome of Object.keys(outcomeMeaning)) yield ['run_outcome', outcome === report.outcome, { outcome }];
  yield ['run_exit_code', report.exitCode];
  yield ['run_start_time_seconds', started / 1000];
  yield ['run_end_time_seconds', seconds(started + report.durationMs)];
  yield ['run_duration_seconds', seconds(report.durationMs)];
  yield ['run_required_seconds', seconds(gateWaitOf(report)?.requiredAt ?? null)];
  yield ['run_gate_seconds', seconds(report.gateMs)];
  yield ['run_ready_seconds', seconds(readyAfter(report))];
  for (const one of report.prerequisites) {
    const labels = { name: one.name, kind: one.kind, required: String(one.required) };
    if (!isUnseen(one)) yield ['prerequisite_met', one.state === 'met', labels];
    if (one.watchedMs !== null) yield ['prerequisite_wait_seconds', seconds(one.waitedMs), labels];
    yield ['prerequisite_losses', one.lost, labels];
  }
  for (const { unit, state, attempts, requestedMs, activeMs, readyMs } of report.services) {
    yield ['service_ready', state === 'ready', { unit }];
    yield ['service_start_attempts', attempts.length, { unit }];
    yield ['service_start_seconds', seconds(between(requestedMs, activeMs)), { unit }];
    yield ['service_verify_seconds', seconds(between(activeMs, readyMs)), { unit }];
  }
  for (const [severity, found] of bySeverity(report.findings)) yield ['findings', found.length, { severity }];
  yield ['cluster_quorate', report.cluster?.quorate ?? null];
}

function exposition(samples: Iterable<Sample>): string {
  const known = [...samples].filter(([, value]) => value !== null && !Number.isNaN(value));
  const gauges = Object.entries(helps).map(([name, help]) => {
    // A duplicate sample would invalidate the whole file.
    const own = new Map(known.filter(([of]) => of === name).map(([, value, labels]) => [labelSet(labels), value]));
    const lines = Array.from(own, ([labels, value]) => `muster_${name}${labels} ${Number(value)}\n`);
    // A HELP without a sample would stand for a metric that is not there.
    return prefixed(`# HELP muster_${name} ${help}\n# TYPE muster_${name} gauge\n`, lines.join(''));
  });
  return gauges.join('');
}

function labelSet(labels: Record<string, string> = {}): string {
  const pairs = Object.entries(labels).map(([name, text]) => `${name}="${safeLine(text).replace(/[\\"]/g, '\\$&')}"`);
  return pairs.length > 0 ? `{${pairs.join(',')}}` : '';
}
