import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { Case } from '../../../src/cluster/evidence.ts';
import { catalogue, recognise } from '../../../src/diagnose/diagnosis.ts';
import { evidence, output, simulated, unit } from '../simulated.ts';

/** What real nodes of Debian 12 and 13 showed when they were brought into this state. */
const real: Readonly<Record<string, string | undefined>> = {
  'address-missing': 'ring-address-missing',
  'already-running': 'corosync-already-running',
  'authkey-mismatch': 'peers-have-another-key',
  'authkey-missing': 'authkey-missing',
  'authkey-short': 'authkey-invalid',
  'cib-corrupt': 'cib-corrupt',
  'cib-newer-schema': 'cib-schema-unknown',
  'cib-permission': 'cib-permissions',
  'conf-brace': 'corosync-config-invalid',
  'conf-missing': 'corosync-config-missing',
  'conf-version': 'corosync-config-invalid',
  'config-version': 'config-version-differs',
  'controld-crashing': 'controller-restarted',
  'controld-missing': 'subdaemon-missing',
  'controld-stopped': 'controller-stuck',
  'corosync-killed': 'killed',
  'crypto-mismatch': 'peers-have-another-key',
  'exec-missing': 'program-missing',
  fenced: 'fenced',
  'hacluster-missing': 'hacluster-missing',
  hung: 'corosync-hangs',
  'knet-plugin-missing': 'crypto-module-missing',
  'library-missing': 'library-missing',
  masked: 'unit-masked',
  'no-dc': 'no-dc-yet',
  'no-votequorum': 'quorum-provider-missing',
  'nodeid-missing': 'nodeid-missing',
  'nodeid-twice': 'nodeid-twice',
  'pacemaker-beside-remote': 'pacemaker-and-remote',
  'pcsd-bind-address': 'pcsd-address-missing',
  'pcsd-cert-permission': 'pcsd-permissions',
  'pcsd-certificate': 'pcsd-certificate',
  'pcsd-disk-full': 'pcsd-disk-full',
  'pcsd-environment': 'pcsd-environment-missing',
  'pcsd-port-taken': 'pcsd-port-taken',
  'pcsd-ruby': 'pcsd-ruby-failed',
  'peer-unresolvable': 'node-name-unresolvable',
  'port-taken': 'corosync-port-taken',
  'qdevice-unconfigured': 'qdevice-not-configured',
  'qdevice-unreachable': 'qdevice-unreachable',
  'quorum-lost': 'peers-unreachable',
  'remote-address-missing': 'remote-address-missing',
  'remote-beside-pacemaker': 'pacemaker-and-remote',
  'remote-certificates': 'remote-certificates',
  'remote-port-taken': 'remote-port-taken',
  'ring-cut': 'peers-unreachable',
  segv: 'crashed',
  'shm-full': 'shared-memory-full',
  // The start limit is what was hit last; what has to be mended is the reason of the first failure.
  'start-limit': 'corosync-config-missing',
  'start-timeout': 'start-timeout',
  'var-full': 'disk-full',
  'var-readonly': 'disk-read-only',
  'waiting-for-peer': 'waiting-for-peers',
  // Nothing is wrong with these.
  'cib-dir-permission': undefined,
  'cluster-name': undefined,
  mtu: undefined,
  'standby-maintenance': undefined,
};

const folder = new URL('../fixtures/', import.meta.url);
const fixtures = ['bookworm', 'trixie'].flatMap(suite =>
  readdirSync(new URL(`${suite}/`, folder)).map(file => ({ suite, name: file.replace(/\.json$/, '') })),
);
const read = ({ suite, name }: { readonly suite: string; readonly name: string }) =>
  JSON.parse(readFileSync(new URL(`${suite}/${name}.json`, folder), 'utf8')) as Case;

describe('what was taken from a real node', () => {
  it.each(fixtures)('$suite, $name', fixture => {
    expect(Object.keys(real)).toContain(fixture.name);
    expect(recognise(read(fixture))?.code).toBe(real[fixture.name]);
  });
});

