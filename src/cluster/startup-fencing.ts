/** Works out whether the peers fence a node that starts its cluster later than they do, and how late it may be. */
import type { Milliseconds } from '../lib/duration.ts';
import { deadTimeOf, isFencingOn, pacemakerFlag, type Cib } from './cib.ts';
import type { QuorumOptions } from './corosync-conf.ts';

/**
 * After dc-deadtime, a partition fences every node that it has not seen, if it has quorum or is set to ignore quorum.
 * Without a CIB on this node, the defaults of Pacemaker count.
 */
export function fencesLateNodes({ nodes, waitForAll }: QuorumOptions, cib: Cib | undefined): boolean {
  if (nodes < 2) return false;
  if (cib === undefined) return !waitForAll;
  if (!isFencingOn(cib) || pacemakerFlag(cib.options.get('startup-fencing') ?? '') === false) return false;
  return !waitForAll || cib.options.get('no-quorum-policy') === 'ignore';
}

/** A node that starts this much later than its peers still joins before they fence it. */
export function safeDelay(cib: Cib | undefined): Milliseconds {
  const seconds = Math.floor(deadTimeOf(cib) / 2000);
  return 1000 * Math.min(10, Math.max(1, seconds));
}
