/** The facts about a node from which `muster status` makes its answer. */
import type { UnfinishedCheck } from '../../advice/checks/result.ts';
import { describeRepeatedCrashes } from '../../advice/node/crashes-and-failed-units.ts';
import type { AdminRestriction } from '../../advice/resources/admin-restrictions.ts';
import type { ResourceFailCount } from '../../cluster/pacemaker/crm-mon.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { ClusterObstacle, Finding } from '../../lib/messages/findings/findings.ts';
import type { Report, ReportedCluster } from '../../report/json-report.ts';
import type { NextBootVerdict } from '../../report/next-boot-verdict.ts';
import type { FailedUnit } from './inspect/failed-units.ts';
import type { UnitWaitingForCluster } from './inspect/waiting-units.ts';

export interface StatusView {
  readonly host: string;
  readonly bootId: string;
  /** The report of the run in progress, or else of the last known run. That run may belong to an earlier boot. */
  readonly report: Report | undefined;
  /** True if a soft-reboot or rescue.target has come after that run. Neither changes the boot id. */
  readonly isBeforeSoftReboot?: boolean;
  /**
   * True if /run/muster/state.json cannot be read, so that `muster status` does not know whether this boot had a run.
   */
  readonly isUnseen: boolean;
  /**
   * The monotonic time at which the run last wrote its state file. It is undefined if the report comes from the saved
   * reports instead.
   */
  readonly writtenAtMs: Milliseconds | undefined;
  /** The process of the run in progress and the age of its report, if there is such a run. */
  readonly running: { readonly pid: number; readonly sinceWritten: Milliseconds } | undefined;
  /** The state of muster.service. It is undefined if systemd cannot be asked, or for a user's own manager. */
  readonly bootUnit: MusterServiceStatus | undefined;
  readonly file: ConfigFileStatus;
  /** True if systemd answered. Otherwise nothing is known about the daemons and muster.service. */
  readonly sawSystemd: boolean;
  readonly daemons: readonly DaemonStatus[];
  /** The oneshot services that have done their work and ended well. */
  readonly finished: readonly string[];
  /** The state of the cluster as the daemons report it now, if any of them answers. */
  readonly cluster: ReportedCluster | undefined;
  /** The services that muster.yaml marks as not required. */
  readonly optional: readonly string[];
  readonly obstacles: readonly ClusterObstacle[];
  /** The checks of the running node that did not finish. */
  readonly unchecked?: readonly UnfinishedCheck[];
  /** What an administrator has chosen to stop or keep away. */
  readonly choices?: readonly AdminRestriction[];
  /** The evidence beside a problem. Both are empty on a node that is OK. */
  readonly failCounts?: readonly ResourceFailCount[];
  readonly dc?: string | undefined;
  readonly failedUnits?: readonly FailedUnit[];
  /** The number of crashes since the last orderly stop, and the limit of the file. */
  readonly crashes?: { readonly count: number; readonly most: number | undefined };
  /** True if the cluster is down here because somebody has stopped or disabled it. */
  readonly isStoppedOnPurpose?: boolean;
  /** True if the cluster has run since the last run, and somebody has stopped it again. */
  readonly isRunOutdated?: boolean;
  /** The cause and the remedy, if a service has failed since a run that went well. */
  readonly laterFailure?: { readonly reason: string; readonly remedy: string } | undefined;
  /** Whether the node would start after a reboot. muster predicts that only while the cluster runs on this node. */
  readonly nextBoot?: NextBootVerdict | undefined;
  /** The units that wait for the cluster. */
  readonly waiting?: readonly UnitWaitingForCluster[];
  /** True if the boot waits for the jobs of those units. */
  readonly isBootWaiting?: boolean;
  /** The units that have waited for the cluster, and stay down because of a stop or a conflict. */
  readonly stoppedUnits?: readonly string[];
  /** The commands that enable the cluster and show the log of the last boot on this node. */
  readonly commands?: Readonly<Record<'enable' | 'lastBoot', string>>;
  /** True if the cluster is disabled on this node, as after `pcs cluster disable`. */
  readonly isDisabled?: boolean;
  /** The results of checking again the prerequisites that this boot's last run missed, or the cause of its failure. */
  readonly rechecks: readonly RecheckResult[];
}

export interface RecheckResult {
  /** The name of the prerequisite, if a prerequisite was checked. */
  readonly name?: string;
  readonly isResolved: boolean;
  /**
   * The result of the repeated check, as one sentence. It is empty if the reason in the last run's report is still
   * true.
   */
  readonly fact: string;
  readonly hint?: string | undefined;
}

/** The state of muster.service, as systemd reports it now. */
export interface MusterServiceStatus {
  readonly isInstalled: boolean;
  readonly isEnabled: boolean;
  /** systemd's ActiveState. */
  readonly active: string;
  /** True if a start of the unit runs, is queued, or will follow by itself. */
  readonly isStarting: boolean;
  /** The details of the failure, if the unit has failed. */
  readonly failure: MusterServiceFailure | undefined;
}

export interface MusterServiceFailure {
  /** The exit status of the main process, if that exited with an error. */
  readonly exitStatus: number | undefined;
  /** How the unit failed, as words to print after "muster.service", such as `failed (exit status 78)`. */
  readonly how: string;
  /** The time of the failure, on the monotonic clock. */
  readonly at: Milliseconds;
}

export type ConfigFileStatus =
  | { readonly is: 'valid' }
  | { readonly is: 'missing'; readonly path: string }
  /** muster.yaml is invalid. `problem` says how many mistakes it has, and names the first with its position. */
  | { readonly is: 'invalid'; readonly problem: string };

/** The state of a daemon, as systemd reports it now. */
export interface DaemonStatus {
  readonly unit: string;
  /** systemd's ActiveState: `active`, `inactive`, `failed`, ... */
  readonly active: string;
  /** systemd's UnitFileState: `enabled`, `disabled`, `masked`, ... */
  readonly enabled: string;
  /** The result of the readiness check. It is undefined if the daemon is not active or could not be checked. */
  readonly ready: boolean | undefined;
  readonly detail: string;
  /** The last thing that the unit logged, if it has failed. */
  readonly lastWords?: string;
}

export function findRepeatedCrashWarning({ crashes, commands }: StatusView): Finding | undefined {
  return crashes && describeRepeatedCrashes(crashes.count, crashes.most, commands?.lastBoot);
}

export function findObstacleRequiringReboot({ obstacles }: StatusView): ClusterObstacle | undefined {
  return obstacles.find(({ code }) => code === 'lockspace-abandoned');
}

export function listNonWorkingDaemons({ daemons, finished }: StatusView): DaemonStatus[] {
  return daemons.filter(daemon => !isDaemonWorking(daemon) && !finished.includes(daemon.unit));
}

/** True if the daemon works. If muster could not check it, for example without root, systemd's state counts. */
export function isDaemonWorking({ active, ready }: DaemonStatus): boolean {
  return active === 'active' && ready !== false;
}

/** True if the daemon runs, but muster could not ask it, for example without root. */
export function isReadinessUnknown({ ready, detail }: DaemonStatus): boolean {
  return ready === undefined && detail !== '';
}

export function getReportOfThisBoot(
  view: Pick<StatusView, 'report' | 'bootId' | 'isBeforeSoftReboot'>,
): Report | undefined {
  const { report, bootId, isBeforeSoftReboot } = view;
  return report?.bootId === bootId && !isBeforeSoftReboot ? report : undefined;
}
