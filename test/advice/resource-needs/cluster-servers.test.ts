import { describe, expect, it } from 'vitest';
import { cibPath } from '../../../src/cluster/pacemaker/cib.ts';
import { lun, ocf, onDevice } from '../../commands/init/support/resources.ts';
import { sites, type Site } from '../../commands/init/support/sites.ts';
import { nothing, requireStorage, written } from '../../commands/init/support/written.ts';
import { cib, primitive } from '../support/cib.ts';

describe('a server that is part of the cluster', () => {
  const resources = [
    ocf('vip', 'IPaddr2', { ip: '10.77.0.100' }),
    ocf('ost', 'Filesystem', { device: '/dev/drbd0', directory: '/ost', fstype: 'lustre' }),
    ...['nfs-server', 'glusterd', 'ceph-mon@n1'].map((unit, place) => primitive(`server${place}`, `systemd:${unit}`)),
  ].join('');
  const site = (line: string): Partial<Site> => ({
    links: { eth0: ['10.77.0.11'], ib0: ['10.70.0.11'] },
    names: { 'vip.example.com': ['10.77.0.100'], nas: ['10.9.0.9'] },
    files: {
      '/etc/corosync/corosync.conf': sites['fencing']?.files['/etc/corosync/corosync.conf'] ?? '',
      '/etc/hosts': '10.77.0.100 NFS-VIP\n',
      '/etc/fstab': line,
    },
  });

  it.each([
    'nfs-vip:/export /mnt/x nfs _netdev,nofail',
    'vip.example.com:/export /mnt/x nfs4 _netdev',
    '//nfs-vip/share /mnt/x cifs _netdev',
    'n2:/export /mnt/x nfs _netdev',
    'localhost:/vol /mnt/x glusterfs _netdev',
    '10.77.0.12:vol /mnt/x glusterfs _netdev',
    '10.70.0.12@o2ib:10.70.0.13@o2ib:/fs1 /mnt/x lustre _netdev',
    '10.9.0.1:6789,10.70.0.11:6789:/ /mnt/x ceph _netdev',
  ])('is left out: %s', async line => {
    const file = await written(resources, site(line));
    expect(file).toMatchObject(nothing);
    expect(file.text).toContain('/mnt/x is left out, because Pacemaker runs its server.');
  });

  it.each(['n2:/export /mnt/x nfs _netdev', 'n1:/vol /mnt/x glusterfs _netdev'])(
    'is awaited if no resource runs it: %s',
    async line => {
      expect((await written('', site(line))).text).toContain('mnt-x: {');
    },
  );

  it('is never required, because an unknown agent may run it', async () => {
    const onPeer = ocf('fs', 'Filesystem', { device: 'n2:/x', directory: '/x', fstype: 'nfs' });
    expect(await written(onPeer, site(''), requireStorage)).toMatchObject({
      required: [],
      optional: [{ tcp: 'n2:2049' }],
    });
  });

  it('is not any other server', async () => {
    const { optional } = await written(resources, site('nas:/x /mnt/x nfs _netdev'));
    expect(optional).toMatchObject([{ tcp: 'nas:2049' }, { unit: 'mnt-x.mount' }]);
  });

  it('may hide behind a name that does not resolve, which the file says', async () => {
    const onUnknown = ocf('fs', 'Filesystem', { device: 'gone:/x', directory: '/x', fstype: 'nfs' });
    const { required, text } = await written(onUnknown, site(''), requireStorage);
    expect(required).toEqual([]);
    expect(text).toContain('This file may be incomplete: gone: no address found');
  });
});

describe('a file system whose servers use a network that the cluster does not name', () => {
  const lustre = '10.70.0.1@o2ib:/fs1 /mnt/x lustre _netdev';
  const gluster = '10.70.0.1:/vol /mnt/x glusterfs _netdev';
  const vip = ocf('vip', 'IPaddr2', { ip: '10.77.0.100' });
  const client = ocf('fs', 'Filesystem', { device: '10.70.0.1@o2ib:/fs2', directory: '/fs2', fstype: 'lustre' });

  it.each([
    ['Lustre beside its agent', lustre, primitive('ost', 'ocf:lustre:Lustre'), true],
    ['Lustre beside another client', lustre, client, false],
    ['Lustre beside a local file system', lustre, onDevice(lun), false],
    ['Gluster beside its daemon', gluster, primitive('d', 'systemd:glusterd'), true],
    ['Gluster beside its volume', gluster, primitive('v', 'ocf:glusterfs:volume'), true],
    ['Gluster without either', gluster, '', false],
  ])('%s', async (_, line, resource, isLeftOut) => {
    const { text } = await written(vip + resource, { files: { '/etc/fstab': line } });
    expect(text.includes('/mnt/x is left out, because Pacemaker runs its server')).toBe(isLeftOut);
  });
});

it.each<[string, Record<string, string[]>]>([
  ['one of its addresses is a floating one', { nas: ['10.9.0.9', '10.77.0.100'] }],
  ['it has the address that /etc/hosts gives a peer', { nas: ['10.20.0.11'] }],
])('a server belongs to the cluster if %s', async (_, names) => {
  const files = {
    ...sites['nfs-server']!.files,
    [cibPath]: cib(ocf('vip', 'IPaddr2', { ip: '10.77.0.100' }) + ocf('nfs', 'nfsserver')),
    '/etc/fstab': 'nas:/x /mnt/x nfs _netdev',
  };
  expect((await written('', { names, files })).text).toContain('/mnt/x is left out, because Pacemaker runs its server');
});
