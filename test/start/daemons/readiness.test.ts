import { expect, test } from 'vitest';
import { createNotReadyResult } from '../../../src/start/daemons/readiness.ts';

test('a daemon that is not ready counts as unmet, and keeps the code of its reason', () => {
  expect(createNotReadyResult('no DC', { reasonCode: 'no-dc' })).toEqual({
    status: 'unmet',
    reason: 'no DC',
    reasonCode: 'no-dc',
  });
});
