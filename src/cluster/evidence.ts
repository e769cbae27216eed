/**
 * Defines the unit states, logs and tool output that muster collects when the cluster does not come up. They are plain
 * data, which goes into the report.
 */
import type { ReasonCode } from '../lib/reason-code.ts';
import type { FailedCommand } from '../systemd/systemd.ts';
import type { CrmView } from './crm-mon.ts';

export interface Evidence {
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
  readonly outputs: readonly OutputEvidence[];
}

/**
 * The collected evidence, with extra fields for recognising the cause of a failure. muster's own errors are recognised
 * by `reasonCode`, so their wording can change.
 */
export interface Case extends Evidence {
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
export interface OutputEvidence {
  readonly command: string;
  /** The exit status of the tool, or null if it did not exit by itself. */
  readonly exitCode: number | null;
  /** The reason why the tool has no exit status, such as a hang or a missing program. It is empty otherwise. */
  readonly problem: string;
  readonly lines: readonly string[];
  /** The number of lines that muster cut from the end of the tool's output. */
  readonly cut: number;
}

export interface Question extends Pick<Case, 'reason' | 'reasonCode' | 'culprit'> {
  readonly services: readonly string[];
  /** The time at which the run began. Earlier lines in log files and in the kernel log belong to another run. */
  readonly since: Date;
}

/** The evidence and the cause of a failed start. The remedy is not here, but in the `advice` field of the report. */
export interface Diagnosis extends Evidence {
  /** The first of muster's known causes of failure that fits the evidence, or null if none does. */
  readonly cause: FoundCause | null;
}

export interface FoundCause {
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

export const noCause = 'muster does not recognise the cause';

export interface Repair {
  readonly remedy: string;
  readonly rerun: Rerun;
}

/**
 * The step after the remedy. With `up`, the administrator runs muster again. With `restart`, a running pacemaker must
 * be stopped first, because muster does not restart it. With `none`, the node recovers by itself if its services run.
 */
export type Rerun = 'up' | 'restart' | 'none';

/** What muster already knows when it looks for remaining problems on a node whose services all run. */
export interface Running {
  readonly units: readonly string[];
  /** The cluster state that crm_mon reported at the last check, if any. */
  readonly view: CrmView | undefined;
}