describe('what a lab cannot have, or not safely', () => {
  it.each(Object.entries(simulated))('%s', (code, evidence) => {
    expect(recognise(evidence)?.code).toBe(code);
  });
});

describe('a denial of the kernel is only a cause when it befell the daemon that failed', () => {
  const denied = simulated['access-denied'] as Case;
  const findCode = (line: string) => recognise({ ...denied, outputs: [output('journalctl --dmesg', [line])] })?.code;
  const apparmor = (comm: string, name: string, profile = comm) =>
    `audit: type=1400 audit(1.2:3): apparmor="DENIED" operation="open" profile="/usr/sbin/${profile}" name="${name}" pid=7 comm="${comm}" requested_mask="r"`;

  it.each([
    ['AppArmor', apparmor('corosync', '/etc/corosync/authkey')],
    ['before its program was executed', apparmor('(corosync)', '/usr/sbin/corosync')],
    [
      'SELinux',
      'audit: type=1400 audit(1.2:3): avc:  denied  { read } for  pid=7 comm="corosync" name="authkey" dev="sda1" scontext=system_u:system_r:cluster_t:s0 tclass=file permissive=0',
    ],
  ])('%s', (_, line) => expect(findCode(line)).toBe('access-denied'));

  it('with a name that the kernel has cut to 15 characters', () => {
    const culprit = 'corosync-qdevice.service';
    const units = [{ ...denied.units[0]!, unit: culprit, activeState: 'failed' }];
    const outputs = [output('journalctl --dmesg', [apparmor('corosync-qdevic', '/etc/corosync/qdevice')])];
    expect(recognise({ ...denied, culprit, units, outputs })?.code).toBe('access-denied');
  });

  it('told by auditd, which has it alone where it runs', () => {
    const line = 'type=AVC msg=audit(1.2:3): avc:  denied  { read } for  pid=7 comm="corosync" name="authkey"';
    const outputs = [output('journalctl --dmesg', []), output('ausearch --input-logs', ['----', line])];
    expect(recognise({ ...denied, outputs })?.code).toBe('access-denied');
  });

  it.each([
    ['another program, and a file of the cluster', apparmor('backup', '/etc/corosync/corosync.conf')],
    ['another daemon of the cluster', apparmor('pacemakerd', '/var/lib/pacemaker/cib')],
    ['a program whose name only begins like it', apparmor('corosync-notify', '/etc/corosync/corosync.conf')],
    ['another program with a profile of that name', apparmor('nsd', '/etc/nsd', 'corosync')],
  ])('not: %s', (_, line) => expect(findCode(line)).not.toBe('access-denied'));
});

it('with udpu the address that corosync-cfgtool shows is the one of a peer', () => {
  // Of corosync 3.1.7 and 3.1.9 on 10.77.0.11, whose peer is off.
  const links = ['Local node ID 1, transport udpu', 'LINK ID 0 ', '\taddr\t= 10.77.0.12', '\tstatus:'];
  const nodes = ['\t\tnodeid:          1:\tlocalhost', '\t\tnodeid:          2:\tdisconnected'];
  const outputs = [
    output('corosync-cfgtool -s', [...links, ...nodes]),
    output('ip -brief address', ['lo  UNKNOWN  127.0.0.1/8', 'host0@if3  UP  10.77.0.11/24']),
  ];
  expect(recognise(evidence({ culprit: 'corosync.service', reasonCode: 'waits-for-all', outputs }))?.code).toBe(
    'waiting-for-peers',
  );
});

