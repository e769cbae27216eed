import { expect, test } from 'vitest';
import { findUnskippablePrerequisites } from '../../../src/advice/file/needed-by-daemons.ts';
import { suggestSkipCommand } from '../../../src/start/run/ending.ts';
import { factsWith } from '../support/node-facts.ts';

const offer = 'to start without it: muster skip disk';

test.each([
  ['a unit that corosync requires', 'unit: disk', ['disk.service'], ''],
  ['another unit', 'unit: disk', [], offer],
  ['the only disk of sbd', 'device: /dev/sdx', ['sbd.service'], ''],
  ['that disk while sbd is disabled', 'device: /dev/sdx', [], offer],
  ['the kind sbd', 'sbd: disks', [], ''],
])('whether muster offers to skip %s', async (_, entry, requires, advice) => {
  const node = factsWith({
    file: `prerequisites: { disk: { ${entry} } }`,
    units: { 'corosync.service': { requires }, 'disk.service': { activeState: 'inactive' } },
    files: { '/etc/default/sbd': 'SBD_DEVICE=/dev/sdx\n' },
  });
  const [kind = ''] = entry.split(':');
  expect(suggestSkipCommand([{ name: 'disk', kind }], await findUnskippablePrerequisites(node))).toBe(advice);
});
