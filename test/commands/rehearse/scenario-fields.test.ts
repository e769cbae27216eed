import { expect, test } from 'vitest';
import { scenarioFileSchema } from '../../../src/commands/rehearse/scenario-fields.ts';

test.each([
  ['9s', true],
  ['never', true],
  ['5s', false],
])('a bus that is lost at 5s may be back at %s: %s', (back, isValid) => {
  expect(scenarioFileSchema.safeParse({ scenario: 1, bus: { lost: '5s', back } }).success).toBe(isValid);
});
