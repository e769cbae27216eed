/** Cases that only repeat on other Debian releases take turns in `npm run test:full`. The contracts always run on all. */
import { basename } from 'node:path';
import { crc32 } from 'node:zlib';
import { expect } from 'vitest';
import type { Suite } from './debian-tree.ts';

/** Returns the release whose turn it is. Each file begins its round elsewhere, so that one run still meets every release. */
export function pickSuitesForTurn(
  candidates: readonly Suite[],
  turn = Number(process.env['MUSTER_TURN']),
): readonly Suite[] {
  if (!Number.isInteger(turn)) return candidates;
  const file = basename(expect.getState().testPath ?? '');
  const index = Math.abs(crc32(file) + turn) % candidates.length;
  return candidates.slice(index, index + 1);
}
