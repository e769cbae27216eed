import { describe, expect, it } from 'vitest';
import { primitive } from '../../findings/support/cib.ts';
import type { Site } from './support/sites.ts';
import { written, type Written } from './support/written.ts';

const automatic = 'node.startup = automatic\n';
const nothing = { required: [], optional: [], stopped: [] };
const [a, b, c] = ['/dev/disk/by-id/a', '/dev/disk/by-id/b', '/dev/mapper/c'];
const pool = primitive('pool', 'ocf:heartbeat:ZFS', { pool: 'tank' });

describe('sbd', () => {
  it.each(['/etc/default/sbd', '/etc/sysconfig/sbd'])('requires the disks of %s without copying them', async file => {
    const agent = primitive('fence', 'stonith:fence_sbd', { devices: `${a},${b}` });
    const site = { enabled: ['sbd.service'], files: { [file]: `SBD_DEVICE="${a} ; ${b};${c}"\n` } };
    expect(await written(agent, site)).toMatchObject({ required: [{ sbd: 'disks' }], optional: [] });
  });

  it.each<[string, Partial<Site>]>([
    ['has no disk', { enabled: ['sbd.service'], files: { '/etc/default/sbd': `#SBD_DEVICE=${a}\nSBD_DEVICE=""\n` } }],
    ['is not enabled', { disabled: ['sbd.service'], files: { '/etc/default/sbd': `SBD_DEVICE=${a}\n` } }],
  ])('needs nothing if it %s', async (_, site) => {
    expect(await written('', site)).toMatchObject(nothing);
  });

  it('takes the disks of external/sbd as optional', async () => {
    const agent = primitive('fence', 'stonith:external/sbd', { sbd_device: `${a};${b}` });
    expect(await written(agent)).toMatchObject({ required: [], optional: [{ device: a }, { device: b }] });
  });

  it('may start while one of its three iSCSI targets is down', async () => {
    const targets = [1, 2, 3].map(n => [`/etc/iscsi/nodes/iqn.t${n}/10.9.0.${n},3260,1/default`, automatic] as const);
    const files = { '/etc/default/sbd': `SBD_DEVICE=${a};${b};${c}`, ...Object.fromEntries(targets) };
    const { required, text } = await written(pool, { enabled: ['sbd.service', 'iscsi.service'], files });
    expect(required).toMatchObject([{ sbd: 'disks' }]);
    expect(text).toContain('{ iscsi: any, timeout: 5min, required: false }');
  });
});

describe('shared disks', () => {
  const targets = Object.fromEntries(
    [1, 2].map(n => [`/etc/iscsi/nodes/iqn.t${n}/10.9.0.${n},3260,1/default`, automatic]),
  );
  const onLun = primitive('fs', 'ocf:heartbeat:Filesystem', { device: '/dev/mapper/data', directory: '/srv/data' });

  it.each(['open-iscsi.service', 'iscsi.service', 'iscsi-starter.service'])(
    'lets the LUN decide, with %s',
    async unit => {
      const site = { enabled: [unit], files: targets };
      const { required, optional } = await written(onLun, site, { requireStorage: true });
      expect([required, optional]).toMatchObject([[{ device: '/dev/mapper/data' }], [{ iscsi: 'any' }]]);
    },
  );

  it('logs in to nothing where the boot does not', async () => {
    expect((await written(onLun, { files: targets })).text).not.toContain('iscsi');
  });

  it('waits for no target that the cluster serves itself', async () => {
    const vips = [1, 2].map(n => primitive(`vip${n}`, 'ocf:heartbeat:IPaddr2', { ip: `10.9.0.${n}` }));
    expect(await written(pool + vips.join(''), { enabled: ['iscsi.service'], files: targets })).toMatchObject(nothing);
  });

  it('takes the bare UUID of an encrypted disk', async () => {
    const uuid = '0b3f7c52-9d1e-4a6b-8c2d-5e7f90a1b2c3';
    const { text } = await written(
      primitive('safe', 'ocf:heartbeat:crypt', { encrypted_dev: uuid, crypt_dev: 'safe' }),
    );
    expect(text).toContain(`device: /dev/disk/by-uuid/${uuid}`);
  });

  it.each([
    ['# none\n', []],
    ['# one\n/3600a0980/\n', [{ unit: 'multipathd.service' }]],
  ])('never requires multipathd without multipath.conf: %j', async (wwids, optional) => {
    const site = { enabled: ['multipathd.service'], files: { '/etc/multipath/wwids': wwids } };
    expect(await written(pool, site)).toMatchObject({ required: [], optional });
  });

  it('asks for the disks of a ZFS pool, and leaves out its file systems', async () => {
    const file = await written(pool, { files: { '/etc/fstab': 'tank/db /srv/db zfs nofail 0 0\n' } });
    expect(file).toMatchObject(nothing);
    expect(file.text).toContain('does not know the disks of the ZFS pool tank');
  });
});

