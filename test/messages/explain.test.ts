import { expect, test } from 'vitest';
import { codesBySystemdResult } from '../../src/messages/explain.ts';
import { explainUnitDown } from '../../src/systemd/failures.ts';

test.each([...codesBySystemdResult])('the result %s leads to the same code as in a report: %s', (result, code) => {
  const exit = { activeState: 'failed', subState: 'failed', result, exitStatus: null, signal: null };
  expect(explainUnitDown('db.service', exit).code).toBe(code);
});
