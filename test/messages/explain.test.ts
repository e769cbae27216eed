import { expect, test } from 'vitest';
import { codesOfSystemdResults } from '../../src/messages/explain.ts';
import { whyDown } from '../../src/systemd/failures.ts';

test.each([...codesOfSystemdResults])('the result %s leads to the same code as in a report: %s', (result, code) => {
  const exit = { activeState: 'failed', subState: 'failed', result, exitStatus: null, signal: null };
  expect(whyDown('db.service', exit).code).toBe(code);
});
