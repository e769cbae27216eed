import { expect, test } from 'vitest';
import { codesBySystemdResult } from '../../../src/lib/messages/explain-texts.ts';
import { explainUnitDown } from '../../../src/system/systemd/down-reasons.ts';

test.each([...codesBySystemdResult])('the result %s leads to the same code as in a report: %s', (result, code) => {
  const exit = { activeState: 'failed', subState: 'failed', result, exitStatus: null, signal: null };
  expect(explainUnitDown('db.service', exit).code).toBe(code);
});
