import { expect, test } from 'vitest';
import { isLocalNetworkFailure } from '../../src/lib/reason-code.ts';
import { toNetworkFailure } from '../../src/system/host/network/network.ts';

test.each([
  ['ENETUNREACH', true],
  ['EAI_AGAIN', true],
  ['ECONNREFUSED', false],
  ['EHOSTUNREACH', false],
])('%s says nothing about the remote host: %s', (code, isLocal) => {
  const { reasonCode } = toNetworkFailure(Object.assign(new Error('failed'), { code }));
  expect(isLocalNetworkFailure(reasonCode)).toBe(isLocal);
});
