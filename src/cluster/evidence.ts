/** The evidence about a node whose cluster did not come up. Plain data, as in the report. */
import type { ReasonCode } from '../lib/reason-code.ts';
import type { FailedCommand } from '../systemd/systemd.ts';
import type { CrmView } from './crm-mon.ts';

export interface Evidence {
  /** Why the run ends, and the unit or prerequisite that decided this. Empty if none did. */
  readonly reason: string;
  readonly culprit: string;
  /** The services of the run, and sbd, qdevice and dlm if the node has them. */
  readonly units: readonly UnitEvidence[];
  readonly outputs: readonly OutputEvidence[];
}

/** What causes are matched against. Reasons of muster itself are matched by their code, so that their words can change. */
export interface Case extends Evidence {
  /** Why the run ends. */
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
  /** systemd's Result: `success`, `exit-code`, `signal`, `oom-kill` and so on. Empty for a unit that is not a service. */
  readonly result: string;
  /** Exit status of its last main process. Null if it runs, never ran or was killed. */
  readonly exitStatus: number | null;
  /** The number of the signal that killed its last main process. */
  readonly signal: number | null;
  /** Only if an ExecStartPre= or ExecStartPost= line exited with an error. */
  readonly failedCommand?: FailedCommand | undefined;
  readonly log: readonly string[];
}

/** The output of a tool, both streams, without secrets. */
export interface OutputEvidence {
  readonly command: string;
  /** Null if it did not exit by itself. */
  readonly exitCode: number | null;
  /** Why there is no exit status: it hung or is not installed. Otherwise empty. */
  readonly problem: string;
  readonly lines: readonly string[];
  /** How many lines were left out. */
  readonly cut: number;
}

export interface Question extends Pick<Case, 'reason' | 'reasonCode' | 'culprit'> {
  readonly services: readonly string[];
  /** Earlier lines in log files and in the kernel log belong to another run. */
  readonly since: Date;
}

/** What muster found when the stack did not come up. The remedy is not here but in the `advice` of the run. */
export interface Diagnosis extends Evidence {
  /** Null if no cause of the catalogue fits. */
  readonly cause: FoundCause | null;
}

export interface FoundCause {
  /** Stable, kebab-case. */
  readonly code: string;
  readonly message: string;
  /** The effect. The name is a key of the JSON report. */
  readonly why: string;
  /** The log line, command output or unit state that proves it. */
  readonly seen: string;
}

export const noCause = 'muster does not recognise the cause';

export interface Repair {
  readonly remedy: string;
  readonly rerun: Rerun;
}

/**
 * What to do after the remedy. `up`: run muster again. `restart`: the same, but first stop a running pacemaker, because muster
 * does not restart it. `none`: the node recovers by itself, if its services run.
 */
export type Rerun = 'up' | 'restart' | 'none';

/** What is known of a node whose services run. */
export interface Running {
  readonly units: readonly string[];
  /** What pacemaker said when it was checked last. */
  readonly view: CrmView | undefined;
}
