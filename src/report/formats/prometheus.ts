/**
 * Prints metrics in Prometheus' text format (0.0.4), for the textfile collector of node_exporter. All are gauges in
 * base units, such as seconds, without timestamps. Label values come only from muster.yaml and from fixed lists, so
 * that the number of time series stays bounded.
 */
import type { Milliseconds } from '../../lib/duration.ts';
import { isoTimeToEpochMs } from '../../lib/iso-time.ts';
import { summarizeBoot } from '../boot/boot-summary.ts';
import type { Report } from '../json-report.ts';
import { groupFindingsBySeverity, outcomeDescriptions } from '../phrases/outcome.ts';
import { wasNeverChecked } from '../phrases/states.ts';
import { prefixIfPresent, sanitizeLine } from '../text/layout.ts';
import { getDurationBetween, getTimeUntilReady, summarizePrerequisiteWait } from '../timing/key-times.ts';

/** The help text of each metric, in the order of the output. */
const helpTexts = {
  run_info: 'The last run of muster: its version, and whether muster.service ran it (boot) or a person did (manual).',
  run_outcome: 'How the run ended: 1 for its outcome, 0 for all others.',
  run_exit_code: 'Exit status of the run.',
  run_start_time_seconds: 'When the run began, in seconds since the epoch.',
  run_end_time_seconds: 'When the run ended, in seconds since the epoch.',
  run_duration_seconds: 'From the start of the run to its end.',
  run_required_seconds: 'From the start of the run until all required prerequisites held.',
  run_gate_seconds: 'From the start of the run until corosync might be started: all held or were given up.',
  run_ready_seconds: 'From the start of the run until the last service was proved to work.',
  boot_duration_seconds:
    'From the first attempt of this boot to the end of the run that started the cluster, or so far.',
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
  node_stopped_on_purpose: 'Whether the cluster is down on this node because somebody has stopped or disabled it.',
  node_crashes_in_a_row: 'How often this node has crashed, was fenced or lost power since its last orderly stop.',
  node_obstacle: 'What keeps the running cluster from its work.',
  node_resource_stopped: '1 for each resource that runs nowhere by mistake, with its reason and remedy.',
  node_next_boot: 'What this node would do after a reboot: 1 for that outcome, 0 for all others.',
};

/** One value of a metric. Null and NaN mean that the value is unknown, and such a sample is left out. */
export type MetricSample = readonly [
  name: keyof typeof helpTexts,
  value: number | boolean | null,
  labels?: Record<string, string>,
];

export function renderPrometheusReport(report: Report): string {
  return formatPrometheusSamples(listSamples(report));
}

function* listSamples(report: Report): Iterable<MetricSample> {
  const seconds = (duration: Milliseconds | null) => (duration === null ? null : Number((duration / 1000).toFixed(6)));
  const started = isoTimeToEpochMs(report.startedAt);

  yield ['run_info', 1, { version: report.version, trigger: report.trigger }];
  for (const outcome of Object.keys(outcomeDescriptions))
    yield ['run_outcome', outcome === report.outcome, { outcome }];
  yield ['run_exit_code', report.exitCode];
  yield ['run_start_time_seconds', started / 1000];
  yield ['run_end_time_seconds', seconds(started + report.durationMs)];
  yield ['run_duration_seconds', seconds(report.durationMs)];
  yield ['run_required_seconds', seconds(summarizePrerequisiteWait(report)?.requiredAt ?? null)];
  yield ['run_gate_seconds', seconds(report.gateMs)];
  yield ['run_ready_seconds', seconds(getTimeUntilReady(report))];
  yield ['boot_duration_seconds', seconds(summarizeBoot(report)?.tookMs ?? null)];

  for (const prerequisite of report.prerequisites) {
    const labels = { name: prerequisite.name, kind: prerequisite.kind, required: String(prerequisite.required) };
    if (!wasNeverChecked(prerequisite)) yield ['prerequisite_met', prerequisite.state === 'met', labels];
    if (prerequisite.watchedMs !== null) yield ['prerequisite_wait_seconds', seconds(prerequisite.waitedMs), labels];
    yield ['prerequisite_losses', prerequisite.lost, labels];
  }

  for (const { unit, state, attempts, requestedMs, activeMs, readyMs } of report.services) {
    yield ['service_ready', state === 'ready', { unit }];
    yield ['service_start_attempts', attempts.length, { unit }];
    yield ['service_start_seconds', seconds(getDurationBetween(requestedMs, activeMs)), { unit }];
    yield ['service_verify_seconds', seconds(getDurationBetween(activeMs, readyMs)), { unit }];
  }

  for (const [severity, found] of groupFindingsBySeverity(report.findings))
    yield ['findings', found.length, { severity }];
  yield ['cluster_quorate', report.cluster?.quorate ?? null];
}

export function formatPrometheusSamples(samples: Iterable<MetricSample>): string {
  const known = [...samples].filter(([, value]) => value !== null && !Number.isNaN(value));
  const gauges = Object.entries(helpTexts).map(([name, help]) => {
    // The map keeps one sample for each set of labels, because a duplicate would make the whole metrics file invalid.
    const own = new Map(known.filter(([of]) => of === name).map(([, value, labels]) => [formatLabels(labels), value]));
    const lines = Array.from(own, ([labels, value]) => `muster_${name}${labels} ${Number(value)}\n`);
    // A metric without samples gets no HELP and TYPE lines, because they would announce a metric that is not there.
    return prefixIfPresent(`# HELP muster_${name} ${help}\n# TYPE muster_${name} gauge\n`, lines.join(''));
  });
  return gauges.join('');
}

function formatLabels(labels: Record<string, string> = {}): string {
  const pairs = Object.entries(labels).map(
    ([name, text]) => `${name}="${sanitizeLine(text).replace(/[\\"]/g, '\\$&')}"`,
  );
  return pairs.length > 0 ? `{${pairs.join(',')}}` : '';
}