describe('what corosync-cfgtool prints in other versions, after their source', () => {
  const v2 = [
    ...['Printing ring status.', 'Local node ID 1', 'RING ID 0', '\tid\t= 10.77.0.11'],
    '\tstatus\t= ring 0 active with no faults',
  ];
  // Also of 3.1.0.
  const v3 = (peer: string) => [
    ...['Printing link status.', 'Local node ID 1', 'LINK ID 0', '\taddr\t= 10.77.0.11', '\tstatus:'],
    ...['\t\tnodeid  1:\tlocalhost', `\t\tnodeid  2:\t${peer}`],
  ];
  // Printed by Debian 11.
  const v312 = (peer: string) => [
    ...['Local node ID 1, transport knet', 'LINK ID 0', '\taddr\t= 10.77.0.11', '\tstatus:'],
    ...['\t\tnodeid:   1:\tlocalhost', `\t\tnodeid:   2:\t${peer}`],
  ];
  const nodes = (count: number) => [`Nodes:            ${count}`, 'Quorate:          No'];
  const findCode = (
    links: readonly string[],
    members: readonly string[],
    address = '10.77.0.11',
    log: string[] = [],
  ) => {
    const outputs = [
      output('corosync-quorumtool -s', members),
      output('corosync-cfgtool -s', links),
      output('ip -brief address', ['lo  UNKNOWN  127.0.0.1/8', `eth1  UP  ${address}/24`]),
    ];
    const units = [unit('corosync', { log })];
    return recognise(evidence({ culprit: 'corosync.service', reasonCode: 'not-quorate', outputs, units }))?.code;
  };

  it.each([
    ['2.4.5, alone', v2, 1, 'peers-unreachable'],
    ['2.4.5, one of two peers is there', v2, 2, 'quorum-lost'],
    ['3.0.4, alone', v3('disconnected'), 1, 'peers-unreachable'],
    ['3.0.4, the peer is connected', v3('connected'), 1, 'quorum-lost'],
    ['3.1.2, alone', v312('disconnected'), 1, 'peers-unreachable'],
    ['3.1.2, the peer is connected', v312('connected'), 1, 'quorum-lost'],
  ])('%s', (_, links, members, code) => expect(findCode(links, nodes(members))).toBe(code));

  it.each([
    ['2.4.5', v2],
    ['3.0.4', v3('disconnected')],
  ])('%s, without its ring address', (_, links) => {
    expect(findCode(links, nodes(1), '192.0.2.1')).toBe('ring-address-lost');
  });

  it('2.4.5, with another key than its peers', () => {
    const log = ['  [TOTEM ] Digest does not match', '  [TOTEM ] Received message has invalid digest... ignoring.'];
    expect(findCode(v2, nodes(1), undefined, log)).toBe('peers-have-another-key');
  });
});

it.each([
  ['corosync-config-missing', "Can't read file /etc/corosync/corosync.conf reason = (No such file or directory)"],
  ['authkey-invalid', '  [MAIN  ] Could only read 512 bits of 1024 bits from /etc/corosync/authkey.'],
  [
    'ring-address-missing',
    '  [TOTEM ] One of your ip addresses are now bound to localhost. Corosync would not work correctly.',
  ],
])('corosync 2.4.5 has words of its own: %s', (code, line) => {
  const units = [unit('corosync', { activeState: 'failed', result: 'exit-code', exitStatus: 8, log: [line] })];
  expect(recognise(evidence({ culprit: 'corosync.service', units }))?.code).toBe(code);
});

it('a quorum device without a host is not called missing', () => {
  const log = ['Qdevice net daemon address is not defined (quorum.device.net.host)'];
  const units = [unit('corosync-qdevice', { activeState: 'failed', result: 'exit-code', exitStatus: 1, log })];
  expect(recognise(evidence({ culprit: 'corosync-qdevice.service', units }))).toBeUndefined();
});

