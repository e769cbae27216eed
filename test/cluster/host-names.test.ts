import { expect, test } from 'vitest';
import { resolveHostWithoutDns } from '../../src/cluster/host-names.ts';

test.each([
  ['N1', ['10.0.0.1']],
  ['n2', []],
  ['fe80::1%2', ['fe80::1']],
])('%s resolves to %j without DNS', (host, addresses) => {
  expect(resolveHostWithoutDns(host, '10.0.0.1 n1 # n2\n10.0.0.10 n10\n')).toEqual(addresses);
});
