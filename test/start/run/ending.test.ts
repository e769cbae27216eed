import { expect, test } from 'vitest';
import { getExitCodeForOutcome } from '../../../src/start/run/ending.ts';

test.each([
  ['ready', undefined, 0],
  ['degraded', undefined, 0],
  ['failed', undefined, 1],
  ['held', undefined, 3],
  ['broken', undefined, 4],
  ['late', undefined, 124],
  ['late', 'SIGINT', 124],
  ['interrupted', 'SIGINT', 130],
  ['interrupted', 'SIGTERM', 143],
  ['interrupted', 'shutdown', 143],
] as const)('%s, after %s: exit code %i', (outcome, cause, code) => {
  expect(getExitCodeForOutcome(outcome, cause)).toBe(code);
});
