import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { lateBy, waitsForData } from './support/boot.ts';

const neverEnds = { starts: [{ ends: 'never' }], timeoutStart: Infinity } as const;

test.each([
  ['heeded', 'store.service', 'systemctl start pacemaker'],
  ['heeded', 'shelf.service', 'systemctl restart corosync.service'],
  ['heeded', 'store.service', 'systemctl start pacemaker-remote'],
  ['heeded', 'store.service', 'pcs cluster start --all'],
  ['cancelled', 'nightly.service', 'systemctl start pacemaker'],
  ['cancelled', 'store.service', 'systemctl start other'],
  ['cancelled', 'store.service', 'systemctl is-active pacemaker'],
])('an early request is %s if %s runs %s', async (result, unit, command) => {
  const node = await lateBy(20_000, {
    file: 'version: 1\ndeadline: 10s\nprerequisites: [store]\n',
    enabled: [{ name: 'store.service', requires: ['shelf.service'], ...neverEnds }],
    units: [{ name: 'shelf.service', ...neverEnds }],
  });
  const { files } = node.world.host;
  const words = command.split(' ');
  files.put('/proc/77/comm', { text: `${words[0] ?? ''}\n` });
  files.put('/proc/77/cmdline', { text: `${words.join('\0')}\0` });
  files.put('/proc/77/cgroup', { text: `0::/system.slice/${unit}\n` });
  node.systemctl(1000, 'start', pacemaker);
  await node.run('up');
  expect(node.startsOf(pacemaker)).toEqual(result === 'heeded' ? [3300] : []);
});

const stat = (name: string, parent: number, terminal = 0): string => `1 (${name}) S ${parent} 1 1 ${terminal} 1`;

test.each([
  ['heeded', 'on a terminal', 'session-1.scope', [stat('systemctl', 1, 34_816)]],
  ['heeded', 'through ssh', 'session-1.scope', [stat('systemctl', 78), stat('sh', 79), stat('sshd', 1)]],
  ['heeded', 'through a newer ssh', 'ssh.service', [stat('systemctl', 78), stat('sshd-session', 1)]],
  ['heeded', 'through pcsd', 'pcsd.service', [stat('systemctl', 1)]],
  ['cancelled', 'in a cron job', 'session-1.scope', [stat('systemctl', 78), stat('crond', 1)]],
  ['cancelled', 'whose parent has ended', 'nightly.service', [stat('systemctl', 78)]],
])('while a slow job is ahead of corosync, a request is %s if it comes %s', async (result, _, unit, ancestry) => {
  const node = await lateBy(600_000, {
    file: waitsForData('deadline: 2min'),
    enabled: [{ name: 'login.service', before: [corosync], starts: [{ takes: 60_000 }] }],
  });
  const { files } = node.world.host;
  node.at(20_000, () => {
    files.put('/proc/77/comm', { text: 'systemctl\n' });
    files.put('/proc/77/cmdline', { text: 'systemctl\0start\0pacemaker\0' });
    files.put('/proc/77/cgroup', { text: `0::/system.slice/${unit}\n` });
    ancestry.forEach((text, index) => files.put(`/proc/${77 + index}/stat`, { text }));
  });
  node.systemctl(20_000, 'start', pacemaker);
  // The job outlasts a Ctrl-C.
  node.at(25_000, () => files.remove('/proc/77'));
  await node.run('up');
  expect(node.startsOf(pacemaker)).toEqual(result === 'heeded' ? [60_300] : []);
});
