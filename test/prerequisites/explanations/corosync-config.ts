import type { ScriptedAnswer } from '../../harnesses/simulation/commands.ts';
import { specOf, type Explanation, type SettingsOf } from '../support/explain.ts';

const file = '/etc/corosync/corosync.conf';
const says = (line: string, exitCode = 8): ScriptedAnswer => ({
  exitCode,
  stderr: `Nov 22 11:09:45.425 error   [MAIN  ] ${line}\nNov 22 11:09:45.425 error   [MAIN  ] Corosync Cluster Engine exiting with status ${exitCode} at main.c:1445.\n`,
});

/** How systemd is asked which folders it makes at corosync's start. */
export const whichFolders = [
  ...['systemctl', 'show', '--property=StateDirectory', '--property=LogsDirectory'],
  'corosync.service',
];

/** How the journal is asked what corosync said, at the beginning of virtual time. */
export const journalOfCorosync = [
  ...['journalctl', '--quiet', '--no-pager', '--output=cat', '--lines=10', '--identifier=corosync', '_UID=0'],
  '--since=@1735689600',
];

type Row = Omit<Explanation, 'spec' | 'world'> & {
  readonly answer: ScriptedAnswer;
  readonly conf?: string;
  readonly journal?: string;
  readonly hosts?: readonly string[];
  /** The address that this node has. */
  readonly here?: string;
};

const node = (address: string) => `nodelist {\n  node {\n    name: n1\n    ring0_addr: ${address}\n  }\n}\n`;

function rows(settings: SettingsOf<'corosync-config'>, list: readonly Row[]): readonly Explanation[] {
  return list.map(({ answer, conf = '', journal = '', hosts = [], here, ...row }) => ({
    ...row,
    spec: specOf('corosync-config', settings),
    world: ({ commands, files, network, links }) => {
      commands.answer(['corosync', '-t'], answer);
      commands.answer(whichFolders, { stdout: 'StateDirectory=\nLogsDirectory=\n' });
      commands.answer(journalOfCorosync, { stdout: journal });
      network.setName('n1', hosts);
      files.put('/proc/sys/kernel/hostname', { text: 'n1\n' });
      files.put(file, { text: conf });
      if (here !== undefined) links.set('eth1', { up: true, carrier: true, addresses: [here] });
    },
  }));
}

