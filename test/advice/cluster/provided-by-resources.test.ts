import { describe, expect, it } from 'vitest';
import {
  findDrbdSection,
  isPathProvidedBy,
  listProvidedByResources,
  readDrbdConfigs,
  type ProvidedByResource,
} from '../../../src/advice/cluster/provided-by-resources.ts';
import { cibPath, readCib } from '../../../src/cluster/pacemaker/cib.ts';
import { cib, primitive } from '../support/cib.ts';
import { files } from '../support/node.ts';

type Parameters = Record<string, string>;

async function providedBy(
  agent: string,
  parameters: Parameters = {},
  drbd?: readonly string[],
): Promise<ProvidedByResource> {
  const read = await readCib(files({ [cibPath]: cib(primitive('r', agent, parameters)) }));
  return listProvidedByResources(read, drbd)[0]!;
}

it.each<[string, Parameters, string[], string[]]>([
  ['Raid1', { raiddev: 'auto' }, ['/dev/md0', '/dev/md/data', '/dev/md_d0'], ['/dev/mdisk', '/srv/dev/md0']],
  ['Raid1', { raiddev: '/dev/md0  /dev/md1' }, ['/dev/md0', '/dev/md1p2'], ['/dev/md2', '/dev/md10']],
  ['rbd', { name: 'db' }, ['/dev/rbd/rbd/db'], ['/dev/rbd/rbd/web']],
  ['ZFS', { pool: 'tank' }, ['/tank/db', '/dev/zvol/tank/vm'], ['/tanker']],
])('a resource %s with %j provides its own paths and no others', async (type, parameters, own, others) => {
  const provided = await providedBy(`ocf:heartbeat:${type}`, parameters);
  expect([...own, ...others].filter(path => isPathProvidedBy(path, provided))).toEqual(own);
});

it.each(['Filesystem', 'Raid1', 'LVM-activate', 'drbd', 'crypt', 'rbd', 'ZFS', 'IPaddr2', 'Dummy'])(
  'a resource %s without parameters provides nothing',
  async type => {
    const nothing = { paths: [], addresses: [], links: [], units: [] };
    expect(await providedBy(`ocf:heartbeat:${type}`)).toMatchObject(nothing);
  },
);

it.each<[string, Parameters, Partial<ProvidedByResource>]>([
  ['ocf:heartbeat:iface-bridge', { bridge_name: 'br0' }, { links: ['br0'] }],
  ['ocf:heartbeat:iface-vlan', { vlan_interface: 'eth0', vlan_id: '7' }, { links: ['eth0.7'] }],
  ['ocf:heartbeat:nfsserver', {}, { units: ['nfs-server.service'] }],
  ['service:nginx', {}, { units: ['nginx.service'] }],
  ['lsb:nginx', {}, { units: [] }],
  ['stonith:fence_ipmilan', { ip: '10.77.0.201' }, { addresses: [], units: [] }],
])('a resource %s with %j provides %j', async (agent, parameters, expected) => {
  expect(await providedBy(agent, parameters)).toMatchObject(expected);
});

describe('a DRBD resource', () => {
  const devices = ['/dev/drbd0', '/dev/drbd1', '/dev/drbd12', '/dev/drbd_r0'];
  const devicesOf = async (text: string): Promise<string[]> => {
    const provided = await providedBy('ocf:linbit:drbd', { drbd_resource: 'r0' }, [text]);
    return [...devices, '/dev/drbd', '/dev/drbd0.img', '/srv/dev/drbd0'].filter(path =>
      isPathProvidedBy(path, provided),
    );
  };

  it.each([
    ['device /dev/drbd12;', ['/dev/drbd12']],
    ['device    "/dev/drbd1";', ['/dev/drbd1']],
    ['device minor  12;', ['/dev/drbd12']],
    ['device drbd_r0 minor 0;', ['/dev/drbd0', '/dev/drbd_r0']],
    ['volume 0 { device minor 0; } volume 1 { device minor 1; }', ['/dev/drbd0', '/dev/drbd1']],
    ['# device /dev/drbd0; }\ndevice /dev/drbd1;', ['/dev/drbd1']],
  ])('with %j provides only %j', async (settings, expected) => {
    expect(await devicesOf(`resource r0 {\n${settings}\n}\n`)).toEqual(expected);
  });

  it('does not provide the devices of its neighbours in the same file', async () => {
    const text = `resource a { device minor 0; }
resource r0 { net { protocol C; } device minor 1; }
resource z { device minor 12; }`;
    expect(await devicesOf(text)).toEqual(['/dev/drbd1']);
  });

  it('may provide any DRBD device if the files name none for it', async () => {
    expect(await devicesOf('resource other { device minor 0; }')).toEqual(devices);
  });

  it('keeps its settings if the closing brace is missing', () => {
    expect(findDrbdSection(['resource a { x; }\nresource r0 { y;'], 'resource', 'r0')).toBe(' y;');
  });

  it('has no settings if its files cannot be read', async () => {
    const denied = files({ '/etc/drbd.d/r0.res': new Error('EACCES') });
    expect(await readDrbdConfigs(denied)).toEqual([]);
    expect(await readDrbdConfigs({ ...denied, list: () => Promise.reject(new Error('EACCES')) })).toEqual([]);
  });
});
