import { expect, it } from 'vitest';
import {
  isAddressInCidr,
  parseCidr,
  parseStaticAddressing,
} from '../../../../src/advice/next-boot/network/saved-settings.ts';

it.each(['', '10.0.0.1/', '10.0.0.1/33', '10.0.0.1/024', '10.0.0.1/8 # a', '10.0.0.1 a', 'fd00::1/129'])(
  'refuses %j',
  text => {
    expect(parseCidr(text)).toBeUndefined();
  },
);

it.each([
  ['10.1.2.3/16', '10.0.0.9', [{ prefix: '10.1.0.0/16', via: '10.0.0.9' }], undefined],
  ['10.1.2.3', '0.0.0.0', [{ prefix: '10.1.2.3/32' }], undefined],
  ['FD00::1', '::', [{ prefix: 'fd00::1/128' }], undefined],
  ['', '10.0.0.9', [{ prefix: '0.0.0.0/0', via: '10.0.0.9' }], undefined],
  ['', 'fe80::1', [{ prefix: '::/0', via: 'fe80::1' }], undefined],
  ['', '', [], undefined],
  ['10.1.0/16', '10.0.0.9', [], '10.1.0/16'],
  ['10.1.0.0/16', 'router', [], 'router'],
])('reads the route to %j via %j', (destination, gateway, routes, unparsed) => {
  expect(parseStaticAddressing([], [[destination, gateway]])).toEqual({ addresses: [], routes, unparsed });
});

it.each([
  ['10.0.0.0/30', true],
  ['10.0.0.0/31', false],
  ['10.0.0.2', true],
  ['0.0.0.0/0', true],
  ['::/0', false],
  ['ipset:a', false],
])('10.0.0.2 is in %s: %s', (prefix, expected) => expect(isAddressInCidr('10.0.0.2', prefix)).toBe(expected));
