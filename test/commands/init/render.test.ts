import { expect, test } from 'vitest';
import type { NodeInventory } from '../../../src/commands/init/node-inventory.ts';
import { renderProposedConfig } from '../../../src/commands/init/render.ts';

test.each([
  [Infinity, '{ mount: /srv/data }'],
  [30_000, '{ mount: /srv/data, timeout: 30s, required: false }'],
])('writes a prerequisite with the timeout %d as %s, below its reason', (limit, entry) => {
  const proposals = [{ name: 'data', fields: { mount: '/srv/data' }, limit, reason: 'for db' }];
  const parts = [{ heading: 'Storage.', proposals, taken: [] }];
  const inventory = { hostname: 'n1', unseen: [] } as unknown as NodeInventory;
  expect(renderProposedConfig({ parts, services: undefined, schemaPath: '' }, inventory)).toContain(
    `  # For db:\n  data: ${entry}\n`,
  );
});
