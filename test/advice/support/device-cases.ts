/** Findings about devices, addresses and links that the cluster itself brings up, by whichever name they are waited for. */
import type { Case } from './case.ts';
import { cib, primitive } from './cib.ts';

const resources = (...list: readonly string[]) => ({ '/var/lib/pacemaker/cib/cib.xml': cib(list.join('')) });

export const deviceCases: Case[] = [
  {
    when: 'volumes that the cluster activates, by both their names',
    file: 'prerequisites: { a: { path: /dev/data-vg/lv }, b: { path: /dev/mapper/data--vg-lv }, c: { path: /dev/data-vg/other } }',
    files: resources(primitive('lvm', 'ocf:heartbeat:LVM-activate', { vgname: 'data-vg', lvname: 'lv' })),
    found: ['circular error: a', 'circular error: b'],
  },
  {
    when: 'a volume of a group that the cluster activates as a whole, by the name of the device mapper',
    file: 'prerequisites: { a: { device: /dev/mapper/vg0-data }, b: { device: /dev/mapper/vg0--old-data } }',
    units: { 'dev-mapper-vg0\\x2ddata.device': {}, 'dev-mapper-vg0\\x2d\\x2dold\\x2ddata.device': {} },
    files: resources(primitive('lvm', 'ocf:heartbeat:LVM-activate', { vgname: 'vg0' })),
    found: ['circular error: a waits for device /dev/mapper/vg0-data … only the cluster'],
  },
  {
    when: 'the device of DRBD that the cluster brings up, by its number, and one that it does not',
    file: 'prerequisites: { a: { device: /dev/drbd0 }, b: { device: /dev/drbd1 } }',
    units: { 'dev-drbd0.device': {}, 'dev-drbd1.device': {} },
    files: {
      ...resources(primitive('r0', 'ocf:linbit:drbd', { drbd_resource: 'r0' })),
      '/etc/drbd.d/r0.res': 'resource r0 {\n  device minor 0;\n}\n',
      '/etc/drbd.d/own.res': 'resource own {\n  device /dev/drbd1;\n}\n',
    },
    found: ['circular error: a waits for device /dev/drbd0 … only the cluster'],
  },
  {
    when: 'a device of DRBD, whose configuration does not tell whose it is',
    file: 'prerequisites: { a: { device: /dev/drbd0 } }',
    units: { 'dev-drbd0.device': {} },
    files: resources(primitive('r0', 'ocf:linbit:drbd', { drbd_resource: 'r0' })),
    found: ['circular error: a waits for device /dev/drbd0 … only the cluster'],
  },
  {
    when: 'what else the cluster brings up: arrays, encrypted disks, pools, addresses of clouds, links',
    file: `prerequisites:
  md: { path: /dev/md/data }
  raid: { path: /dev/md1 }
  luks: { path: /dev/mapper/secret }
  zvol: { path: /dev/zvol/tank/vm }
  six: { address: "fd00::10" }
  alias: { address: 10.77.0.101 }
  vlan: { link: eth0.7 }
  disk: { path: /dev/md2 }
`,
    files: resources(
      primitive('md', 'ocf:heartbeat:mdraid', { md_dev: '/dev/md/data /dev/md/more' }),
      primitive('raid', 'ocf:heartbeat:Raid1', { raiddev: '/dev/md1' }),
      primitive('luks', 'ocf:heartbeat:crypt', { encrypted_dev: '/dev/sdb', crypt_dev: 'secret' }),
      primitive('tank', 'ocf:heartbeat:ZFS', { pool: 'tank' }),
      primitive('six', 'ocf:heartbeat:IPv6addr', { ipv6addr: 'fd00::10/64' }),
      primitive('alias', 'ocf:heartbeat:gcp-vpc-move-vip', { alias_ip: '10.77.0.101/32' }),
      primitive('vlan', 'ocf:heartbeat:iface-vlan', { vlan_interface: 'eth0', vlan_id: '7' }),
    ),
    found: ['md', 'raid', 'luks', 'zvol', 'six', 'alias', 'vlan'].map(name => `circular error: ${name} waits for`),
  },
];
