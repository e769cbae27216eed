import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { findKnownCause, knownFailureCauses } from '../../../../src/advice/causes/diagnosis.ts';
import type { DiagnosisInput } from '../../../../src/cluster/failure-evidence.ts';
import { evidence, simulated, unit } from '../support/simulated.ts';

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
  JSON.parse(readFileSync(new URL(`${suite}/${name}.json`, folder), 'utf8')) as DiagnosisInput;

describe('finds the cause in evidence from a real node', () => {
  it.each(fixtures)('$suite, $name', fixture => {
    expect(Object.keys(real)).toContain(fixture.name);
    expect(findKnownCause(read(fixture))?.code).toBe(real[fixture.name]);
  });
});

describe('finds the cause in simulated evidence', () => {
  it.each(Object.entries(simulated))('%s', (code, evidence) => {
    expect(findKnownCause(evidence)?.code).toBe(code);
  });
});

describe("pacemaker's log lines about the CIB", () => {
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
    expect(findKnownCause(first)?.code).toBe('no-dc-yet');
  });

  it.each([
    [
      '2.0 to 2.1.5',
      ' error: Archiving unusable file /var/lib/pacemaker/cib/cib.xml as /var/lib/pacemaker/cib/cib.auto.x1',
    ],
    ['2.1.9', ' error: Archived unusable file /var/lib/pacemaker/cib/cib.xml as /var/lib/pacemaker/cib/cib.auto.x1'],
    ['3.0.2', ' error: Archived cib.xml and cib.xml.sig in /var/lib/pacemaker/cib/cib.auto.x1 after digest mismatch'],
  ])('a copy that does not fit its digest is damaged: %s', (_, line) => {
    expect(findKnownCause(withLog(line))?.code).toBe('cib-corrupt');
  });
});

it('a node that pacemaker does not list has changed its name, even while crm_mon shows no DC', () => {
  const noDc = read({ suite: 'bookworm', name: 'no-dc' });
  expect(findKnownCause({ ...noDc, reasonCode: undefined })?.seen).toContain('Current DC: NONE');
  expect(findKnownCause({ ...noDc, reasonCode: 'not-listed' })?.code).toBe('node-unknown');
});

it('every cause of the catalogue has a real or a simulated case', () => {
  const covered = new Set([...fixtures.map(({ name }) => real[name]), ...Object.keys(simulated)]);
  expect(knownFailureCauses.map(({ code }) => code).filter(code => !covered.has(code))).toEqual([]);
});

it('fills every placeholder of the message and the remedy', () => {
  for (const evidence of [...fixtures.map(read), ...Object.values(simulated)]) {
    const found = findKnownCause(evidence);
    expect(`${found?.message} ${found?.remedy}`).not.toMatch(/\{\w+\}/);
  }
});

it('a cause of the cluster is not looked for when pcsd or a service of the site failed', () => {
  const evidence = read({ suite: 'bookworm', name: 'authkey-missing' });
  expect(findKnownCause({ ...evidence, culprit: 'pcsd.service' })).toBeUndefined();
  expect(findKnownCause({ ...evidence, culprit: 'site.service' })).toBeUndefined();
  expect(findKnownCause({ ...evidence, culprit: '' })).toBeUndefined();
});

it("matches the code of muster's own reason, and not its text", () => {
  const reason = 'node n1 is pending: it is joining';
  expect(findKnownCause(evidence({ reason, reasonCode: 'not-listed' }))).toMatchObject({
    code: 'node-unknown',
    seen: reason,
  });
  expect(findKnownCause(evidence({ reason }))).toBeUndefined();
});

it('sbd of a remote node is a unit of its own, and the remedy names it', () => {
  const failed = unit('sbd_remote', { activeState: 'failed', subState: 'failed', result: 'timeout' });
  const found = findKnownCause(evidence({ culprit: 'pacemaker_remote.service', units: [failed] }));
  expect(found).toMatchObject({ code: 'sbd-start-timeout', remedy: expect.stringMatching(/sbd_remote\.service$/) });
});

// corosync says `bindnet` of this node's own name.
it.each(['node', 'bindnet'])('finds an unresolvable %s address in the output of corosync -t alone', word => {
  const reason = `prerequisite corosync-config was not met within its timeout: failed to parse ${word} address 'n9'`;
  expect(findKnownCause({ reason, culprit: 'corosync-config', units: [], outputs: [] })).toMatchObject({
    code: 'node-name-unresolvable',
    message: 'the node address n9 in corosync.conf does not resolve',
    seen: reason,
  });
});

it('a cause that drove its unit into the start limit also resets that limit', () => {
  const todoOf = (name: string) => findKnownCause(read({ suite: 'bookworm', name }))?.remedy;
  expect(todoOf('start-limit')).toBe(
    `${todoOf('conf-missing')}; reset the start limit: systemctl reset-failed corosync.service`,
  );
});
