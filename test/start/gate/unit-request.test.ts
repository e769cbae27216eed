import { expect, test } from 'vitest';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { lateBy, waitsForData } from './support/boot.ts';

const [tunnel, keys, spare, exporter] = ['tunnel.service', 'keys.service', 'spare.service', 'exporter.service'];
const file = waitsForData('services: [tunnel, corosync, pacemaker]');

test.each<{ what: string; rival: string; links: Partial<VirtualUnit>; active: string[] }>([
  { what: 'stops a unit that conflicts with it', rival: tunnel, links: {}, active: [tunnel] },
  { what: 'does so for its requirement', rival: keys, links: { requires: [keys] }, active: [tunnel, keys] },
  { what: 'does so without a later unit', rival: tunnel, links: { wants: [exporter] }, active: [tunnel] },
  { what: 'does not for that later unit', rival: exporter, links: { wants: [exporter] }, active: [tunnel, spare] },
])('a first service $what', async ({ rival, links, active }) => {
  const node = await lateBy(200_000, {
    file,
    enabled: [{ name: tunnel, ...links }],
    gated: [tunnel],
    units: [
      { name: keys, after: [tunnel] },
      { name: exporter, after: [pacemaker] },
      { name: spare, conflicts: [rival] },
    ],
  });
  node.systemctl(100_000, 'start', spare);
  await node.run('up');
  expect(node.world.systemd.activeUnits([tunnel, keys, spare, pacemaker])).toEqual([...active, pacemaker]);
});