describe("pacemaker's words on the CIB", () => {
  const noDc = read({ suite: 'bookworm', name: 'no-dc' });
  const withLog = (...lines: readonly string[]) => ({
    ...noDc,
    units: noDc.units.map(candidate =>
      candidate.unit === 'pacemaker.service' ? { ...candidate, log: [...lines, ...candidate.log] } : candidate,
    ),
  });

  it('a node that starts for the first time has no copy, and nothing is damaged', () => {
    const first = withLog(
      ' notice: /var/lib/pacemaker/cib/cib.xml not found: No such file or directory',
      ' warning: Primary configuration corrupt or unusable, trying backups in /var/lib/pacemaker/cib',
      ' warning: Continuing with an empty configuration.',
    );
    expect(recognise(first)?.code).toBe('no-dc-yet');
  });

  it.each([
    [
      '2.0 to 2.1.5',
      ' error: Archiving unusable file /var/lib/pacemaker/cib/cib.xml as /var/lib/pacemaker/cib/cib.auto.x1',
    ],
    ['2.1.9', ' error: Archived unusable file /var/lib/pacemaker/cib/cib.xml as /var/lib/pacemaker/cib/cib.auto.x1'],
    ['3.0.2', ' error: Archived cib.xml and cib.xml.sig in /var/lib/pacemaker/cib/cib.auto.x1 after digest mismatch'],
  ])('a copy that does not fit its digest is damaged: %s', (_, line) => {
    expect(recognise(withLog(line))?.code).toBe('cib-corrupt');
  });
});

it('a node that pacemaker does not list has changed its name, even while crm_mon shows no DC', () => {
  const noDc = read({ suite: 'bookworm', name: 'no-dc' });
  expect(recognise({ ...noDc, reasonCode: undefined })?.seen).toContain('Current DC: NONE');
  expect(recognise({ ...noDc, reasonCode: 'not-listed' })?.code).toBe('node-unknown');
});

it('every cause of the catalogue has a real or a simulated case', () => {
  const covered = new Set([...fixtures.map(({ name }) => real[name]), ...Object.keys(simulated)]);
  expect(catalogue.map(({ code }) => code).filter(code => !covered.has(code))).toEqual([]);
});

it('all words of what is told are filled in', () => {
  for (const evidence of [...fixtures.map(read), ...Object.values(simulated)]) {
    const found = recognise(evidence);
    expect(`${found?.message} ${found?.remedy}`).not.toMatch(/\{\w+\}/);
  }
});

it('a cause of the cluster is not looked for when pcsd or a service of the site failed', () => {
  const evidence = read({ suite: 'bookworm', name: 'authkey-missing' });
  expect(recognise({ ...evidence, culprit: 'pcsd.service' })).toBeUndefined();
  expect(recognise({ ...evidence, culprit: 'site.service' })).toBeUndefined();
  expect(recognise({ ...evidence, culprit: '' })).toBeUndefined();
});

it("the words of muster's own reason decide nothing, only its code", () => {
  const reason = 'node n1 is pending: it is joining';
  expect(recognise(evidence({ reason, reasonCode: 'not-listed' }))).toMatchObject({
    code: 'node-unknown',
    seen: reason,
  });
  expect(recognise(evidence({ reason }))).toBeUndefined();
});

it('sbd of a remote node is a unit of its own, and the remedy names it', () => {
  const failed = unit('sbd_remote', { activeState: 'failed', subState: 'failed', result: 'timeout' });
  const found = recognise(evidence({ culprit: 'pacemaker_remote.service', units: [failed] }));
  expect(found).toMatchObject({ code: 'sbd-start-timeout', remedy: expect.stringMatching(/sbd_remote\.service$/) });
});

// corosync says `bindnet` of this node's own name.
it.each(['node', 'bindnet'])('what corosync -t said of a %s address is enough', word => {
  const reason = `prerequisite corosync-config was not met within its timeout: failed to parse ${word} address 'n9'`;
  expect(recognise({ reason, culprit: 'corosync-config', units: [], outputs: [] })).toMatchObject({
    code: 'node-name-unresolvable',
    message: 'the node address n9 in corosync.conf does not resolve',
    seen: reason,
  });
});

it('a cause that drove its unit into the start limit also resets that limit', () => {
  const todoOf = (name: string) => recognise(read({ suite: 'bookworm', name }))?.remedy;
  expect(todoOf('start-limit')).toBe(
    `${todoOf('conf-missing')}; reset the start limit: systemctl reset-failed corosync.service`,
  );
});
