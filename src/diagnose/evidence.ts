/** The evidence about a node whose cluster did not come up. Plain data, as in the report. */
import type { Why } from '../lib/why.ts';
import type { FailedCommand } from '../systemd/systemd.ts';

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
  readonly why?: Why | undefined;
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