describe('daemons of resource agents', () => {
  const vm = primitive('vm', 'ocf:heartbeat:VirtualDomain');
  const container = primitive('web', 'ocf:heartbeat:docker');
  const bundle = (engine: string): string => `<bundle id="web"><${engine} image="web"/></bundle>`;
  const docker = { optional: [{ unit: 'docker.service' }] };

  it.each<[string, string, string[], Partial<Written>]>([
    ['libvirtd', vm, ['libvirtd.service'], { stopped: ['libvirtd.service'] }],
    ['modular libvirt', vm, ['virtqemud.socket'], { stopped: ['virtqemud.service'] }],
    ['libvirtd as a resource', vm + primitive('d', 'systemd:libvirtd'), ['libvirtd.socket'], {}],
    ['docker', container, ['docker.service'], docker],
    ['a docker bundle', bundle('docker'), ['docker.service'], docker],
    ['a podman bundle', bundle('podman'), ['docker.service'], {}],
    ['docker on demand', container, ['docker.socket'], { stopped: ['docker.service'] }],
    ['docker as a resource', container + primitive('d', 'service:docker'), ['docker.service'], {}],
    ['daemons that no resource uses', '', ['docker.service', 'libvirtd.service', 'sapinit.service'], {}],
  ])('%s', async (_, resources, enabled, expected) => {
    const disabled = ['libvirtd.service', 'virtqemud.service', 'docker.service'].filter(u => !enabled.includes(u));
    expect(await written(resources, { enabled, disabled })).toMatchObject({ ...nothing, ...expected });
  });

  it('only mentions one that nothing starts', async () => {
    const file = await written(container, { disabled: ['docker.service'] });
    expect(file).toMatchObject(nothing);
    expect(file.text).toContain('docker.service is left out');
  });

  it('does not wait for libvirtd, which exits when idle, even if a drop-in names it', async () => {
    const files = { '/etc/systemd/system/pacemaker.service.d/vm.conf': '[Unit]\nAfter=libvirtd.service\n' };
    expect((await written(vm, { enabled: ['libvirtd.service'], files })).required).toEqual([]);
  });

  const hana = { SID: 'HN1', InstanceNumber: '03' };
  it.each<[string, Record<string, string>, string[]]>([
    ['SAPInstance', { InstanceName: 'NW1_ASCS00_v01', ERS_InstanceName: 'NW1_ERS10_v02' }, ['NW1_00', 'NW1_10']],
    ['SAPInstance', { InstanceName: 'OLD_D01_v' }, []],
    ['SAPStartSrv', { InstanceName: 'NW1_ERS10_v' }, []],
    ['SAPHana', hana, ['HN1_03']],
    ['SAPHanaController', hana, ['HN1_03']],
    ['SAPHanaTopology', hana, ['HN1_03']],
    ['SAPDatabase', { SID: 'NW1' }, []],
  ])('stops the installed units of %s %j after pacemaker', async (agent, parameters, instances) => {
    const unit = (instance: string): string => `SAP${instance}.service`;
    const site = { enabled: ['saphostagent.service'], disabled: ['NW1_00', 'NW1_10', 'HN1_03'].map(unit) };
    const stopped = [...instances.map(unit), 'saphostagent.service'];
    expect(await written(primitive('sap', `ocf:suse:${agent}`, parameters), site)).toMatchObject({
      ...nothing,
      stopped,
    });
  });
});

describe('network mounts', () => {
  const server = { tcp: 'nas:2049' };
  const withFstab = (text: string): Promise<Written> => written('', { files: { '/etc/fstab': text } });

  it.each(['/home', '/opt/app', '/usr/sap/trans', '/srv/db'])('%s is optional', async path => {
    expect(await withFstab(`nas:/x ${path} nfs`)).toMatchObject({ required: [], optional: [server, { start: true }] });
  });

  it('gives a server that a resource uses too the longer time', async () => {
    const onNas = primitive('fs', 'ocf:heartbeat:Filesystem', { device: 'nas:/db', directory: '/db', fstype: 'nfs' });
    const { optional } = await written(onNas, { files: { '/etc/fstab': 'nas:/home /home nfs' } });
    expect(optional).toMatchObject([
      { ...server, timeout: '5min' },
      { unit: 'home.mount', after: ['server-nas'] },
    ]);
  });

  it('waits only for the server of an automount', async () => {
    const file = await withFstab('nas:/x /sapmnt nfs noauto,x-systemd.automount');
    expect(file).toMatchObject({ required: [], optional: [server], stopped: ['sapmnt.mount'] });
  });
});
