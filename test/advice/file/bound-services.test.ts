import { expect, test } from 'vitest';
import { checkPrerequisitesBoundToDaemons } from '../../../src/advice/file/bound-services.ts';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import { factsWith } from '../support/node-facts.ts';

test.each([
  ['[store]', {}, 1],
  ['[{ tcp: "127.0.0.1:7000" }]', { before: [pacemaker] }, 1],
  ['[{ tcp: "127.0.0.1:7000" }]', {}, 0],
  ['[store]', { after: [pacemaker] }, 0],
])('with the entries %s, a bound service with %j gets %i warnings', async (entries, order, count) => {
  const node = factsWith({
    file: `prerequisites: ${entries}`,
    units: { 'store.service': { bindsTo: [pacemaker], ...order } },
  });
  expect(await checkPrerequisitesBoundToDaemons(node)).toHaveLength(count);
});
