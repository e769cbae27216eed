import { expect, it } from 'vitest';
import { createErrorToUnknownHandler, unmet } from '../../src/prerequisites/condition.ts';

it('leaves out the keys of a missing hint and reason code', () => {
  expect(unmet('it is down')).toStrictEqual({ status: 'unmet', reason: 'it is down' });
});

it('turns the error of a check into an unknown result', () => {
  expect(createErrorToUnknownHandler('/srv cannot be read')(new Error('EIO'))).toEqual({
    status: 'unknown',
    reason: '/srv cannot be read: EIO',
  });
});
