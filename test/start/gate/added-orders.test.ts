import { expect, test } from 'vitest';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import { generatedDropInPath } from '../../../src/system/muster-units.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { boot } from './support/boot.ts';

const hanging: VirtualUnit = { name: 'sync.service', after: [pacemaker], starts: [{ takes: 80_000 }] };
const slow: VirtualUnit = { name: 'slow.service', starts: [{ takes: 50_000 }] };

test.each([
  { own: [], before: '', startsAt: 10 },
  { own: [slow.name], before: '', startsAt: 50 },
  { own: [hanging.name], before: '', startsAt: 80 },
  { own: [], before: 'web.service', startsAt: 80 },
])(
  'after a start that muster has given up, a service keeps only its own orders: %j',
  async ({ own, before, startsAt }) => {
    const web: VirtualUnit = { name: 'web.service', after: [pacemaker, hanging.name, ...own] };
    const node = await boot({
      file: 'version: 1\nservices: [corosync, pacemaker, { unit: sync, required: false, startTimeout: 10s }, web]\n',
      gated: [hanging.name, web.name],
      enabled: [hanging, slow, web],
    });
    const { files } = node.world.host;
    files.put(generatedDropInPath(web.name), { text: `[Unit]\nAfter=${pacemaker} ${hanging.name}\n` });
    files.put((await node.ports.systemd.unit(web.name)).fragmentPath, { text: `[Unit]\nAfter=${own.join(' ')}\n` });
    files.put((await node.ports.systemd.unit(hanging.name)).fragmentPath, { text: `[Unit]\nBefore=${before}\n` });
    await node.run('up');
    expect(node.startsOf(web.name).map(time => 10 * Math.floor(time / 10_000))).toEqual([startsAt]);
  },
);
