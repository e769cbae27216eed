/** Works out whether the peers fence a node that starts its cluster later than they do, and how late it may be. */
import type { Milliseconds } from '../../lib/duration.ts';
import type { QuorumOptions } from '../corosync-conf.ts';
import { getDcDeadtime, isFencingOn, parsePacemakerBoolean, type Cib } from './cib.ts';

/**
 * True if the other nodes would fence a node that has not joined within Pacemaker's `dc-deadtime`. They do so if they
 * have quorum without it, or ignore quorum. If this node has no cib.xml, muster assumes Pacemaker's defaults.
 */
export function fencesLateNodes({ nodes, waitForAll }: QuorumOptions, cib: Cib | undefined): boolean {
  if (nodes < 2) return false;
  if (cib === undefined) return !waitForAll;
  if (!isFencingOn(cib) || parsePacemakerBoolean(cib.options.get('startup-fencing') ?? '') === false) return false;
  return !waitForAll || cib.options.get('no-quorum-policy') === 'ignore';
}

/**
 * Returns how much later than its peers a node may start without being fenced: half of `dc-deadtime`, but between 1 and
 * 10 seconds.
 */
export function getMaxStartDelayWithoutFencing(cib: Cib | undefined): Milliseconds {
  const seconds = Math.floor(getDcDeadtime(cib) / 2000);
  return 1000 * Math.min(10, Math.max(1, seconds));
}
