import { describe, expect, it } from 'vitest';
import { prerequisiteKinds } from '../../../../src/prerequisites/spec.ts';
import { addresses } from '../../explanations/network.ts';
import { testExplanations } from '../../support/explain.ts';

describe('address: explanations', () => testExplanations(addresses));

it.each([
  ['10.77.0.11', '10.77.0.11'],
  ['FE80:0::1%eth0', 'fe80::1%eth0'],
  ['FD00:0:0:0::11', 'fd00::11'],
  ['::ffff:10.0.0.1', '::ffff:a00:1'],
])('reads the address %s', (input, address) =>
  expect(prerequisiteKinds.address.schema.parse({ address: input })).toEqual({ address }),
);

it.each([
  [{ address: '10.77.0.0/24' }, '`10.77.0.0/24` is a network'],
  [{ address: '10.77.0' }, '`10.77.0` is not an IP address'],
  [{ address: '10.77.0.256' }, 'is not an IP address'],
  [{ address: '10.77.0.011' }, 'is not an IP address'],
  [{ address: 'node1' }, 'is not an IP address'],
  [{ address: '10.77.0.11%eth0' }, 'is not an IP address'],
])('refuses %j', (input, message) => {
  const result = prerequisiteKinds.address.schema.safeParse(input);
  expect(result.error?.issues.map(issue => issue.message)).toEqual([expect.stringContaining(message)]);
});
