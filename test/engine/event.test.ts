import { expect, test } from 'vitest';
import { wayOut, type SavedFinding } from '../../src/engine/event.ts';

const finding: SavedFinding = {
  code: 'any',
  severity: 'error',
  message: 'it is masked',
  remedy: 'unmask it',
  prerequisite: 'san',
};

test('an error about a prerequisite gives the remedy for that prerequisite only', () => {
  expect(wayOut([finding], 'san')).toBe('it is masked; unmask it; then: muster up');
  expect(wayOut([finding], 'nas')).toBeUndefined();
});

test('a warning does not replace the usual advice', () => {
  expect(wayOut([{ ...finding, severity: 'warning' }], 'san')).toBeUndefined();
});
