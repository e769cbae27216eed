import type { ChainKind } from './chain/chain-segment.ts';
import type { Look } from './timeline/lane.ts';

/** Of a segment of the chain. */
export function chainLook({ kind, failed }: { readonly kind: ChainKind; readonly failed: boolean }): Look {
  if (failed && kind === 'prerequisite') return 'late';
  return failed && kind === 'start' ? 'failed' : chainLooks[kind];
}

const chainLooks: Readonly<Record<ChainKind, Look>> = {
  prepare: 'pause',
  prerequisite: 'wait',
  stable: 'stable',
  gate: 'pause',
  queue: 'queued',
  pause: 'pause',
  stagger: 'pause',
  requires: 'wait',
  queued: 'queued',
  start: 'start',
  backoff: 'pause',
  readiness: 'readiness',
  lost: 'late',
  stop: 'stop',
  settle: 'stable',
  muster: 'pause',
  finish: 'pause',
};
