/** The answer to "will this node come back?". It is the same in every verb, and part of their JSON. */
import type { Finding } from '../messages/findings.ts';

/**
 * `unknown`: nothing speaks against a start, but muster cannot tell for some prerequisites. `stays-down`: the cluster is
 * enabled, but it is held or cannot start. `disabled`: nothing would start it.
 */
export const nextBootOutcomes = ['starts', 'unknown', 'waits', 'stays-down', 'disabled'] as const;

export interface NextBoot {
  readonly outcome: (typeof nextBootOutcomes)[number];
  /** Follows `After a reboot`. */
  readonly summary: string;
  readonly reasons: readonly Finding[];
  /** One line for each thing that muster cannot tell. */
  readonly unknown: readonly string[];
}

/** True if the cluster is enabled and would not start. */
export function isAlarming(nextBoot: NextBoot | undefined): nextBoot is NextBoot & { outcome: 'waits' | 'stays-down' } {
  return nextBoot?.outcome === 'waits' || nextBoot?.outcome === 'stays-down';
}
