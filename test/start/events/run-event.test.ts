import { expect, test } from 'vitest';
import { findRemedyForUnmeetablePrerequisite, type SavedFinding } from '../../../src/start/events/run-event.ts';

const finding: SavedFinding = {
  code: 'any',
  severity: 'error',
  message: 'it is masked',
  remedy: 'unmask it',
  prerequisite: 'san',
};

test('an error about a prerequisite gives the remedy for that prerequisite only', () => {
  expect(findRemedyForUnmeetablePrerequisite([finding], 'san')).toBe('it is masked; unmask it; then: muster up');
  expect(findRemedyForUnmeetablePrerequisite([finding], 'nas')).toBeUndefined();
});

test('a warning does not replace the usual advice', () => {
  expect(findRemedyForUnmeetablePrerequisite([{ ...finding, severity: 'warning' }], 'san')).toBeUndefined();
});
