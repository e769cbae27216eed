import { expect, it } from 'vitest';
import { readCachedNetworkLinks } from '../../../../src/advice/next-boot/network/current-links.ts';
import { askNode } from '../support/running-node.ts';

it('reads the interfaces once for a whole forecast', async () => {
  const [first, second] = await askNode({ links: { eth0: [] } }, async node => [
    await readCachedNetworkLinks(node),
    await readCachedNetworkLinks(node),
  ]);
  expect(first?.map(({ name }) => name)).toEqual(['lo', 'eth0']);
  expect(second).toBe(first);
});
