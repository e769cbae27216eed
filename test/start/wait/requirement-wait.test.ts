import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { lateBy } from '../gate/support/boot.ts';

const store = { name: 'store.service', type: 'simple', initially: 'active' } as const;

test.each([
  { startedAt: 210_500, code: 0, starts: [210_800] },
  { startedAt: 240_000, code: 3, starts: [] },
])('a wait that ends at 200 s gives $code if the repair ends at $startedAt ms', async ({ startedAt, code, starts }) => {
  const node = await lateBy(200_000, { units: [store], daemons: { pacemaker: { requires: [corosync, store.name] } } });
  node.systemctl(120_000, 'stop', store.name);
  node.systemctl(startedAt, 'start', store.name);
  expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([code, starts]);
});
