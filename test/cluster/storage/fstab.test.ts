import { expect, it } from 'vitest';
import {
  getMountSourceDevice,
  isNoauto,
  parseFstab,
  parseMountServers,
  readFstab,
} from '../../../src/cluster/storage/fstab.ts';
import { files } from '../../advice/support/node.ts';

it('reads the lines that mount something, also with the line ends of Windows', () => {
  const text = '# comment\r\n\r\nUUID=1 none swap sw\r\n/dev/sdb\t/srv/my\\040data/ xfs noauto,auto 0 0\r\n';
  const mounts = parseFstab(text);
  expect(mounts).toMatchObject([{ source: '/dev/sdb', path: '/srv/my data', unit: 'srv-my\\x20data.mount' }]);
  expect(mounts.map(isNoauto)).toEqual([false]);
});

it.each([
  ['/dev/sdb1', '/dev/sdb1'],
  ['UUID="0af1"', '/dev/disk/by-uuid/0af1'],
  ['PARTLABEL=my data', '/dev/disk/by-partlabel/my\\x20data'],
  ['-L data', '/dev/disk/by-label/data'],
  ['tmpfs', undefined],
  ['/dev/null', undefined],
])('the device of %s is %s', (source, device) => {
  expect(getMountSourceDevice(source)).toBe(device);
});

it.each<[string, string, string[]]>([
  ['nas:/x', 'nfs4', ['nas 2049']],
  ['[fd00::7]:/x', '', ['fd00::7 2049']],
  ['//win/share', 'cifs', ['win 445']],
  ['10.0.0.1@o2ib:10.0.0.2@o2ib:/fs', 'lustre', ['10.0.0.1', '10.0.0.2']],
  ['mon1:6789,mon2:/', 'ceph', ['mon1', 'mon2']],
  ['g1:volume', 'glusterfs', ['g1']],
  ['/dev/disk/by-path/ip-10.9.0.1:3260-iscsi-iqn.t:/x', 'xfs', []],
  ['tank/db', 'zfs', []],
])('the servers of %s (%s) are %j', (source, type, servers) => {
  expect(parseMountServers({ source, type }).map(({ host, port = '' }) => `${host} ${port}`.trim())).toEqual(servers);
});

it('gives a mount point behind a symbolic link the path and unit that systemd uses', async () => {
  const node = files({
    '/etc/fstab': '/dev/sdb /data xfs\n/dev/sdc /new xfs\n',
    '/run/systemd/generator/srv-data.mount': '[Mount]\n# Canonicalized from /data\nWhere=/srv/data\n',
    '/run/systemd/generator/old.mount': '[Mount]\nWhere=/old\n',
  });
  expect(await readFstab(node)).toMatchObject([
    { path: '/srv/data', unit: 'srv-data.mount', linkedPath: '/data' },
    { path: '/new', unit: 'new.mount' },
  ]);
});
