/**
 * Defines muster's prediction of whether this node starts the cluster after a reboot. Every command that shows the
 * prediction uses this form, also in its JSON output.
 */
import type { Finding } from '../lib/messages/findings/findings.ts';

/**
 * `unknown` means that nothing speaks against a start, but something is not checked. `stays-down` means that the node
 * is held, cannot start, could not run a resource or would harm its peers. `disabled` means that nothing would start
 * the cluster.
 */
export const nextBootOutcomes = ['starts', 'unknown', 'waits', 'stays-down', 'disabled'] as const;

export interface NextBootVerdict {
  readonly outcome: (typeof nextBootOutcomes)[number];
  /** The prediction in words, such as `this node would stay down`. Reports print it after `After a reboot`. */
  readonly summary: string;
  readonly reasons: readonly Finding[];
  /** One line for each thing that muster cannot predict. */
  readonly unknown: readonly string[];
  /** The lines of `unknown` whose check has timed out or crashed. */
  readonly unfinished?: readonly string[];
  /** What this node cannot see although it is sound. */
  readonly limits?: readonly string[];
}

/** True if the cluster is enabled and would not start. */
export function isNextBootAlarming(
  nextBoot: NextBootVerdict | undefined,
): nextBoot is NextBootVerdict & { outcome: 'waits' | 'stays-down' } {
  return nextBoot?.outcome === 'waits' || nextBoot?.outcome === 'stays-down';
}
