import { expect, it } from 'vitest';
import { cibPath } from '../../../src/cluster/cib.ts';
import { cib, primitive } from '../support/cib.ts';
import { merged, nextBootOf, type Setup } from '../../outlook/support/running-node.ts';

const resources = [
  primitive('fs', 'ocf:heartbeat:Filesystem', { device: '/dev/sdb', directory: '/srv/www/' }),
  primitive('vg', 'ocf:heartbeat:LVM-activate', { vgname: 'shared' }),
  primitive('pool', 'ocf:heartbeat:ZFS', { pool: 'tank' }),
];
const lvm: Setup = {
  files: { '/etc/lvm/lvm.conf': '' },
  commands: { lvmconfig: { exitCode: 5 }, '…pv_name': { stdout: '/dev/sdc' }, vgs: { stdout: '  enabled\n' } },
};
const cached = (name: string): Setup => ({
  enabled: ['zfs-import-cache.service', 'zfs-import-scan.service'],
  files: { '/etc/zfs/zpool.cache': `\0\0\0\x04${name}` },
});

it.each<[string, string | undefined, Setup]>([
  ['the folder in fstab', 'mount /srv/www', { files: { '/etc/fstab': 'nas:/a /srv/www nfs defaults' } }],
  [
    'the disk under another name',
    'mount /mnt',
    { files: { '/etc/fstab': 'LABEL=www /mnt xfs nofail' }, realPaths: { '/dev/disk/by-label/www': '/dev/sdb' } },
  ],
  ['a line with noauto', undefined, { files: { '/etc/fstab': '/dev/sdb /srv/www xfs noauto' } }],
  ['the defaults of LVM', 'activate the volume group shared', lvm],
  [
    'a list of other groups',
    undefined,
    merged(lvm, { commands: { lvmconfig: { stdout: 'auto_activation_volume_list=["root"]' } } }),
  ],
  ['a group without autoactivation', undefined, merged(lvm, { commands: { vgs: {} } })],
  [
    'a group on a disk of the cluster',
    undefined,
    merged(lvm, { commands: { '…pv_name': { stdout: '/dev/zvol/tank/a' } } }),
  ],
  ['the scan of ZFS', 'import the pool tank', { enabled: ['zfs-import-scan.service'] }],
  ['the pool in the cache', 'import the pool tank', cached('tank')],
  ['another pool in the cache', undefined, cached('root')],
])('with %s, the boot would %s', async (_, deed, setup) => {
  const { unknown } = await nextBootOf(merged({ files: { [cibPath]: cib(resources.join('')) } }, setup));
  expect(/the boot would (.*?),/.exec(unknown.join())?.[1]).toBe(deed);
});
