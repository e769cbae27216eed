/**
 * Defines every event of a `muster up`. The report, the live view and the journal are all built from these events, so
 * they agree.
 */
import type { StartFailureDiagnosis } from '../../cluster/failure-evidence.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import type { ObservationStatus } from '../../prerequisites/condition.ts';

export type RunTrigger = 'boot' | 'manual' | 'rehearsal';

export type RunOutcome = 'ready' | 'degraded' | 'held' | 'failed' | 'broken' | 'late' | 'interrupted';

/** A finding of a saved report. Another version of muster may have written other codes. */
export interface SavedFinding {
  readonly code: string;
  readonly severity: 'error' | 'warning' | 'note';
  readonly message: string;
  readonly remedy: string;
  /** The prerequisite that can never be met because of this problem. */
  readonly prerequisite?: string | undefined;
  /**
   * How the problem affects the running cluster. It is set only for problems that keep a started cluster from working.
   */
  readonly effect?: string | undefined;
}

/** The state that the cluster reports once pacemaker or corosync answers. A field is undefined if it is not known. */
export interface ObservedClusterState {
  readonly quorate: boolean | undefined;
  /** True if corosync waits until it has seen all nodes once (wait_for_all). */
  readonly waitForAll: boolean | undefined;
  readonly dc: string | undefined;
  readonly standby: boolean | undefined;
  readonly maintenance: boolean | undefined;
}

export interface RunPlanPrerequisite {
  readonly name: string;
  readonly kind: string;
  readonly description?: string;
  /** The prerequisite's kind (such as `tcp`) and its main setting (such as the address), in one line. */
  readonly text: string;
  readonly required: boolean;
  readonly timeout: Milliseconds | undefined;
  readonly after: readonly string[];
  /** The services that wait for this prerequisite. If the list is empty, muster waits for it before corosync. */
  readonly requiredBy: readonly string[];
  /** Set if all those services are optional. A boot then continues without them after the time limit. */
  readonly isForOptional?: true;
}

/**
 * Describes a restart of muster.service by systemd, after earlier runs in this boot missed their deadline or crashed.
 */
export interface MusterRestartInfo {
  /** The number of this run, counted from 1. */
  readonly number: number;
  /** The time from the start of the first run to the start of this one. */
  readonly triedMs: Milliseconds;
  /** The outcome of the previous run, such as `late: san`. */
  readonly last: string;
}

/** The sum of a boot's runs. Its times count from the boot's first run, on the monotonic clock. */
export interface BootRunsSummary {
  readonly tookMs: Milliseconds;
  /** True if the cluster has started, so that later runs no longer belong to the boot. */
  readonly isOver: boolean;
  /** The periods in which something delayed the boot. They may overlap. */
  readonly waits: readonly BootDelayPeriod[];
  /** What ended the wait, in words. */
  readonly endedBy: string;
}

export interface BootDelayPeriod {
  /** `held` is the rejoin guard. After `failed` and `stopped`, nobody tried to start the cluster. */
  readonly kind: 'prerequisite' | 'held' | 'failed' | 'stopped';
  /** The prerequisite, or the unit that failed. */
  readonly name: string;
  readonly detail: string;
  readonly fromMs: Milliseconds;
  readonly toMs: Milliseconds;
}

/**
 * When the cluster was started: while muster waited, or before the first run of muster.service. `earlier` is any other
 * start before this run, which may have been muster's own.
 */
export type OutsideStartTime = 'during-wait' | 'before-muster' | 'earlier';

/** The reason why muster did not ask systemd to start a service. */
export type ServiceSkipCause = 'earlier-service' | 'requires' | 'outcome' | 'stopped' | 'dry-run';

export type RunEvent = { readonly at: Milliseconds } & RunEventBody;

export type RunEventBody = { [Type in keyof Events]: Readonly<{ type: Type } & Events[Type]> }[keyof Events];

export type RunEventOfType<Type extends string> = Extract<RunEvent, { readonly type: Type }>;

export interface RunIdentity {
  readonly host: string;
  /** The id of the boot, in the kernel's format. */
  readonly bootId: string;
  readonly trigger: RunTrigger;
  readonly pid: number;
  readonly version: string;
  /** Set if systemd has restarted muster.service in this boot. The first run has none. */
  readonly attempt?: MusterRestartInfo;
  /** What this boot had done before the run, if muster.service has run in it. */
  readonly earlier?: BootRunsSummary;
}

export interface RunPlan {
  readonly sources: readonly string[];
  readonly deadline: Milliseconds;
  readonly prerequisites: readonly RunPlanPrerequisite[];
}

type UnitAttempt = { unit: string; attempt: number };
type Verdict = { reason: string; advice: string; step?: string | undefined };

