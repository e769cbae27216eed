import { expect } from 'vitest';
import { formatDuration } from '../../../src/lib/duration.ts';
import type { Report } from '../../../src/report/json-report.ts';
import { findCriticalChain, type CriticalChainSegment } from '../../../src/report/timing/critical-chain.ts';

/** `0-2100 ring0, 2.1s: why`; asserts that the whole run is covered. */
export function chainOf(report: Report): string[] {
  const chain = findCriticalChain(report);
  const bounds = chain.flatMap(({ from, to }) => [from, to]);
  expect([0, ...bounds, report.durationMs]).toEqual([0, ...bounds, report.durationMs].toSorted((a, b) => a - b));
  for (const [index, { from }] of chain.entries()) expect(from).toBe(chain[index - 1]?.to ?? 0);
  expect(chain.at(-1)?.to ?? 0).toBe(report.durationMs);
  return chain.map(segment => `${segment.from} ${segment.kind} ${describeSegment(segment)}`);
}

/** One segment in a line: `san, 1min 5s: not met yet: connection refused`. */
function describeSegment({ from, to, name, caption }: CriticalChainSegment): string {
  const took = formatDuration(to - from);
  return name === '' ? `${took}: ${caption}` : `${name}, ${took}: ${caption}`;
}
