/** The status as JSON and as metrics. */
import type { Obstacle } from '../messages/findings.ts';
import { nextBootOutcomes, type NextBoot } from '../reboot/next-boot.ts';
import { exposition, type Sample } from '../report/prometheus.ts';
import type { Report, ReportedCluster, ReportedPrerequisite } from '../report/report.ts';
import { attentionOf, type Attention } from '../report/phrases/outcome.ts';
import { firstWordOf, headlineOf } from './headline.ts';
import { healthOf, levels, type Level } from './health.ts';
import { needsReboot, type LiveDaemon, type StatusView } from './view.ts';

/** What `muster status --format json` prints: a contract as the report is. */
export interface StatusDocument {
  readonly schema: 'muster.status/1';
  readonly inProgress: boolean;
  /** Null: a run is in progress. */
  readonly headline: Readonly<Record<'word' | 'message' | 'why' | 'remedy', string>> | null;
  /** Null: nothing that is wrong by the daemons alone. */
  readonly attention: Attention | null;
  /** As `--check` has it. */
  readonly health: Level;
  readonly obstacles: StatusView['obstacles'];
  /** The current boot: the run may be of an earlier one. */
  readonly bootId: string;
  readonly run: Report | null;
  readonly daemons: readonly LiveDaemon[];
  /** What the daemons say now. */
  readonly cluster: ReportedCluster | null;
  /** Null unless the cluster runs on this node. */
  readonly nextBoot: NextBoot | null;
}

export function statusDocument(view: StatusView): StatusDocument {
  const { report: run = null, running, obstacles, daemons, bootId, cluster = null, nextBoot = null } = view;
  const inProgress = running !== undefined;
  const head = headlineOf(view);
  const { message, reason, remedy } = head;
  const headline = inProgress ? null : { word: firstWordOf(head), message, why: reason, remedy };
  // Its remedy would start the cluster.
  const attention = needsReboot(view) ? null : attentionOf(daemons, inProgress);
  const summary = { inProgress, headline, attention, health: healthOf(view).level };
  return { schema: 'muster.status/1', ...summary, obstacles, bootId, run, daemons, cluster, nextBoot };
}

/** The same text for two views between which only time has passed. */
export function withoutTime(view: StatusView): string {
  return JSON.stringify(statusDocument(view), (key, value: unknown) => (times.has(key) ? undefined : value));
}

const times: ReadonlySet<string> = new Set<keyof Report | keyof ReportedPrerequisite>(['durationMs', 'waitedMs']);

/** No name is one of the report, because the collector refuses a metric that two files have. */
export function renderStatusMetrics(view: StatusView): string {
  const { level, state } = healthOf(view);
  return exposition([
    ['node_health', levels.indexOf(level)],
    ['node_state', 1, { state }],
    ...view.obstacles.map(({ code }): Sample => ['node_obstacle', 1, { code }]),
    ...view.obstacles.flatMap(resourceSamples),
    ...(view.nextBoot ? nextBootSamples(view.nextBoot) : []),
  ]);
}

function resourceSamples({ resources = [], code, command = '' }: Obstacle): Sample[] {
  return resources.map(resource => ['node_resource_stopped', 1, { resource, code, command }]);
}

function nextBootSamples({ outcome: own }: NextBoot): Sample[] {
  return nextBootOutcomes.map(outcome => ['node_next_boot', outcome === own, { outcome }]);
}