export const corosyncConfig = rows({ 'corosync-config': 'valid' }, [
  { title: 'valid', answer: {}, status: 'met', reason: `${file} is valid` },
  {
    title: 'ring address not there',
    answer: says('parse error in config: No valid name found for local host'),
    status: 'unmet',
    reason: `${file} is not valid: No valid name found for local host`,
    hint: 'no node in the file has an address of this machine; the ring address is late, or the file is wrong',
  },
  {
    title: 'ring address not there, and corosync would not mind',
    answer: {},
    conf: node('10.77.0.11'),
    status: 'unmet',
    reason: `${file} is valid, but no interface has the ring address of this node: 10.77.0.11`,
    hint: 'without it, corosync would start alone; bring the address up, or correct corosync.conf',
  },
  {
    title: 'ring address by a name that /etc/hosts gives to the loopback',
    answer: {},
    conf: node('n1') + node('10.77.0.12').replace('n1', 'n2'),
    hosts: ['127.0.1.1'],
    status: 'unmet',
    reason: `${file} is valid, but no interface has the ring address of this node: n1 (127.0.1.1)`,
    hint: 'peers cannot reach a loopback address; remove the name from the lines of /etc/hosts that begin with 127 or ::1, and keep or add a line with its ring address',
  },
  {
    title: 'ring address of the loopback in a cluster of one node, which has no peers',
    answer: {},
    conf: node('n1'),
    hosts: ['127.0.1.1'],
    status: 'met',
    reason: `${file} is valid`,
  },
  {
    title: 'ring address by a name with an IPv6 address, which is late, and an IPv4 address',
    answer: {},
    conf: node('n1'),
    hosts: ['10.77.0.11', 'fd00::11'],
    here: '10.77.0.11',
    status: 'unmet',
    reason: `${file} is valid, but no interface has the ring address of this node: n1 (fd00::11)`,
    hint: 'the name also resolves to 10.77.0.11, which corosync does not use; correct /etc/hosts, or set ip_version in corosync.conf',
  },
  {
    title: 'a name does not resolve',
    answer: says("failed to parse node address 'node2.example.com'"),
    status: 'unmet',
    reason: `${file} has a name that does not resolve: failed to parse node address 'node2.example.com'`,
    hint: 'the name does not resolve; check the name server and /etc/hosts',
  },
  {
    title: 'no key',
    answer: says('Could not open /etc/corosync/authkey: No such file or directory'),
    status: 'unmet',
    reason: `${file} is not valid: Could not open /etc/corosync/authkey: No such file or directory`,
    hint: 'copy /etc/corosync/authkey from another node of the cluster (owner root, mode 0400)',
  },
  {
    title: 'a mistake in the file',
    answer: {
      exitCode: 8,
      stderr: `parser error: ${file}:2: Line is not opening or closing section or key value\n`,
    },
    status: 'unmet',
    reason: `${file} is not valid: line 2: Line is not opening or closing section or key value`,
    hint: 'correct the file, and check it: corosync -t',
  },
  {
    title: 'no nodes in the file',
    answer: says('parse error in config: No interfaces defined'),
    conf: 'totem {\n  version: 2\n}\n',
    status: 'unmet',
    reason: `${file} is not valid: No interfaces defined, because it has no nodelist`,
    hint: 'add a `nodelist` with the name and the addresses of each node, which corosync 3 needs',
  },
  {
    title: 'no file',
    answer: { exitCode: 8, stderr: `Can't read file ${file}: No such file or directory\n` },
    status: 'unmet',
    reason: `${file} is not valid: Can't read file ${file}: No such file or directory`,
    hint: 'copy /etc/corosync/corosync.conf from a working node; for a new cluster: pcs cluster setup NAME NODE NODE',
  },
  {
    title: 'a folder is missing, and systemd does not make it at the start of corosync',
    answer: says('Cannot chdir to state directory /var/lib/corosync. No such file or directory', 16),
    status: 'unmet',
    reason: `${file} is not valid: Cannot chdir to state directory /var/lib/corosync. No such file or directory`,
    hint: 'create the directory: mkdir /var/lib/corosync',
  },
  {
    title: 'says nothing',
    answer: { exitCode: 8 },
    status: 'unmet',
    reason: `${file} is not valid: corosync -t ended with 8`,
    hint: 'to see the error, remove `to_stderr: no` from `logging` and run: corosync -t',
  },
  {
    title: 'says nothing but to the journal',
    answer: { exitCode: 8 },
    journal:
      '  [MAIN  ] Please migrate config file to nodelist.\n  [MAIN  ] Could not open /etc/corosync/authkey: No such file or directory\n  [MAIN  ] Corosync Cluster Engine exiting with status 8 at main.c:1401.\n',
    status: 'unmet',
    reason: `${file} is not valid; corosync logged: Could not open /etc/corosync/authkey: No such file or directory`,
    hint: 'copy /etc/corosync/authkey from another node of the cluster (owner root, mode 0400)',
  },
  {
    title: 'names a missing folder only in the journal',
    answer: { exitCode: 8 },
    journal:
      "  [MAIN  ] Can't open logfile '/srv/log/c.log' for reason: No such file\n  [MAIN  ] Corosync Cluster Engine exiting with status 8 at main.c:1445.\n",
    status: 'unmet',
    reason: `${file} is not valid; corosync logged: Can't open logfile '/srv/log/c.log' for reason: No such file`,
    hint: 'create the directory that corosync logged: mkdir /srv/log',
  },
  {
    title: 'killed',
    answer: { exitCode: undefined, signal: 'SIGSEGV' },
    status: 'unmet',
    reason: `${file} is not valid: corosync -t ended with SIGSEGV`,
    hint: 'see the error: corosync -t',
  },
  {
    title: 'no answer',
    answer: { takes: Infinity },
    status: 'unmet',
    reason: 'corosync -t did not answer within 1min 30s',
    hint: 'it probably waits for a name server; add all nodes to /etc/hosts, and remove dead servers from /etc/resolv.conf',
  },
  {
    title: 'not installed',
    answer: { exitCode: undefined, spawnError: 'ENOENT' },
    status: 'broken',
    reason: 'corosync is not installed',
    hint: 'install the package corosync',
  },
  {
    title: 'cannot be started',
    answer: { exitCode: undefined, spawnError: 'EAGAIN' },
    status: 'unknown',
    reason: 'corosync -t could not be started (EAGAIN)',
  },
]);