/** The fields of each type of event. */
interface Events {
  /** The run has begun. `startedAt` is the time in ISO 8601, with the offset from UTC. */
  'run-started': RunIdentity & RunPlan & { dryRun: boolean; startedAt: string; services: readonly string[] };
  finding: { finding: Finding & Pick<SavedFinding, 'effect'> };
  /** The first check of a prerequisite begins. Its timeout runs from here. */
  'prerequisite-watched': { name: string };
  /** A check of a prerequisite has given a different status or reason than the check before. */
  'prerequisite-observed': { name: string; status: ObservationStatus; reason: string; hint?: string };
  'prerequisite-met': { name: string };
  /** The prerequisite is no longer met, so the run waits for it again. */
  'prerequisite-lost': { name: string; reason: string };
  'prerequisite-broken': { name: string; reason: string };
  /** The prerequisite was not met within its timeout or the deadline. */
  'prerequisite-late': { name: string; limit: 'timeout' | 'deadline' | 'peers' };
  /**
   * The run does not wait for the prerequisite. The cluster was already running, the run ended, or an administrator
   * (`by`) skipped it.
   */
  'prerequisite-skipped': { name: string; reason: string; by?: string };
  /** muster has reloaded muster.yaml during the wait. It checks changed prerequisites again, and skips removed ones. */
  'config-reloaded': RunPlan & Record<'added' | 'changed' | 'removed', readonly string[]>;
  /**
   * muster has reloaded muster.yaml, but rejects it because of the listed `problems`. The run keeps its previous
   * settings.
   */
  'config-kept': { reason: string; problems: readonly string[] };
  /** At boot the deadline has passed without a required prerequisite, and this run waits as long again. */
  'deadline-renewed': object;
  /**
   * systemd has queued jobs that must end before the cluster's units can start. The event comes again when the list
   * changes.
   */
  'gate-blocked': { jobs: readonly string[] };
  /**
   * The node has crashed, so muster waits for the rest of `rejoin: pause` before it starts the cluster. That time does
   * not count towards the deadline.
   */
  'stack-paused': { delay: Milliseconds };
  /** All prerequisites are met, but no ring has a carrier. muster waits for one, at most for `limit`. */
  'carrier-awaited': { reason: string; limit: Milliseconds };
  'carrier-wait-ended': { isTimeOver: boolean };
  /** All prerequisites are met, but somebody has stopped a unit that a daemon requires. muster waits at most for `limit`. */
  'requirement-awaited': { requirement: string; limit: Milliseconds };
  /**
   * All prerequisites are met. muster now waits a random time of up to `stack.stagger`, so that nodes do not start
   * together.
   */
  'stack-staggered': { delay: Milliseconds };
  /**
   * All prerequisites are met at the same moment, and no systemd job is queued ahead of the cluster, so the start may
   * begin.
   */
  'gate-passed': object;
  /** The cluster runs or starts without a request of this run, so the run does not wait before corosync. */
  'stack-found': { when: OutsideStartTime };
  /** The service runs, but this run did not start it. */
  'service-found-active': { unit: string; limit?: Milliseconds };
  'service-requested': UnitAttempt;
  /** systemd has begun to run the service's start job. The start timeout counts from here. */
  'service-starting': UnitAttempt;
  /**
   * An attempt to start a service has ended. `jobResult` is systemd's job result, or muster's `refused`,
   * `start-timeout` or `queue-timeout`.
   */
  'service-attempt-ended': UnitAttempt & { jobResult: string; active: boolean; detail: string; log: readonly string[] };
  'service-retry': UnitAttempt & { delay: Milliseconds };
  /** A service cannot start until the listed prerequisites are met. The event comes again when the list changes. */
  'service-waiting': { unit: string; prerequisites: readonly string[] };
  /** The service has become active. `limit` is the time that it has to become ready. */
  'service-active': { unit: string; limit?: Milliseconds };
  /** A check of the service's readiness found something new. */
  'service-observed': { unit: string; status: ObservationStatus; reason: string };
  'service-ready': { unit: string; detail: string };
  'service-failed': { unit: string; detail: string; log: readonly string[] };
  /** This run stops a service that it has started. `limit` is null when the unit sets none. */
  'service-stopping': { unit: string; limit: Milliseconds | null };
  'service-stopped': { unit: string };
  'service-skipped': { unit: string; cause: ServiceSkipCause; detail: string };
  /** The cluster did not become ready and was stopped. All services that are down start again. */
  'stack-retry': { attempt: number; of: number; reason: string };
  /** All services are ready. They must stay ready for `duration` (`stack.settle`) before the run succeeds. */
  'stack-settling': { duration: Milliseconds };
  'cluster-observed': { cluster: ObservedClusterState };
  /** The run stops or leaves a corosync that would vote without pacemaker. */
  'lone-corosync': { state: 'stopping' | 'stopped' | 'left'; detail: string };
  /** A service or corosync.conf has made the run fail, and muster has found this cause and evidence. */
  diagnosis: { diagnosis: StartFailureDiagnosis };
  /**
   * muster keeps this node out of the cluster. The event comes before the end of the run, because starting pcsd may
   * take long. `step` is the last step of the advice.
   */
  'run-held': Verdict;
  /**
   * The run got SIGINT or SIGTERM, or a shutdown began. `deferred` is always false, because muster never postpones the
   * stop.
   */
  'stop-requested': { cause: RunStopCause; deferred: boolean };
  /**
   * The run is over. If muster kept the node out of the cluster, `heldBy` names the unit that caused that. If the clock
   * was set during the run, `startedAt` replaces that of `run-started`.
   */
  'run-ended': Verdict & { outcome: RunOutcome; exitCode: number; heldBy?: string; startedAt?: string };
}

export type EmitRunEvent = (body: RunEventBody) => void;

export type RunStopCause = 'SIGINT' | 'SIGTERM' | 'shutdown';

/** Takes the events of a run. A sink must not throw. If it does, the run drops it and continues. */
export type RunEventListener = (event: RunEvent) => void;

/**
 * Returns the remedy if a mistake in the set-up means that the named prerequisite can never be met. The prerequisite's
 * usual hint would not fix that mistake.
 */
export function findRemedyForUnmeetablePrerequisite(
  findings: readonly SavedFinding[],
  prerequisiteName: string | undefined,
): string | undefined {
  const isCertain = ({ code, severity }: SavedFinding) => severity === 'error' || code === 'not-a-pattern';
  const found = findings.find(
    finding => prerequisiteName !== undefined && finding.prerequisite === prerequisiteName && isCertain(finding),
  );
  return found && `${found.message}; ${found.remedy}; then: muster up`;
}
