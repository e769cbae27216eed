import { expect, it } from 'vitest';
import { clone, service } from '../../../support/cib-configuration.ts';
import { primitive } from '../../support/cib.ts';
import { avoiding, file, fs, site, together, unitFile, verdictOn, type Row } from '../support/resource-site.ts';
import type { Setup } from '../support/running-node.ts';

const harms = 'boot-takes-storage';
const fstab = (line: string): Setup => file('/etc/fstab', line);
const noauto = fstab('/dev/sdb /srv xfs noauto');
const mountUnit = unitFile('[Mount]\nWhat=/dev/sdb', 'mnt.mount');
const wantedBy = (name: string): Setup => ({ enabled: [name], units: { [name]: { wants: ['srv.mount'] } } });
const login = primitive('login', 'ocf:heartbeat:iscsi', { target: 'iqn.a' });
const drbd = primitive('drbd', 'ocf:linbit:drbd', { drbd_resource: 'r0' });

it.each<Row>([
  ['its folder in fstab', harms, fstab('nas:/a /srv/ nfs defaults')],
  ['its folder behind a link', harms, fstab('nas:/a /data nfs defaults'), { symlinks: { '/srv': 'data' } }],
  [
    'its disk under another name',
    harms,
    fstab('LABEL=www /mnt xfs nofail'),
    { symlinks: { '/dev/disk/by-label/www': '../../sdb' } },
  ],
  ['other lines', 'starts', fstab('/dev/sdc /mnt xfs nofail\nnas:/a /srv2 nfs nofail')],
  ['noauto', 'starts', noauto],
  ['an automount', harms, fstab('/dev/sdb /srv xfs noauto,x-systemd.automount')],
  ['noauto and a unit that pulls it in', harms, noauto, wantedBy('backup.service')],
  ...['local-fs.target', 'remote-fs.target', 'dev-sdb.device'].map((name): Row => [
    `noauto and an outdated ${name}`,
    'starts',
    noauto,
    wantedBy(name),
  ]),
  ['an enabled mount unit', harms, mountUnit, { enabled: ['mnt.mount'] }],
  ['a disabled mount unit', 'starts', mountUnit],
  ['a line for a device of the cluster', 'unknown', site(drbd + fs), fstab('/dev/drbd0 /srv xfs nofail')],
  ['a line for a disk that the cluster logs in to', 'unknown', site(login + fs), fstab('/dev/sdb /srv xfs nofail')],
  ['no peer that may run it', 'unknown', site(fs, avoiding('fs', 'n2')), fstab('/dev/sdb /srv xfs nofail')],
  ['a clone', 'starts', site(fs, { resources: clone('both', fs) }), fstab('/dev/sdb /srv xfs nofail')],
  [
    'a disabled group',
    'starts',
    site(service('first', { 'target-role': 'Stopped' }) + fs),
    fstab('/dev/sdb /srv xfs nofail'),
  ],
])('a file system with %s: %s', async (_, verdict, ...setups) => {
  expect(await verdictOn(site(fs), ...setups)).toBe(verdict);
});

const volumes = (mode = ''): string =>
  primitive('vg', 'ocf:heartbeat:LVM-activate', { vgname: 'shared', vg_access_mode: mode });
const vgs = (field: string, stdout: string, exitCode = 0): Setup => ({
  commands: { [`vgs --readonly --foreign --noheadings -o ${field} shared`]: { stdout, exitCode, stderr: stdout } },
});
const list = (name: string, stdout = ''): Setup => ({
  commands: { [`lvmconfig activation/${name}`]: { stdout, exitCode: stdout ? 0 : 5 } },
});
const unseen = vgs('pv_name', '', 5);
const lvm = together(
  site(volumes()),
  file('/etc/lvm/lvm.conf'),
  list('volume_list'),
  list('auto_activation_volume_list'),
  vgs('pv_name', ' /dev/sdc'),
  vgs('vg_autoactivation', ' enabled'),
  vgs('vg_systemid', '  \n'),
);

it.each<Row>([
  ['the defaults', harms],
  ['the older agent', harms, site(primitive('vg', 'ocf:heartbeat:LVM', { volgrpname: 'shared' }))],
  ['lvmlockd', 'starts', site(volumes('lvmlockd'))],
  ['clvmd', 'starts', site(volumes('clvmd'))],
  ['a system id', 'starts', vgs('vg_systemid', '  n2')],
  ['other groups to activate', 'starts', list('auto_activation_volume_list', '["shared2"]')],
  ['other groups allowed', 'starts', list('volume_list', '["root"]')],
  ['its name in a list', harms, list('volume_list', '["shared"]')],
  ['one of its volumes in a list', harms, list('volume_list', '["shared/data"]')],
  ['no autoactivation', 'starts', vgs('vg_autoactivation', '')],
  ['an old LVM', harms, vgs('vg_autoactivation', 'Unrecognised field', 5)],
  ['an error about its switch', 'unknown', vgs('vg_autoactivation', 'error', 5)],
  ['no disk here', 'unknown', unseen],
  ['no disk here, after an address', 'unknown', unseen, site(primitive('ip', 'ocf:heartbeat:IPaddr2') + volumes())],
  ['no disk here, after DRBD', 'limit', unseen, site(drbd + volumes())],
  ['no disk on a node that it avoids', 'starts', unseen, site(volumes(), avoiding('vg', 'n1'))],
  ['a disk that the cluster logs in to', 'starts', site(login + volumes())],
  ['a login for later resources', harms, site(volumes() + login)],
  ['a disk of OpenStack', 'starts', site(primitive('disk', 'ocf:heartbeat:openstack-cinder-volume') + volumes())],
  ['an error about its disks', 'unknown', vgs('pv_name', '', 3)],
  ['a disk of the cluster', 'starts', site(drbd + volumes()), vgs('pv_name', '/dev/drbd0')],
])('a volume group with %s: %s', async (_, verdict, ...setups) => {
  expect(await verdictOn(lvm, ...setups)).toBe(verdict);
});

const cached = (name: string): Setup =>
  file('/etc/zfs/zpool.cache', `\0\0\0${String.fromCharCode(name.length)}${name}`);

it.each<Row>([
  ['no import', 'starts'],
  ['the scan', 'unknown', { enabled: ['zfs-import-scan.service'] }],
  ['its name in the cache', 'unknown', cached('tank'), { enabled: ['zfs-import-cache.service'] }],
  ['a cache that nothing imports', 'starts', cached('tank'), { enabled: ['zfs-import-scan.service'] }],
  ['another name in the cache', 'starts', cached('tank2'), { enabled: ['zfs-import-cache.service'] }],
])('a pool with %s: %s', async (_, verdict, ...setups) => {
  expect(await verdictOn(site(primitive('pool', 'ocf:heartbeat:ZFS', { pool: 'tank' })), ...setups)).toBe(verdict);
});
