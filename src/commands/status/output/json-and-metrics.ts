/** The status as JSON and as metrics. */
import type { UnfinishedCheck } from '../../../advice/checks/result.ts';
import type { AdminRestriction } from '../../../advice/resources/admin-restrictions.ts';
import type { ResourceFailCount } from '../../../cluster/pacemaker/crm-mon.ts';
import { nagiosExitStatus } from '../../../lib/messages/exit-status.ts';
import type { ClusterObstacle } from '../../../lib/messages/findings/findings.ts';
import { formatPrometheusSamples, type MetricSample } from '../../../report/formats/prometheus.ts';
import type { Report, ReportedCluster, ReportedPrerequisite } from '../../../report/json-report.ts';
import { nextBootOutcomes, type NextBootVerdict } from '../../../report/next-boot-verdict.ts';
import { findLoneDaemonWarning, type LoneDaemonWarning } from '../../../report/phrases/outcome.ts';
import type { FailedUnit } from '../inspect/failed-units.ts';
import type { UnitWaitingForCluster } from '../inspect/waiting-units.ts';
import { findObstacleRequiringReboot, type DaemonStatus, type StatusView } from '../view.ts';
import { buildStatusHeadline, formatHeadlineState } from './headline.ts';
import { assessNodeHealth, type NagiosLevel } from './nagios.ts';

/** The output of `muster status --format json`. Other programs parse it, so its keys must stay compatible. */
export interface StatusDocument {
  readonly schema: 'muster.status/1';
  readonly inProgress: boolean;
  /** The first line of the status with its reason and remedy. It is null while a run is in progress. */
  readonly headline: Readonly<Record<'word' | 'message' | 'why' | 'remedy', string>> | null;
  /** A notice with its remedy if only one of corosync and pacemaker runs, and otherwise null. */
  readonly attention: LoneDaemonWarning | null;
  /** The Nagios level that `muster status --check` reports: OK, WARNING, CRITICAL or UNKNOWN. */
  readonly health: NagiosLevel;
  readonly obstacles: StatusView['obstacles'];
  /** The checks of the running node that did not finish. */
  readonly unchecked: readonly UnfinishedCheck[];
  /** The kernel's id of the current boot. The report in `run` may belong to an earlier boot. */
  readonly bootId: string;
  readonly run: Report | null;
  readonly daemons: readonly DaemonStatus[];
  /** The state of the cluster, as the daemons report it now. */
  readonly cluster: ReportedCluster | null;
  /** Whether the node would start after a reboot. It is null unless the cluster runs on this node. */
  readonly nextBoot: NextBootVerdict | null;
  /** The coordinating node. Unlike `cluster`, this is known on a remote node too. */
  readonly dc: string | null;
  /** The units that wait for the cluster. */
  readonly waiting: readonly UnitWaitingForCluster[];
  /** True if the cluster is down on this node because somebody has stopped or disabled it. */
  readonly stoppedOnPurpose: boolean;
  readonly choices: readonly AdminRestriction[];
  /** This list and the next are empty while `health` is OK. */
  readonly failedUnits: readonly FailedUnit[];
  readonly failCounts: readonly ResourceFailCount[];
  readonly crashesInARow: number;
}

export function buildStatusDocument(view: StatusView): StatusDocument {
  const { report: run = null, running, obstacles, daemons, bootId, cluster = null, nextBoot = null } = view;
  const { waiting = [], unchecked = [] } = view;
  const inProgress = running !== undefined;
  const head = buildStatusHeadline(view);
  const { message, reason, remedy } = head;
  const headline = inProgress ? null : { word: formatHeadlineState(head), message, why: reason, remedy };

  // The notice in `attention` advises starting the cluster, so omit it if dlm (the cluster's lock manager) has left a
  // lockspace in the kernel. dlm's next start would find that lockspace and reset the node.
  const attention = findObstacleRequiringReboot(view) ? null : findLoneDaemonWarning(daemons, inProgress);
  const summary = { inProgress, headline, attention, health: assessNodeHealth(view).level };
  return {
    schema: 'muster.status/1',
    ...summary,
    obstacles,
    unchecked,
    bootId,
    run,
    daemons,
    cluster,
    nextBoot,
    dc: view.dc ?? null,
    waiting,
    ...pickEvidence(view),
  };
}

type Evidence = Pick<StatusDocument, 'stoppedOnPurpose' | 'choices' | 'failedUnits' | 'failCounts' | 'crashesInARow'>;

function pickEvidence(view: StatusView): Evidence {
  const { isStoppedOnPurpose: stoppedOnPurpose = false, choices = [], failedUnits = [], failCounts = [] } = view;
  return { stoppedOnPurpose, choices, failedUnits, failCounts, crashesInARow: view.crashes?.count ?? 0 };
}

/**
 * Serialises the status without its elapsed times, so that `muster status --watch` can detect whether anything else has
 * changed.
 */
export function serializeStatusWithoutDurations(view: StatusView): string {
  return JSON.stringify(buildStatusDocument(view), (key, value: unknown) => (times.has(key) ? undefined : value));
}

const times: ReadonlySet<string> = new Set<keyof Report | keyof ReportedPrerequisite>(['durationMs', 'waitedMs']);

/**
 * Renders the status as Prometheus metrics. Their names differ from those of `muster report`, because node_exporter's
 * textfile collector refuses the same metric in two files.
 */
export function renderStatusMetrics(view: StatusView): string {
  const { level, state } = assessNodeHealth(view);
  const { stoppedOnPurpose, crashesInARow } = pickEvidence(view);
  return formatPrometheusSamples([
    ['node_health', nagiosExitStatus[level]],
    ['node_state', 1, { state }],
    ['node_stopped_on_purpose', stoppedOnPurpose],
    ['node_crashes_in_a_row', crashesInARow],
    ...view.obstacles.map(({ code }): MetricSample => ['node_obstacle', 1, { code }]),
    ...view.obstacles.flatMap(resourceSamples),
    ...(view.nextBoot ? nextBootSamples(view.nextBoot) : []),
  ]);
}

function resourceSamples({ resources = [], code, command = '' }: ClusterObstacle): MetricSample[] {
  return resources.map(resource => ['node_resource_stopped', 1, { resource, code, command }]);
}

function nextBootSamples({ outcome: own }: NextBootVerdict): MetricSample[] {
  return nextBootOutcomes.map(outcome => ['node_next_boot', outcome === own, { outcome }]);
}
