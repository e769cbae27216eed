import { expect, it } from 'vitest';
import { parseCorosyncNodes } from '../../../../src/cluster/corosync-conf.ts';
import { findLocalNodeByHostname, resolveHostAddresses } from '../../../../src/prerequisites/shared/corosync/nodes.ts';
import { three } from '../../explanations/peers.ts';
import { createWorld } from '../../support/world.ts';

it('finds the node that has the name of this host', async () => {
  const world = createWorld();
  world.files.put('/proc/sys/kernel/hostname', { text: 'n2\n' });
  expect(await findLocalNodeByHostname(parseCorosyncNodes(three), world)).toMatchObject({ name: 'n2' });
});

it.each([
  ['FD00:0::1', ['fd00::1']],
  ['n2', []],
])('without a name server, resolves %s to %j', async (name, expected) => {
  const world = createWorld();
  world.network.setName('n2', 'silent');
  expect(await world.clock.run(resolveHostAddresses(name, 1000, world, new AbortController().signal))).toEqual(
    expected,
  );
});
