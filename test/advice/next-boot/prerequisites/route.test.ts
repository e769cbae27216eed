import { expect, it } from 'vitest';
import { forecastRoute } from '../../../../src/advice/next-boot/prerequisites/route.ts';
import { askNode } from '../support/running-node.ts';

it.each([
  ['kernel', { is: 'returns' }],
  ['bgp', { is: 'unknown', reason: 'a routing daemon sets the route 127.0.0.0/8 (proto bgp)' }],
])('judges a route by its origin: %s', async (protocol, expected) => {
  const setup = { routes: [{ dst: '127.0.0.0/8', dev: 'lo', protocol }] };
  expect(await askNode(setup, node => forecastRoute({ route: '127.0.0.0/8', table: 'main' }, node))).toEqual(expected);
});

it('makes no prediction for a route that does not exist now', async () => {
  const result = await askNode({}, node => forecastRoute({ route: '0.0.0.0/0', table: 'main' }, node));
  expect(result).toEqual({ is: 'unknown', reason: 'the route default does not exist' });
});
