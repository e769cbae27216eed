/**
 * These events are everything that can happen in a run. Report, live view and journal all fold these events, so they
 * agree.
 */
import type { Diagnosis } from '../cluster/evidence.ts';
import type { ObservationStatus } from '../kinds/condition.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { FindingCode } from '../messages/findings.ts';

export type Trigger = 'boot' | 'manual' | 'rehearsal';

export type Outcome = 'ready' | 'degraded' | 'held' | 'failed' | 'broken' | 'late' | 'interrupted';

/** A report from the disk may have codes of another version: `Finding<string>`. */
export interface Finding<Code extends string = FindingCode> {
  readonly code: Code;
  readonly severity: 'error' | 'warning' | 'note';
  readonly message: string;
  readonly remedy: string;
  /** The prerequisite that this makes impossible to meet. */
  readonly prerequisite?: string | undefined;
  /** The effect on the running cluster. Only obstacles have one. */
  readonly effect?: string | undefined;
}

/** The state that the cluster reports once pacemaker or corosync answers. A field is undefined if it is not known. */
export interface ClusterView {
  readonly quorate: boolean | undefined;
  /** True if corosync waits until it has seen all nodes once (wait_for_all). */
  readonly waitForAll: boolean | undefined;
  readonly dc: string | undefined;
  readonly standby: boolean | undefined;
  readonly maintenance: boolean | undefined;
}

export interface AnnouncedPrerequisite {
  readonly name: string;
  readonly kind: string;
  readonly description?: string;
  /** The kind and its main setting in one line. */
  readonly text: string;
  readonly required: boolean;
  readonly timeout: Milliseconds | undefined;
  readonly after: readonly string[];
  /** The services that wait for this prerequisite. If the list is empty, muster waits for it before corosync. */
  readonly requiredBy: readonly string[];
}

/** A run that systemd has restarted, because the earlier runs of muster.service were late or crashed. */
export interface Attempt {
  /** The number of this run, counted from 1. */
  readonly number: number;
  /** The time from the start of the first run to the start of this one. */
  readonly triedMs: Milliseconds;
  /** The outcome of the previous run, such as `late: san`. */
  readonly last: string;
}

/** The reason why a service was not requested. */
export type SkipCause = 'earlier-service' | 'requires' | 'outcome' | 'stopped' | 'dry-run';

export type RunEvent = { readonly at: Milliseconds } & RunEventBody;

export type RunEventBody = { [Type in keyof Events]: Readonly<{ type: Type } & Events[Type]> }[keyof Events];

export type EventOf<Type extends string> = Extract<RunEvent, { readonly type: Type }>;

export interface Identity {
  readonly host: string;
  /** The id of the boot, in the kernel's format. */
  readonly bootId: string;
  readonly trigger: Trigger;
  readonly pid: number;
  readonly version: string;
  /** The attempt of a run that systemd has restarted. A first run has none. */
  readonly attempt?: Attempt;
}

export interface RunPlan {
  readonly sources: readonly string[];
  readonly deadline: Milliseconds;
  readonly prerequisites: readonly AnnouncedPrerequisite[];
}

type AttemptOf = { unit: string; attempt: number };
type Verdict = { reason: string; advice: string; step?: string | undefined };

/** The fields of each type of event. */
interface Events {
  /** `startedAt` is ISO 8601 with offset. */
  'run-started': Identity & RunPlan & { dryRun: boolean; startedAt: string; services: readonly string[] };
  finding: { finding: Finding };
  /** The first check of a prerequisite begins. Its timeout runs from here. */
  'prerequisite-watched': { name: string };
  /** A check found something new. The same status with the same reason is reported once. */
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
  /** The file was read again during the wait. Changed prerequisites are checked again, removed ones are skipped. */
  'config-reloaded': RunPlan & Record<'added' | 'changed' | 'removed', readonly string[]>;
  /** The file was read again but does not apply, because of its `problems`. The run keeps its settings. */
  'config-kept': { reason: string; problems: readonly string[] };
  /** Jobs are queued ahead of the cluster's units. The event comes again when the list changes. */
  'gate-blocked': { jobs: readonly string[] };
  /** The node has crashed, so the start and the deadline wait for the rest of `rejoin: pause`. */
  'stack-paused': { delay: Milliseconds };
  /** All prerequisites are met. The start waits for a random part of `stagger`, and then checks them again. */
  'stack-staggered': { delay: Milliseconds };
  /** All prerequisites are met at the same moment, and nothing is queued ahead. */
  'gate-passed': object;
  /** The service runs, but this run did not start it. */
  'service-found-active': { unit: string; limit?: Milliseconds };
  'service-requested': AttemptOf;
  /** The job has left the queue. The start timeout runs from here. */
  'service-starting': AttemptOf;
  /** `jobResult` is systemd's, or `refused`, `start-timeout` or `queue-timeout`. */
  'service-attempt-ended': AttemptOf & { jobResult: string; active: boolean; detail: string; log: readonly string[] };
  'service-retry': AttemptOf & { delay: Milliseconds };
  /** Only these prerequisites delay the service's next start. The event comes again when the list changes. */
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
  'service-skipped': { unit: string; cause: SkipCause; detail: string };
  /** The cluster did not become ready and was stopped. All services that are down start again. */
  'stack-retry': { attempt: number; of: number; reason: string };
  /** All services are ready, and have to stay so. */
  'stack-settling': { duration: Milliseconds };
  'cluster-observed': { cluster: ClusterView };
  /** The run stops or leaves a corosync that would vote without pacemaker. */
  'lone-corosync': { state: 'stopping' | 'stopped' | 'left'; detail: string };
  /** The run ends because of the stack, and muster has found this cause and evidence. */
  diagnosis: { diagnosis: Diagnosis };
  /**
   * This node may not join. The event comes at once, because pcsd may be slow to start. `step` is the end of a long
   * advice.
   */
  'run-held': Verdict;
  /**
   * The run got SIGINT or SIGTERM, or a shutdown began. `deferred` is always false, because each takes effect at once.
   */
  'stop-requested': { cause: StopCause; deferred: boolean };
  /** `heldBy` is the unit whose state held the node. */
  'run-ended': Verdict & { outcome: Outcome; exitCode: number; heldBy?: string };
}

export type StopCause = 'SIGINT' | 'SIGTERM' | 'shutdown';

/** Takes the engine's events. A sink must not throw. If it does, the run drops it and continues. */
export type EventSink = (event: RunEvent) => void;

/** Returns the remedy for a prerequisite that can never be met. The prerequisite's own hint would lead in a circle. */
export function wayOut(findings: readonly Finding<string>[], name: string | undefined): string | undefined {
  const isCertain = ({ code, severity }: Finding<string>) => severity === 'error' || code === 'not-a-pattern';
  const found = findings.find(one => name !== undefined && one.prerequisite === name && isCertain(one));
  return found && `${found.message}; ${found.remedy}; then: muster up`;
}
