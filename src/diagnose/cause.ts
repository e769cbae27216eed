import type { Case, Rerun } from './evidence.ts';

/** One entry of the catalogue. `find` only reads the collected evidence. */
export interface Cause {
  /** Stable, kebab-case. */
  readonly code: string;
  /** What it can break: the cluster (corosync, pacemaker, sbd, qdevice, dlm), pcsd, or any unit. Only causes that fit the failed unit are tried. */
  readonly of: 'cluster' | 'pcsd' | 'any';
  readonly message: string;
  readonly why: string;
  /** The remedy. `{name}` is replaced by a word that `find` returns. */
  readonly todo: string;
  readonly rerun: Rerun;
  /** Undefined if this is not the cause. */
  readonly find: (evidence: Case) => Sign | undefined;
}

export interface Sign {
  /** The log line or unit state that proves the cause. */
  readonly seen: string;
  readonly words?: Readonly<Record<string, string>>;
}
