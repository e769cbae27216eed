import type { Milliseconds } from '../../../lib/duration.ts';
import type { Ports } from '../../../system/ports.ts';
import type { ReadOnlyCommandContext } from '../../shared/read-only-context.ts';

/**
 * What all checks of one `muster status` share: the command's rights and options, its access to the machine, an abort
 * signal and a time limit.
 */
export interface StatusCheckContext {
  readonly caller: ReadOnlyCommandContext;
  readonly ports: Ports;
  readonly signal: AbortSignal;
  /** How long to wait for a service before it counts as hanging. */
  readonly timeoutMs: Milliseconds;
  /** True if the output has no room for the log lines of failed units. */
  readonly isBrief?: boolean;
}
