import { expect, test } from 'vitest';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import { generatedDropInPath } from '../../../src/system/muster-units.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { boot } from './support/boot.ts';

const hanging: VirtualUnit = { name: 'sync.service', after: [pacemaker], starts: [{ takes: 80_000 }] };
const slow: VirtualUnit = { name: 'slow.service', starts: [{ takes: 50_000 }] };

test.each([
  { own: [], startsAt: 10 },
  { own: [slow.name], startsAt: 50 },
  { own: [hanging.name], startsAt: 80 },
])('after a start that muster has given up, a service waits only for $own', async ({ own, startsAt }) => {
  const web: VirtualUnit = { name: 'web.service', after: [pacemaker, hanging.name, ...own] };
  const node = await boot({
    file: 'version: 1\nservices: [corosync, pacemaker, { unit: sync, required: false, startTimeout: 10s }, web]\n',
    gated: [hanging.name, web.name],
    enabled: [hanging, slow, web],
  });
  const { files } = node.world.host;
  files.put(generatedDropInPath(web.name), { text: `[Unit]\nAfter=${pacemaker} ${hanging.name}\n` });
  files.put((await node.ports.systemd.unit(web.name)).fragmentPath, { text: `[Unit]\nAfter=${own.join(' ')}\n` });
  await node.run('up');
  expect(node.startsOf(web.name).map(time => 10 * Math.floor(time / 10_000))).toEqual([startsAt]);
});
