import { expect, it } from 'vitest';
import { forecastPath } from '../../../../src/advice/next-boot/prerequisites/paths.ts';
import { askNode, forecastCode, mergeSetups, type Setup } from '../support/running-node.ts';

const usual: Setup = {};
const table = ['1 0 8:1 / / rw - ext4 /dev/sda rw', '2 1 0:2 / /run rw - tmpfs tmpfs rw'].join('\n');

function at(path: string, tmpfiles = ''): Setup {
  const commands = { 'systemd-tmpfiles --cat-config': { stdout: tmpfiles } };
  return { it: `path: ${path}`, files: { '/proc/1/mountinfo': table, [path]: '' }, commands };
}

function under(folder: string, type: string): Setup {
  return mergeSetups(at(`${folder}/ready`), {
    files: { '/proc/1/mountinfo': `3 1 0:3 / ${folder} rw - ${type} a rw\n${table}` },
  });
}

it.each<[string, string, Setup]>([
  ['on the disk', 'starts', at('/srv/ready')],
  ['in /run', 'made-by-hand', at('/run/ready')],
  [
    'in /run by an older name',
    'made-by-hand',
    {
      ...at('/var/run/ready'),
      realPaths: { '/var/run/ready': '/run/ready' },
      files: { ...at('/run/ready').files, '/var/run/ready': '' },
    },
  ],
  ['in /run, from tmpfiles', 'starts', at('/run/ready', '# /etc/tmpfiles.d/site.conf\nf+ %t/ready 0644 - - -\n')],
  ['in /run, where tmpfiles only removes it', 'made-by-hand', at('/run/ready', 'r /run/ready\n')],
  ['in a folder of a daemon', 'unknown', at('/run/db/ready', 'd /run/db 0755 - - -\n')],
  ['named after an enabled service', 'unknown', { ...at('/run/db.pid'), enabled: ['db.service'] }],
  ['in /run, and there in the last boot', 'starts', { ...at('/run/ready'), lastBoot: 'met' }],
  [
    'the same, after a change of the units',
    'unknown',
    { ...at('/run/ready'), lastBoot: 'met', changed: ['/etc/systemd/system/a.service'] },
  ],
  ['in a /tmp that the boot empties', 'made-by-hand', at('/tmp/ready', 'D /tmp 1777 root root -\n')],
  ['in a /tmp that it keeps', 'starts', at('/tmp/ready', 'q /tmp 1777 root root 10d\n')],
  ['in /sys', 'unknown', at('/sys/module/drbd')],
  ['gone', 'unmet-now', { it: 'path: /srv/ready' }],
  ['there although it must be absent', 'unknown', { ...at('/srv/lock'), it: 'path: /srv/lock, absent: true' }],
  ['in /run, from an older line', 'starts', at('/run/ready', ' d "/var/run/ready/"')],
  ['in /run, which tmpfiles names itself', 'made-by-hand', at('/run/ready', 'd /run')],
  ['in /tmp, while another folder is emptied', 'starts', at('/tmp/ready', 'D /run/a')],
  ['beside /run', 'starts', at('/runner')],
  ['/run itself', 'starts', at('/run')],
  ['in /proc', 'unknown', at('/proc/drbd')],
  ['a loop device', 'made-by-hand', at('/dev/loop0')],
  ['in a ramfs', 'made-by-hand', under('/srv', 'ramfs')],
  ['on a disk in /run that no boot mounts', 'mount-not-at-boot', under('/run/a', 'xfs')],
])('%s: %s', async (_, answer, setup) => {
  expect(await forecastCode({ ...usual, ...setup })).toBe(answer);
});

it.each('f F d D v q Q p L c b C'.split(' '))('tmpfiles makes a path with %s', async type => {
  expect(await forecastCode(at('/run/ready', `${type} /run/ready`))).toBe('starts');
});

it.each('z Z e w t a x'.split(' '))('tmpfiles makes no path with %s', async type => {
  expect(await forecastCode(at('/run/ready', `${type} /run/ready`))).toBe('made-by-hand');
});

it.each([
  ['/sys/a', '/etc/modules'],
  ['/sys/a', '/etc/modules-load.d/a'],
  ['/run/a', '/etc/tmpfiles.d/a'],
])('%s depends on %s', async (path, setting) => {
  expect(await forecastCode({ ...at(path), lastBoot: 'met', changed: [setting] })).toBe('unknown');
});

it('a unit does not make the path that it needs', async () => {
  const setup = { ...at('/run/db/env'), enabled: ['db.service'] };
  expect((await askNode(setup, node => forecastPath('/run/db/env', node, 'db.service'))).is).toBe('lost');
});

it.each([
  [980, 'unknown'],
  [979, 'made-by-hand'],
])('a file from %d ms, beside a service that starts at 1s: %s', async (time, answer) => {
  const now = await askNode({}, ({ ports }) => Promise.resolve(ports.clock.now()));
  const commands = { 'systemctl show': { stdout: 'Id=a.service\nInactiveExitTimestampMonotonic=1000000' } };
  expect(
    await forecastCode(
      mergeSetups(at('/run/ready'), { enabled: ['a.service'], commands, changeTimes: { '/run/ready': time - now } }),
    ),
  ).toBe(answer);
});
