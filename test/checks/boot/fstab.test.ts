import { expect, it } from 'vitest';
import { cibPath } from '../../../src/cluster/cib.ts';
import { cib, primitive } from '../support/cib.ts';
import { answerOf, type Setup } from '../../outlook/support/running-node.ts';

const line = (text: string, more = {}): Setup => ({
  files: { '/etc/fstab': text, '/run/udev/control': '', ...more },
  commands: { '…defautls': { exitCode: 32 } },
});
const drbd = { '/dev/drbd0': '', [cibPath]: cib(primitive('data', 'ocf:linbit:drbd', { drbd_resource: 'r0' })) };
const stops = 'mount-not-at-boot';

it.each<[string, string, Setup]>([
  ['a tmpfs', 'starts', line('tmpfs /srv/a tmpfs defaults')],
  ['a typo in its options', stops, line('tmpfs /srv/a tmpfs defautls')],
  ['that typo with nofail', 'starts', line('tmpfs /srv/a tmpfs defautls,nofail')],
  ['a typo for bind', stops, line('/a /srv/a none bnid')],
  ['a missing image', stops, line('/root/a.iso /mnt iso9660 loop')],
  ['a missing disk that another unit wants', 'starts', line('/dev/sdx /srv/a xfs x-systemd.wanted-by=a.service')],
  ['an image that is there', 'starts', line('/root/a.iso /mnt iso9660 loop', { '/root/a.iso': '' })],
  ['a missing disk', stops, line('/dev/sdx /srv/a xfs defaults')],
  ['one that local-fs.target requires', stops, line('/dev/sdx /srv/a xfs x-systemd.required-by=local-fs.target')],
  ['a device of the cluster', stops, line('/dev/drbd0 /srv/a ext4 defaults', drbd)],
  [
    'a new disk that no boot has mounted',
    'unknown',
    { ...line('/dev/sdb /srv/a xfs defaults', { '/dev/sdb': '' }), changed: ['/etc/fstab'] },
  ],
])('%s: %s', async (_, answer, setup) => {
  expect(await answerOf(setup)).toBe(answer);
});
