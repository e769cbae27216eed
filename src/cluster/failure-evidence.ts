/**
 * Defines the unit states, logs and tool output that muster collects when the cluster does not come up. They are plain
 * data, which goes into the report.
 */
import type { ReasonCode } from '../lib/reason-code.ts';
import type { FailedCommand } from '../system/systemd/systemd.ts';
import type { CrmMonStatus } from './pacemaker/crm-mon.ts';

export interface StartFailureEvidence {
  /**
   * The message that says why `muster up` failed. `culprit` is the unit or prerequisite at fault, or empty if there is
   * none.
   */
  readonly reason: string;
  readonly culprit: string;
  /**
   * The state and log of each service that muster starts, and of sbd, corosync-qdevice and dlm if the node has them.
   */
  readonly units: readonly UnitEvidence[];
  readonly outputs: readonly CommandOutputEvidence[];
}

/**
 * The input from which muster recognises the cause of a failed start: logs, unit states and tool output. It adds
 * `reasonCode`, so that recognition does not depend on the wording of muster's own errors.
 */
export interface DiagnosisInput extends StartFailureEvidence {
  /** The stable code for why `muster up` failed, such as `not-quorate`. */
  readonly reasonCode?: ReasonCode | undefined;
  /** The commands that did not answer in time. */
  readonly silent?: readonly string[];
}

/** A unit as systemd shows it, with its last log lines if it is not up. */
export interface UnitEvidence {
  readonly unit: string;
  readonly loadState: string;
  readonly activeState: string;
  readonly subState: string;
  /**
   * systemd's Result, such as `success`, `exit-code`, `signal` or `oom-kill`. It is empty for a unit that is not a
   * service.
   */
  readonly result: string;
  /** The exit status of the unit's last main process, or null if that still runs, never ran or was killed. */
  readonly exitStatus: number | null;
  /** The number of the signal that killed the unit's last main process. */
  readonly signal: number | null;
  /** The ExecStartPre= or ExecStartPost= line that exited with an error, if any. */
  readonly failedCommand?: FailedCommand | undefined;
  readonly log: readonly string[];
}

/** The output of a tool, both streams, without secrets. */
export interface CommandOutputEvidence {
  readonly command: string;
  /** The exit status of the tool, or null if it did not exit by itself. */
  readonly exitCode: number | null;
  /** The reason why the tool has no exit status, such as a hang or a missing program. It is empty otherwise. */
  readonly problem: string;
  readonly lines: readonly string[];
  /** The number of lines that muster cut from the end of the tool's output. */
  readonly cut: number;
}

export interface DiagnosisRequest extends Pick<DiagnosisInput, 'reason' | 'reasonCode' | 'culprit'> {
  readonly services: readonly string[];
  /** The time at which the run began. Earlier lines in log files and in the kernel log belong to another run. */
  readonly since: Date;
}

/** The evidence and the cause of a failed start. The remedy is not here, but in the `advice` field of the report. */
export interface StartFailureDiagnosis extends StartFailureEvidence {
  /** The first of muster's known causes of failure that fits the evidence, or null if none does. */
  readonly cause: RecognizedFailureCause | null;
}

export interface RecognizedFailureCause {
  /** The stable code of the cause, in kebab-case. */
  readonly code: string;
  readonly message: string;
  /**
   * What the fault does to the node or the cluster. The field is called `why` because that is its key in the JSON
   * report.
   */
  readonly why: string;
  /** The log line, command output or unit state that proves the cause. */
  readonly seen: string;
}

export interface RepairAdvice {
  readonly remedy: string;
  readonly rerun: Rerun;
}

/**
 * Says what the administrator must do after fixing the cause of a failed start. `up`: run `muster up` again. `restart`:
 * first stop a running pacemaker, which muster does not restart. `none`: nothing, because the node recovers by itself
 * if its services run.
 */
type Rerun = 'up' | 'restart' | 'none';

/**
 * Describes a node whose services have all started. muster uses it to look for remaining problems, such as missing
 * peers or stopped resources.
 */
export interface RunningNodeInfo {
  readonly units: readonly string[];
  /** The cluster state that crm_mon reported at the last check, if any. */
  readonly view: CrmMonStatus | undefined;
  /** The name of this node in the cluster, if it is known. */
  readonly node?: string | undefined;
  /** True if messages may quote the journal. Those of a run must not, because every user can read its report. */
  readonly quotesLogs?: boolean;
}
