import { expect, test } from 'vitest';
import { failureOf } from '../../src/host/network.ts';
import { isBlind } from '../../src/lib/reason-code.ts';

test.each([
  ['ENETUNREACH', true],
  ['EAI_AGAIN', true],
  ['ECONNREFUSED', false],
  ['EHOSTUNREACH', false],
])('%s says nothing about the remote host: %s', (code, isLocal) => {
  const { reasonCode } = failureOf(Object.assign(new Error('failed'), { code }));
  expect(isBlind(reasonCode)).toBe(isLocal);
});
