import { expect, test } from 'vitest';
import { createPacemakerRemoteReadinessCheck } from '../../../src/start/daemons/pacemaker-remote.ts';
import { createVirtualFiles } from '../../harnesses/simulation/host.ts';
import { plainService, plainUnit } from '../../support/unit-details.ts';

/** As Linux 6 prints them. */
const head = '  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n';
const line = (port: string, state: string) =>
  `   0: 0000000000000000FFFF00000C004D0A:${port} 0000000000000000FFFF00000B004D0A:9900 ${state} 00000000:00000000 00:00000000\n`;
const listening = head + line('0C31', '0A');
const withInode = (inode: number) =>
  listening.replace(/\n$/, ` 00000000     0        0 ${inode} 1 0000000000000000 100 0 0 10 0\n`);
/** Its only process, 5, has this socket. */
const process = (inode: number) => ({
  '/sys/fs/cgroup/system.slice/pacemaker_remote.service/cgroup.procs': '5\n',
  '/proc/1/comm': 'systemd\n',
  '/proc/5/fd/7': `-> socket:[${inode}]`,
});
const key = { '/etc/pacemaker/authkey': 'secret' };

test.each<[string, Record<string, string>, string, string]>([
  [
    'no member has connected',
    { '/proc/net/tcp6': listening, ...key },
    'met',
    'listens on port 3121; the cluster has not connected yet',
  ],
  [
    'a member has connected',
    { '/proc/net/tcp6': listening + line('0C31', '01'), ...key },
    'met',
    'listens on port 3121; the cluster is connected',
  ],
  [
    'a connection to another port is none of its own',
    { '/proc/net/tcp6': listening + line('0C32', '01'), ...key },
    'met',
    'listens on port 3121; the cluster has not connected yet',
  ],
  ...['/proc/net/tcp', '/proc/net/tcp6'].map((table): [string, Record<string, string>, string, string] => [
    `other sockets fill more than 1 MiB of ${table}`,
    { [table]: head + line('1F90', '0A').repeat(20_000) + line('0C31', '0A') + line('0C31', '01'), ...key },
    'met',
    'listens on port 3121; the cluster is connected',
  ]),
  [
    'it does not listen',
    { '/proc/net/tcp6': head + line('0016', '0A'), ...key },
    'unmet',
    'pacemaker_remote does not listen on port 3121 yet',
  ],
  [
    'the key is missing',
    { '/proc/net/tcp6': listening },
    'unmet',
    'it listens on port 3121, but /etc/pacemaker/authkey is missing, so the cluster cannot connect',
  ],
  [
    'the key of corosync, which Pacemaker 2 takes as well',
    { '/proc/net/tcp6': listening, '/etc/corosync/authkey': 'secret' },
    'met',
    'listens on port 3121; the cluster has not connected yet',
  ],
  [
    'certificates in place of a key',
    {
      '/proc/net/tcp6': listening,
      '/etc/sysconfig/pacemaker': 'PCMK_ca_file="/etc/ca.pem"\nPCMK_cert_file=/etc/c.pem\nPCMK_key_file=/etc/k.pem\n',
    },
    'met',
    'listens on port 3121; the cluster has not connected yet',
  ],
  [
    'a port and a key of its own',
    {
      '/proc/net/tcp': head + line('0D05', '0A'),
      '/etc/default/pacemaker': '# PCMK_remote_port=1\nPCMK_remote_port=3333\nPCMK_authkey_location=/etc/key\n',
      '/etc/key': 'secret',
    },
    'met',
    'listens on port 3333; the cluster has not connected yet',
  ],
  [
    'another program has its port',
    { '/proc/net/tcp6': withInode(71), ...process(72), ...key },
    'unmet',
    'another program listens on port 3121, so pacemaker_remote cannot',
  ],
  [
    'another program has its port, and it has just exited for that',
    { '/proc/net/tcp6': withInode(71), '/proc/1/comm': 'systemd\n', ...key },
    'unmet',
    'another program listens on port 3121, so pacemaker_remote cannot',
  ],
  [
    'it has the port itself, and runs in another slice',
    { '/proc/net/tcp6': withInode(72), '/proc/1/comm': 'systemd\n', '/proc/6/fd/7': '-> socket:[72]', ...key },
    'met',
    'listens on port 3121; the cluster has not connected yet',
  ],
  [
    'it has the port itself, as far as root can see',
    { '/proc/net/tcp6': withInode(72), ...process(72), ...key },
    'met',
    'listens on port 3121; the cluster has not connected yet',
  ],
  [
    'at boot muster may list its files, but not see what they are',
    { '/proc/net/tcp6': withInode(72), ...process(72), '/proc/5/fd/7': 'refused', ...key },
    'met',
    'listens on port 3121; the cluster has not connected yet',
  ],
  [
    'a comment behind the port',
    { '/proc/net/tcp': head + line('0D05', '0A'), '/etc/default/pacemaker': 'PCMK_remote_port=3333 # ours\n', ...key },
    'met',
    'listens on port 3333; the cluster has not connected yet',
  ],
  ['no sockets can be seen', key, 'unknown', 'muster cannot read the sockets of this node (/proc/net/tcp)'],
])('%s', async (_, texts, status, reason) => {
  const files = createVirtualFiles();
  for (const path of [
    '/etc/pacemaker/authkey',
    '/etc/corosync/authkey',
    '/proc/net/tcp',
    '/proc/net/tcp6',
    '/etc/default/pacemaker',
    '/etc/sysconfig/pacemaker',
    '/proc/0',
  ])
    files.remove(path);
  for (const [path, text] of Object.entries(texts)) {
    if (text === 'refused') {
      files.fail(path, 'EACCES: permission denied, readlink');
      continue;
    }
    const target = text.startsWith('-> ') ? text.slice(3) : undefined;
    files.put(path, target === undefined ? { type: 'file', text } : { type: 'symlink', target });
  }
  const service = plainService({ mainPid: '/proc/6/fd/7' in texts ? 6 : 0 });
  const systemd = { details: (unit: string) => Promise.resolve({ ...plainUnit(unit), service }) };
  const look = await createPacemakerRemoteReadinessCheck({ files, systemd }).check(new AbortController().signal);
  expect(look).toMatchObject({ status, reason });
});
