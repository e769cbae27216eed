import type { Case } from './evidence.ts';

export const noCause = 'muster does not recognise the cause';

/**
 * What to do after the remedy. `up`: run muster again. `restart`: the same, but first stop a running pacemaker, because muster
 * does not restart it. `none`: the node recovers by itself, if its services run.
 */
export type Rerun = 'up' | 'restart' | 'none';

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

export interface FoundCause {
  /** Stable. */
  readonly code: string;
  readonly message: string;
  /** The effect. */
  readonly why: string;
  /** The log line, command output or unit state that proves it. */
  readonly seen: string;
}

export interface Remedy {
  readonly todo: string;
  readonly rerun: Rerun;
}
