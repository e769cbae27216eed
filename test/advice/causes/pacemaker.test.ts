import { expect, it } from 'vitest';
import { findKnownCause } from '../../../src/advice/causes/diagnosis.ts';
import { evidence, unit } from './support/simulated.ts';

const cib = '/var/lib/pacemaker/cib';
const owned = 'must be owned and writable by either user hacluster or group haclient';
const all = ['2.0.5', '2.1.2', '2.1.5', '2.1.9', '3.0.2'] as const;

/** What each version writes into the journal, by its source, and the cause of it. `undefined`: it is of no cause. */
const words: readonly (readonly [string, readonly (typeof all)[number][], string])[] = [
  ['hacluster-missing', all, 'error: Cluster user hacluster does not exist, aborting Pacemaker startup'],
  ['cib-permissions', all, `error: ${cib}/cib.xml ${owned}`],
  ['cib-permissions', all, `error: ${cib}/cib.xml.sig ${owned}`],
  [
    'cib-permissions',
    ['2.0.5', '2.1.2', '2.1.5', '2.1.9'],
    `warning: Could not verify cluster configuration file ${cib}/cib.xml: Permission denied (13)`,
  ],
  [
    'cib-permissions',
    ['3.0.2'],
    `warning: Could not verify cluster configuration file ${cib}/cib.xml: stat() failed: Permission denied`,
  ],
  ['cib-schema-unknown', ['2.0.5', '2.1.2', '2.1.5', '2.1.9'], 'error: CIB does not validate with pacemaker-4.0'],
  [
    'cib-schema-unknown',
    ['3.0.2'],
    'error: Cannot validate CIB with unknown validate-with (manually edit to use a known schema)',
  ],
  [
    'cib-schema-unknown',
    all,
    'error: Local CIB query resulted in an error: Update does not conform to the configured schema',
  ],
  ['cib-corrupt', all, `warning: Cluster configuration file ${cib}/cib.xml is corrupt (unparseable as XML)`],
  ['cib-corrupt', ['2.0.5', '2.1.2', '2.1.5'], `error: Archiving unusable file ${cib}/cib.xml as ${cib}/cib.auto.x1`],
  ['cib-corrupt', ['2.1.9'], `error: Archived unusable file ${cib}/cib.xml as ${cib}/cib.auto.x1`],
  ['cib-corrupt', ['3.0.2'], `error: Archived cib.xml and cib.xml.sig in ${cib}/cib.auto.x1 after digest mismatch`],
  [
    'cib-corrupt',
    ['2.0.5'],
    'error: cib_process_modify: Forked child 7 to record non-fatal assert at cib_ops.c:348 : obj_root != NULL',
  ],
  [
    'cib-corrupt',
    ['2.1.2', '2.1.5', '2.1.9', '3.0.2'],
    'error: cib_process_modify: Triggered fatal assertion at cib_ops.c:353 : obj_root != NULL',
  ],
  ['fenced', all, 'crit: We were allegedly just fenced by n2 for n2!'],
  [
    'subdaemon-missing',
    ['2.0.5', '2.1.2', '2.1.5', '2.1.9'],
    'crit: Could not execute /usr/libexec/pacemaker/pacemaker-based: No such file or directory',
  ],
  ['subdaemon-missing', ['3.0.2'], 'crit: Could not execute subdaemon pacemaker-based: No such file or directory'],
  ['version-refused', all, 'error: Shutting down because cluster join with leader n2 failed'],
  ['version-refused', all, "error: Local feature set (3.6.1) is incompatible with DC's (3.20.1)"],
  [
    'controller-fails',
    ['2.0.5', '2.1.2', '2.1.5', '2.1.9'],
    'error: Child respawn count exceeded by pacemaker-controld',
  ],
  ['controller-fails', ['3.0.2'], 'error: Subdaemon pacemaker-controld exceeded maximum respawn count'],
  ['pacemaker-fatal', all, 'warning: Shutting cluster down because pacemaker-controld[71] had fatal failure'],
  ['pacemaker-fatal', all, 'notice: Shutting down and staying down after fatal error'],
  ['controller-restarted', all, 'warning: pacemaker-controld[71] terminated with signal 9 (Killed)'],
  ['controller-restarted', all, 'error: pacemaker-controld[71] exited with status 1 (Error occurred)'],
  ['sbd-awaited', ['2.0.5', '2.1.2', '2.1.5', '2.1.9'], 'notice: Waiting for startup-trigger from SBD.'],
  ['sbd-awaited', ['3.0.2'], 'notice: Waiting for startup-trigger from SBD'],
  ['controller-stuck', ['2.1.5'], 'notice: pacemaker-controld[71] is unresponsive to ipc after 1 tries'],
  ['controller-stuck', ['2.1.9'], 'notice: pacemaker-controld[71] is unresponsive to IPC after 1 attempt'],
  [
    'controller-stuck',
    ['3.0.2'],
    'notice: Subdaemon pacemaker-controld[71] is unresponsive to IPC after 1 attempt (will recheck later)',
  ],
  ['pacemaker-and-remote', all, 'warning: Verify pacemaker and pacemaker_remote are not both enabled.'],
  ['undefined', all, 'error: Could not execute alert mail: Timer expired'],
  ['undefined', ['2.1.5', '2.1.9', '3.0.2'], 'error: Cannot execute start of vip: No executor connection'],
];

const remoteWords: typeof words = [
  ['remote-port-taken', ['2.0.5', '2.1.2', '2.1.5'], 'error: Cannot bind to 0.0.0.0: Address already in use (98)'],
  ['remote-port-taken', ['2.1.9', '3.0.2'], 'error: Cannot bind to ::: Address already in use'],
  [
    'remote-address-missing',
    ['2.0.5', '2.1.2', '2.1.5'],
    'error: Cannot bind to 10.99.9.9: Cannot assign requested address (99)',
  ],
  ['remote-address-missing', ['2.1.9', '3.0.2'], 'error: Cannot bind to 10.99.9.9: Cannot assign requested address'],
  ['remote-address-missing', all, 'error: Unable to get IP address(es) for n1.example: Name or service not known'],
  ['remote-certificates', ['3.0.2'], 'error: Failed to set X509 CA file: Error while reading file.'],
  ['remote-certificates', ['3.0.2'], 'error: Failed to set X509 cert/key pair: Error while reading file.'],
  ['pacemaker-and-remote', all, 'error: Could not start lrmd IPC server: Address already in use (-98)'],
  ['remote-fatal', all, 'error: Failed to create TLS listener: shutting down and staying down'],
];

const rows = (name: string, table: typeof words) =>
  table.flatMap(([code, versions, line]) => versions.map(version => [name, version, line, code] as const));

it.each([...rows('pacemaker', words), ...rows('pacemaker_remote', remoteWords)])('%s %s: %s', (name, _, line, code) => {
  const found = findKnownCause(evidence({ culprit: `${name}.service`, units: [unit(name, { log: [` ${line}`] })] }));
  expect(String(found?.code)).toBe(code);
});

it('an unreadable CIB is not blamed on its schema, although Pacemaker 3 says misconfigured', () => {
  const log = [
    ` error: ${cib}/cib.xml ${owned}`,
    ' error: Local CIB query resulted in an error: Permission denied',
    ' error: The cluster is mis-configured - shutting down and staying down',
  ];
  expect(findKnownCause(evidence({ units: [unit('pacemaker', { log })] }))?.code).toBe('cib-permissions');
});
