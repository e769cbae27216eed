import { expect, test } from 'vitest';
import { describeCrashes } from '../../../src/checks/cluster/node-evidence.ts';

test('warns only from the second crash in a row', () => {
  expect(describeCrashes(1, undefined)).toBeUndefined();
  expect(describeCrashes(2, undefined)?.code).toBe('crashes-in-a-row');
});

test('advises a limit on crashes only if the file has none', () => {
  expect(describeCrashes(2, undefined)?.remedy).toContain('add `rejoin:');
  expect(describeCrashes(2, 5)?.remedy).toContain('more than 5');
});
