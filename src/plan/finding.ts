import type { findings } from './findings-catalogue.ts';

/**
 * A problem of this node or its file that an administrator should know. The code is stable, and findings-catalogue.ts
 * explains it.
 */
export interface Finding {
  readonly code: FindingCode;
  /** `error`: muster cannot do its job. `warning`: it can, but not always or not soon. `note`: worth knowing. */
  readonly severity: 'error' | 'warning' | 'note';
  readonly message: string;
  readonly remedy: string;
  /** The prerequisite that this makes impossible to meet at boot, even if it is met now. */
  readonly prerequisite?: string;
}

export type FindingCode = keyof typeof findings;

/** A finding that keeps a running cluster from doing its work. It is part of the first line. */
export interface Obstacle extends Finding {
  /** Follows `READY, but`. */
  readonly effect: string;
  /** True if resources cannot start. */
  readonly blocks: boolean;
}
