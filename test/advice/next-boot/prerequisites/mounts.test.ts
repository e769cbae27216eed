import { expect, it } from 'vitest';
import { forecastMount } from '../../../../src/advice/next-boot/prerequisites/mounts.ts';
import { askNode, forecastCode, mergeSetups, up, type Setup } from '../support/running-node.ts';

const mounted = { ...up, subState: 'mounted', unitFileState: '' };
const usual: Setup = { it: 'mount: /data', units: { 'data.mount': mounted } };

function withLine(line: string, { type = 'xfs', source = '/dev/sdb' } = {}): Setup {
  const table = `1 0 8:1 / /data rw - ${type} ${source} rw\n`;
  const realPaths = { '/sys/class/block/sdb': '/sys/devices/pci0000:00/block/sdb' };
  return { files: { '/etc/fstab': line, '/proc/1/mountinfo': table, '/dev/sdb': '' }, realPaths };
}

function besideGoneDisk(options: string): Setup {
  const setup = withLine(`/dev/sdb /data xfs defaults\nUUID=0af1 /old xfs ${options}`);
  return { ...setup, files: { ...setup.files, '/run/udev/control': '' } };
}

const usualLine = withLine('/dev/sdb /data xfs defaults');
const linkedLine = (from: string, unit: string): Setup => {
  const setup = withLine(`/dev/sdb ${from} xfs defaults`);
  return { ...setup, files: { ...setup.files, [`/run/systemd/generator/${unit}`]: `# Canonicalized from ${from}\n` } };
};
const noauto = withLine('/dev/sdb /data xfs noauto');
const unit = (changes: object): Setup => ({ units: { 'data.mount': { ...mounted, ...changes } } });
const mountScript: Setup = {
  enabled: ['mounter.service'],
  commands: {
    'systemctl show': {
      stdout: 'Id=mounter.service\nInactiveExitTimestampMonotonic=4000\nActiveEnterTimestampMonotonic=6000\n',
    },
  },
  ...unit({ inactiveExitAt: 5, activeEnterAt: 5 }),
};

it.each<[string, string, Setup]>([
  ['in fstab', 'starts', usualLine],
  ['in fstab, and asked for as a unit', 'starts', { ...usualLine, it: 'unit: data.mount' }],
  ['in fstab, and unmounted', 'starts', { ...usualLine, ...unit({ activeState: 'inactive', activeExitAt: 9 }) }],
  ['in fstab through a link', 'starts', linkedLine('/link', 'data.mount')],
  ['in fstab, but itself a link', 'mount-not-at-boot', { ...linkedLine('/data', 'real.mount'), units: {} }],
  ['in fstab, and failed', 'unmet-now', { ...usualLine, ...unit({ activeState: 'failed' }) }],
  ['from a disk that does not exist', 'mount-not-at-boot', withLine('UUID=0af1 /data xfs defaults')],
  [
    'read-only, but needed writable',
    'mount-not-at-boot',
    { ...withLine('/dev/sdb /data xfs ro'), it: 'mount: /data, writable: true' },
  ],
  [
    'from another server than now',
    'unknown',
    withLine('new:/x /data nfs defaults', { type: 'nfs4', source: 'old:/x' }),
  ],
  ['as another type than now', 'unknown', withLine('/dev/sdb /data ext4 defaults')],
  ['another line has a disk that is gone', 'mount-not-at-boot', besideGoneDisk('defaults')],
  ['the same with nofail', 'starts', besideGoneDisk('nofail')],
  ['noauto', 'mount-not-at-boot', noauto],
  [
    'noauto, without a reload',
    'mount-not-at-boot',
    { ...noauto, enabled: ['local-fs.target'], ...unit({ requiredBy: ['local-fs.target'] }) },
  ],
  [
    'noauto, but a service needs it',
    'starts',
    { ...noauto, enabled: ['db.service'], ...unit({ requiredBy: ['db.service'] }) },
  ],
  ['noauto, but muster starts it', 'starts', { ...noauto, it: 'unit: data.mount, start: true' }],
  ['noauto, and a script may mount it', 'unknown', { ...noauto, ...mountScript }],
  ['an automount', 'mount-not-at-boot', withLine('/dev/sdb /data xfs x-systemd.automount')],
  ['by hand', 'mount-not-at-boot', withLine('')],
  ['by hand, before systemd has noticed', 'mount-not-at-boot', { ...withLine(''), units: {} }],
  ['without a line, but there in the last boot', 'starts', { ...withLine(''), lastBoot: 'met' }],
  [
    'by a line that is gone',
    'mount-not-at-boot',
    { ...withLine(''), lastBoot: 'met', ...unit({ inactiveExitAt: 1, activeEnterAt: 2 }) },
  ],
  ['by a script', 'unknown', { ...withLine(''), ...mountScript }],
  ['by ZFS', 'unknown', withLine('', { type: 'zfs', source: 'tank/data' })],
  ['masked', 'unit-masked', { ...usualLine, ...unit({ loadState: 'masked' }) }],
  [
    'by a unit of its own that is not enabled',
    'unit-not-at-boot',
    {
      files: { '/etc/systemd/system/data.mount': '' },
      ...unit({ fragmentPath: '/etc/systemd/system/data.mount', unitFileState: 'disabled' }),
    },
  ],
])('%s: %s', async (_, answer, setup) => {
  expect(await forecastCode({ ...usual, ...setup })).toBe(answer);
});

