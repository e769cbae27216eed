import { expect, it } from 'vitest';
import { hostAndPort, nameOrIPv4, noAnswer, readHostAndPort, unanswered } from '../../src/kinds/network.ts';

it.each(['nas:2049', '10.9.0.1:3260', '[fe80::1%eth1]:22'])('formats %s as it has parsed it', text => {
  expect(hostAndPort(readHostAndPort(text)!)).toBe(text);
});

it('does not take an incomplete IPv4 address for a host name', () => {
  expect(nameOrIPv4('10.9.1')).toBeUndefined();
});

it('names the host without its port in the remedy for a silent server', () => {
  expect(unanswered('nas:2049', noAnswer, 'nas').hint).toMatch(/^nas is down/);
});
