import { expect, test } from 'vitest';
import { pacemaker } from '../../src/cluster/units.ts';
import { lateBy } from '../gate/support/boot.ts';
import type { VirtualUnit } from '../harnesses/simulation/unit.ts';

const file = 'version: 1\nprerequisites: { store: { unit: store, start: true }, data: { path: /srv/data } }\n';
const shelf: VirtualUnit = { name: 'shelf.service', before: ['store.service'], starts: [{ takes: 1000 }] };

test.each<Partial<VirtualUnit>>([
  { wants: [pacemaker], requires: [shelf.name] },
  { requires: [pacemaker, shelf.name], before: [pacemaker] },
])('a prerequisite with %j starts with its own dependency, and the cluster goes on waiting', async dependencies => {
  const node = await lateBy(20_000, { file, units: [shelf, { name: 'store.service', ...dependencies }] });
  await node.run('up');
  expect(node.startsOf('store.service')).toEqual([1000]);
  expect(node.startsOf(pacemaker)).toEqual([20_300]);
});