function fromFile(fragmentPath: string, text: string, base: Setup): Setup {
  return mergeSetups(base, { files: { [fragmentPath]: text }, ...unit({ fragmentPath, unitFileState: 'disabled' }) });
}
const generated = '/run/systemd/generator/data.mount';
const inactive = unit({ activeState: 'inactive' });
type Row = [string, string, Setup];

it.each<Row>([
  ...['gpfs', 'beegfs', 'acfs', 'vxfs', 'autofs', 'fuse', 'fuse.a'].map((type): Row => [
    type,
    'unknown',
    withLine('', { type }),
  ]),
  ['neither mounted nor in fstab', 'unknown', inactive],
  ['never mounted in this boot', 'unknown', { ...usualLine, ...inactive }],
  ['ro and then rw', 'returns', withLine('/dev/sdb /data xfs ro,rw')],
  ['any type', 'returns', withLine('/dev/sdb /data auto rw')],
  ['one of two types', 'returns', withLine('/dev/sdb /data ext4,xfs rw')],
  ['only its automount point', 'returns', withLine('/dev/sdb /data xfs rw', { type: 'autofs' })],
  ['the same share', 'returns', withLine('a:/x/ /data nfs rw', { type: 'nfs4', source: 'a:/x//' })],
  ['a bind', 'returns', withLine('/etc /data none bind')],
  ['a bind of nothing', 'mount-not-at-boot', withLine('/gone /data none bind')],
  ['an rbind of nothing', 'mount-not-at-boot', withLine('/gone /data none rbind')],
  ['a loop device', 'made-by-hand', mergeSetups(withLine('/dev/loop0 /data xfs rw'), { files: { '/dev/loop0': '' } })],
  ['no disk in an image', 'unknown', { ...withLine('/dev/a /data xfs rw'), ...inactive, isDown: true }],
  ['no disk on a running node', 'mount-not-at-boot', { ...withLine('/dev/a /data xfs rw'), ...inactive }],
  ['no disk, but mounted', 'mount-not-at-boot', { ...withLine('/dev/a /data xfs rw'), isDown: true }],
  [
    'noauto for a share, without a reload',
    'mount-not-at-boot',
    { ...noauto, enabled: ['remote-fs.target'], ...unit({ requiredBy: ['remote-fs.target'] }) },
  ],
  [
    'noauto, and mounted by systemd',
    'mount-not-at-boot',
    { ...noauto, ...mountScript, ...unit({ inactiveExitAt: 4, activeEnterAt: 5 }) },
  ],
  ['a unit in /etc beside the line', 'unit-not-at-boot', fromFile('/etc/systemd/system/data.mount', '', usualLine)],
  ['a unit in /lib beside the line', 'returns', fromFile('/lib/systemd/system/data.mount', '', usualLine)],
  ['another generator', 'unit-not-at-boot', fromFile(generated, '', {})],
  [
    'a line that is gone',
    'mount-not-at-boot',
    fromFile(generated, 'systemd-fstab-generator', { lastBoot: 'met', ...withLine('', { type: 'zfs' }) }),
  ],
])('the forecast for %s: %s', async (_, answer, setup) => {
  const forecast = await askNode({ ...usual, ...setup }, node =>
    forecastMount({ mount: '/data', writable: true }, node),
  );
  expect(forecast.is === 'lost' ? forecast.code : forecast.is).toBe(answer);
});

it.each([
  ...['/', '/usr', '/proc', '/sys/a', '/dev/shm', '/run', '/run/lock'].map(path => [path, 'returns']),
  ...['/usr/local', '/run/a', '/devel'].map(path => [path, 'unknown']),
])('%s without a line: %s', async (mount, answer) => {
  expect((await askNode({}, node => forecastMount({ mount }, node))).is).toBe(answer);
});

it.each(['/etc/fstab', '/etc/systemd/system/a'])('a change of %s ends the proof of a mount by a script', async path => {
  for (const base of [noauto, withLine('')])
    expect(await forecastCode({ ...usual, ...base, ...mountScript, lastBoot: 'met', changed: [path] })).toBe('unknown');
});
