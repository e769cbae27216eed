import { expect, it } from 'vitest';
import { buildIscsiAutoLoginRemedy } from '../../../../src/advice/next-boot/prerequisites/devices.ts';
import { cibPath } from '../../../../src/cluster/pacemaker/cib.ts';
import { cib, primitive } from '../../support/cib.ts';
import { forecastCode, mergeSetups, type Setup } from '../support/running-node.ts';

const usual: Setup = { it: 'device: /dev/mapper/lun' };
const target = 'iqn.2004-01.com.example:san';

/** A multipath map over one iSCSI session, with this record. */
function overIscsi(startup: string | undefined, enabled: readonly string[] = ['open-iscsi.service']): Setup {
  const record = `/etc/iscsi/nodes/${target}/10.9.0.1,3260,1/default`;
  return {
    enabled: ['multipathd.service', ...enabled],
    files: {
      '/dev/mapper/lun': '',
      '/sys/class/block/dm-0/slaves/sdb': '',
      '/sys/class/block/dm-0/dm/uuid': 'mpath-3600a',
      '/sys/class/iscsi_session/session2/targetname': `${target}\n`,
      '/sys/class/iscsi_session/session2/state': 'LOGGED_IN\n',
      '/sys/class/iscsi_session/session2/device/target3:0:0/3:0:0:1/block/sdb': '',
      ...(startup && { [record]: `node.startup = ${startup}\n` }),
    },
    realPaths: {
      '/dev/mapper/lun': '/dev/dm-0',
      '/sys/class/block/dm-0': '/sys/devices/virtual/block/dm-0',
      '/sys/class/block/sdb': '/sys/devices/platform/host3/session2/target3:0:0/3:0:0:1/block/sdb',
    },
  };
}

function inFstab(options: string): Setup {
  const setup = overIscsi('automatic');
  return {
    ...setup,
    files: { ...setup.files, '/run/udev/control': '', '/etc/fstab': `/dev/mapper/lun /data xfs ${options}` },
    it: 'path: /',
  };
}

function plain(name: string, place: string): Setup {
  return {
    it: `device: /dev/${name}`,
    files: { [`/dev/${name}`]: '' },
    realPaths: { [`/sys/class/block/${name}`]: place },
  };
}

function stacked(uuid: string, slave: string): Setup {
  return mergeSetups(overIscsi('automatic'), {
    files: { '/sys/class/block/dm-0/dm/uuid': uuid, [`/sys/class/block/dm-0/slaves/${slave}`]: '' },
  });
}

const withLogin = (login: string): Setup => ({
  file: `prerequisites: { lun: { device: /dev/mapper/lun }, login: { iscsi: "${login}", required: false } }`,
});

const loginOfResource = mergeSetups(overIscsi('manual'), {
  files: { [cibPath]: cib(primitive('login', 'ocf:heartbeat:iscsi', { target })) },
});

it.each<[string, string, Setup]>([
  ['a login that has become a resource', 'circular', { ...loginOfResource, ...withLogin(target), lastBoot: 'met' }],
  ['an automatic login', 'starts', overIscsi('automatic')],
  ['an automatic login on RHEL', 'starts', overIscsi('automatic', ['iscsi-starter.service'])],
  ['a manual login', 'login-not-at-boot', overIscsi('manual')],
  ['a manual login that muster makes by name', 'starts', { ...overIscsi('manual'), ...withLogin(target) }],
  ['a manual login, which any leaves out', 'login-not-at-boot', { ...overIscsi('manual'), ...withLogin('any') }],
  ['no login unit', 'login-not-at-boot', overIscsi('automatic', [])],
  ['no login unit, but muster logs in', 'starts', { ...overIscsi('automatic', []), ...withLogin('any') }],
  ['no record', 'unknown', overIscsi(undefined)],
  ['no record, as with a login by the firmware', 'starts', { ...overIscsi(undefined), lastBoot: 'met' }],
  [
    'a pattern over a manual login',
    'login-not-at-boot',
    { ...overIscsi('manual'), it: 'device: "/dev/mapper/*", count: 1' },
  ],
  ['the kind iscsi with an automatic login', 'starts', { ...overIscsi('automatic', []), it: 'iscsi: any' }],
  ['the kind iscsi with a manual login', 'login-not-at-boot', { ...overIscsi('manual'), it: 'iscsi: any' }],
  ['in fstab without _netdev', 'mount-not-at-boot', inFstab('defaults')],
  ['in fstab with _netdev', 'starts', inFstab('_netdev')],
  ['hardware', 'starts', plain('sda', '/sys/devices/pci0000:00/block/sda')],
  ['a loop device', 'made-by-hand', plain('loop0', '/sys/devices/virtual/block/loop0')],
  ['a device that a program attaches', 'unknown', plain('rbd0', '/sys/devices/virtual/block/rbd0')],
  ['a device that is gone', 'unmet-now', {}],
  ['a device that is not there while the cluster is down', 'unknown', { isDown: true }],
  ['a disk of Ceph', 'unknown', plain('rbd0', '/sys/devices/rbd/0/block/rbd0')],
  ['a disk that sysfs lacks', 'unknown', plain('sda', '')],
  ['a map without multipathd', 'unknown', { ...overIscsi('automatic'), enabled: ['open-iscsi.service'] }],
  ['a map with one lasting path', 'starts', stacked('mpath-1', 'loop0')],
  ['a partition of a map', 'starts', stacked('part1-mpath-1', 'sdb')],
  ['a volume with one lost disk', 'made-by-hand', stacked('LVM-1', 'loop0')],
  ['a volume that no boot has shown', 'unknown', stacked('LVM-1', 'sdb')],
  ['a login by name without a record', 'unknown', { ...overIscsi(undefined), ...withLogin(target) }],
  ['a manual login that the last boot has made', 'starts', { ...overIscsi('manual'), lastBoot: 'met' }],
  [
    'a login that is manual since then',
    'login-not-at-boot',
    { ...overIscsi('manual'), lastBoot: 'met', changeTimes: { '/etc/iscsi/nodes': 1e12 } },
  ],
  [
    'a login unit that is disabled since then',
    'login-not-at-boot',
    { ...overIscsi('automatic', []), lastBoot: 'met', changed: ['/etc/systemd/system/a'] },
  ],
])('%s: %s', async (_, answer, setup) => {
  expect(await forecastCode({ ...usual, ...setup })).toBe(answer);
});

it.each(['systemd/system/a', 'crypttab', 'lvm/lvm.conf', 'mdadm/a', 'mdadm.conf', 'nvme/a', 'ceph/rbdmap'])(
  'the last boot proves a volume until /etc/%s changes',
  async name => {
    const setup: Setup = { ...usual, ...stacked('LVM-1', 'sdb'), lastBoot: 'met' };
    expect([await forecastCode(setup), await forecastCode({ ...setup, changed: [`/etc/${name}`] })]).toEqual([
      'starts',
      'unknown',
    ]);
  },
);

it('advises a discovery only without a record', () => {
  expect(buildIscsiAutoLoginRemedy('a', true)).toBe(
    'make the login automatic: iscsiadm -m node -T a -o update -n node.startup -v automatic',
  );
  expect(buildIscsiAutoLoginRemedy('a', false)).toMatch(/^discover it: .* -o new; make/);
});
