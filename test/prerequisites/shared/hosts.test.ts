import { expect, it } from 'vitest';
import {
  formatHostAndPort,
  networkFailureToObservation,
  noAnswerFailure,
  parseHostAndPort,
  parseHostnameOrIPv4,
} from '../../../src/prerequisites/shared/hosts.ts';

it.each(['nas:2049', '10.9.0.1:3260', '[fe80::1%eth1]:22'])('formats %s as it has parsed it', text => {
  expect(formatHostAndPort(parseHostAndPort(text)!)).toBe(text);
});

it('does not take an incomplete IPv4 address for a host name', () => {
  expect(parseHostnameOrIPv4('10.9.1')).toBeUndefined();
});

it('names the host without its port in the remedy for a silent server', () => {
  expect(networkFailureToObservation('nas:2049', noAnswerFailure, 'nas').hint).toMatch(/^nas is down/);
});
