import { expect, test } from 'vitest';
import { suggestSkipCommand } from '../../../src/engine/ending.ts';
import { findUnskippablePrerequisites } from '../../../src/checks/file/needed-by-daemons.ts';
import { factsWith } from '../support/looked.ts';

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
