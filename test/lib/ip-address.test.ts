import { expect, test } from 'vitest';
import { canonicalizeIpAddress, computeNetworkAddress } from '../../src/lib/ip-address.ts';

test('shortens an IPv6 address', () => {
  expect(canonicalizeIpAddress('FD00:0:0::01')).toBe('fd00::1');
});

test.each(['10.0.0.256', '10.0.0.01', 'fe80::1%eth0', 'nas'])('%s has no canonical form', text => {
  expect(canonicalizeIpAddress(text)).toBeUndefined();
});

test.each([
  ['10.9.7.5', 22, '10.9.4.0'],
  ['fd00:1:2:3::5', 48, 'fd00:1:2::'],
])('%s/%i is in the network %s', (address, prefixLength, network) => {
  expect(computeNetworkAddress(address, prefixLength)).toBe(network);
});
