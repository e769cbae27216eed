import { describe, expect, it } from 'vitest';
import { cibPath } from '../../../../src/cluster/pacemaker/cib.ts';
import { cib, primitive } from '../../../advice/support/cib.ts';
import { disabled, lun, ocf } from '../support/resources.ts';
import { sites } from '../support/sites.ts';
import { nothing, written, type Fields } from '../support/written.ts';

describe('what a node can work without', () => {
  it.each([
    [undefined, '10s'],
    ['8s', '4s'],
    ['2min', '10s'],
  ])('gets a timeout below a dc-deadtime of %s', async (time, timeout) => {
    const resources =
      primitive('bmc', 'stonith:fence_ipmilan', { ip: '10.9.0.52' }) + ocf('ip', 'IPaddr2', { nic: 'eth1' });
    const files = { [cibPath]: cib(resources, time ? { 'dc-deadtime': time } : {}) };
    const { optional } = await written('', { enabled: ['chrony.service'], files });
    expect(optional.map(fields => fields['timeout'])).toEqual([timeout, timeout, timeout, timeout]);
  });
});

it('waits for the address by which a floating one finds its interface, unless that is a ring', async () => {
  const vips = ['192.0.2.100', '10.77.0.100'].map((ip, place) => ocf(`vip${place}`, 'IPaddr2', { ip }));
  const files = { '/etc/corosync/corosync.conf': sites['fencing']?.files['/etc/corosync/corosync.conf'] ?? '' };
  const links = { eth0: ['10.77.0.11'], eth1: ['192.0.2.100', '192.0.2.11'] };
  expect((await written(vips.join(''), { files, links })).optional).toMatchObject([{ address: '192.0.2.11' }]);
});

it.each([
  ['is disabled', disabled(ocf('ip', 'IPaddr2', { nic: 'eth1' }))],
  ['uses the loopback interface', ocf('ip', 'IPaddr2', { nic: 'lo' })],
  [
    'uses a VLAN that another resource creates',
    ocf('v', 'iface-vlan', { vlan_interface: 'eth1', vlan_id: '7' }) + ocf('ip', 'IPaddr2', { nic: 'eth1.7' }),
  ],
  ['only watches it', ocf('ip', 'ethmonitor', { nic: 'eth1' })],
])('waits for no interface of a resource that %s', async (_, resources) => {
  expect(await written(resources)).toMatchObject(nothing);
});

it('takes the interface of the older agent IPaddr too', async () => {
  expect((await written(ocf('ip', 'IPaddr', { nic: 'eth1' }))).optional).toMatchObject([{ link: 'eth1' }]);
});

it.each([
  ['address   192.168.77.11:7789;', '192.168.77.11'],
  ['address ipv4  192.168.77.11:7789 ;', '192.168.77.11'],
  ['address ipv6 [FD00:77::11]:7789;', 'fd00:77::11'],
])("waits for DRBD's own %s", async (line, address) => {
  const files = { '/etc/drbd.d/r0.res': `resource r0 { on n2 { address 192.168.77.12:7789; } on n1 { ${line} } }` };
  const { optional } = await written(primitive('r0', 'ocf:linbit:drbd', { drbd_resource: 'r0' }), { files });
  expect(optional).toMatchObject([{ address }]);
});

describe('a fence device', () => {
  const device = (parameters: Record<string, string>): string =>
    primitive('pdu', 'stonith:fence_apc', { ip: '10.9.0.5', ...parameters });

  it.each<[Record<string, string>, boolean]>([
    [{ pcmk_host_list: 'n1' }, false],
    [{ pcmk_host_map: 'n1:3' }, false],
    [{ pcmk_host_map: 'n1=3,4' }, false],
    [{ pcmk_host_list: 'n1,n2' }, true],
    [{ pcmk_host_list: 'n10' }, true],
    [{ pcmk_host_map: 'n1:3;n2:4' }, true],
  ])('with %j fences another node than n1, and is waited for: %s', async (parameters, isAwaited) => {
    expect((await written(device(parameters))).optional).toMatchObject(isAwaited ? [{ ping: '10.9.0.5' }] : []);
  });

  it.each<[string, Fields]>([
    ['2222', { tcp: '10.9.0.5:2222' }],
    ['ssh', { ping: '10.9.0.5' }],
    ['22,23', { ping: '10.9.0.5' }],
  ])('with the port %s is tested as %j', async (ipport, fields) => {
    expect((await written(device({ ipport }))).optional).toMatchObject([fields]);
  });

  it.each([
    ['fence_scsi', `${lun}, sdb`, [{ device: lun }]],
    ['fence_other', lun, []],
  ])('of the agent %s with the devices %s needs %j', async (agent, devices, expected) => {
    expect((await written(primitive('f', `stonith:${agent}`, { devices }))).optional).toMatchObject(expected);
  });
});
