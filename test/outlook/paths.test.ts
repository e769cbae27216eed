import { expect, it } from 'vitest';
import { answerOf, type Setup } from './support/running-node.ts';

const usual: Setup = {};
const table = ['1 0 8:1 / / rw - ext4 /dev/sda rw', '2 1 0:2 / /run rw - tmpfs tmpfs rw'].join('\n');

function at(path: string, tmpfiles = ''): Setup {
  const commands = { 'systemd-tmpfiles --cat-config': { stdout: tmpfiles } };
  return { it: `path: ${path}`, files: { '/proc/1/mountinfo': table, [path]: '' }, commands };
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
])('%s: %s', async (_, answer, setup) => {
  expect(await answerOf({ ...usual, ...setup })).toBe(answer);
});
