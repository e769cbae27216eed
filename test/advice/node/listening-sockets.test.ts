import { expect, it } from 'vitest';
import { matchesSocketAddress, readListeningSockets } from '../../../src/advice/node/listening-sockets.ts';
import { askNode } from '../next-boot/support/running-node.ts';

const ss = 'ss --no-header --listening --numeric --processes';

it('compares whole ports', () => {
  expect(['*:80', '*:8080', '*:180'].map(address => matchesSocketAddress({ port: 80 }, address))).toEqual([
    true,
    false,
    false,
  ]);
});

it('tells streams from datagrams', async () => {
  const stdout = ['u_str', 'u_dgr'].map(type => `${type} LISTEN 0 1 /a 8 * 0 users:(("a",pid=7,fd=3))`).join('\n');
  const found = await askNode({ commands: { [`${ss} --unix`]: { stdout } } }, ({ ports, signal }) =>
    readListeningSockets('unix', ports.commands, signal),
  );
  expect(found.map(({ isStream }) => isStream)).toEqual([true, false]);
});
