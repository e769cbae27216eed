import { expect, test } from 'vitest';
import { findMountForPath, parseKernelMounts } from '../../../../src/system/host/files/mounts.ts';

const mounts = parseKernelMounts(String.raw`2 1 0:2 / /run rw - tmpfs tmpfs rw
1 0 0:1 / / rw - nfs4 nas:/root rw
3 1 8:3 / /srv/my\040data rw shared:1 - xfs /dev/sda3 rw
4 1 0:4 / /nas/hidden rw - tmpfs tmpfs rw
5 1 0:5 / /nas rw - nfs4 nas:/export rw
6 5 8:6 / /nas/disk rw - ext4 /dev/sda6 rw
7 1 0:7 / /net rw - autofs /etc/auto.net rw,indirect
8 1 0:8 / /later rw - autofs systemd-1 rw,direct
9 1 0:9 / /boot rw - autofs systemd-1 rw,direct
10 9 8:10 / /boot rw - vfat /dev/sda10 rw
11 1 0:11 / /proc/sys/fs/binfmt_misc rw - autofs systemd-1 rw,direct
12 1 0:12 / /new rw - newfs none rw
13 1 0:13 / /usr ro - nfs4 nas:/usr ro
14 13 0:14 / /usr/local ro - nfs4 nas:/local ro
`);

test.each([
  ['/etc/hosts', 'system', '0:1'],
  ['/nasty', 'system', '0:1'],
  ['/usr/sbin/corosync', 'system', '0:13'],
  ['/usr/local/bin', 'remote', '0:14'],
  ['/run/ready', 'system', '0:2'],
  ['/srv/my data/ready', 'disk', '8:3'],
  ['/nas', 'remote', '0:5'],
  ['/nas/hidden/file', 'remote', '0:5'],
  ['/nas/disk/file', 'remote', '8:6'],
  ['/net/first/file', 'remote', '0:7/first'],
  ['/later/file', 'remote', '0:8'],
  ['/boot/file', 'disk', '8:10'],
  ['/proc/sys/fs/binfmt_misc', 'system', '0:11'],
  ['/new/file', 'remote', '0:12'],
])('%s is on a %s mount', (path, backing, id) => {
  expect(findMountForPath(path, mounts)).toMatchObject({ backing, id });
});
