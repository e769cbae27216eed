/** Evidence of causes that a container cannot have: watchdogs, kernel modules, the OOM killer, fencing hardware. */
import { condenseLog } from '../../../../src/advice/causes/collect-evidence.ts';
import type { CollectedEvidence } from '../../../../src/advice/causes/matchers.ts';
import type { CommandOutputEvidence, DiagnosisInput, UnitEvidence } from '../../../../src/cluster/failure-evidence.ts';

export function unit(name: string, changed: Partial<UnitEvidence> = {}): UnitEvidence {
  return {
    ...{ unit: `${name}.service`, loadState: 'loaded', activeState: 'active', subState: 'running', result: 'success' },
    ...{ exitStatus: null, signal: null, log: [] },
    ...changed,
  };
}

export function output(command: string, lines: readonly string[]): CommandOutputEvidence {
  return { command, exitCode: 0, problem: '', lines, cut: 0 };
}

const failed = { activeState: 'failed', subState: 'failed' } as const;

export interface Story extends Pick<DiagnosisInput, 'reasonCode'> {
  readonly culprit?: string;
  readonly reason?: string;
  readonly units?: readonly UnitEvidence[];
  readonly outputs?: readonly CommandOutputEvidence[];
}

/** What muster itself says of the end is in no words that it would use: the causes go by the code. */
export function evidence({ culprit = 'pacemaker.service', reason = 'it failed', ...more }: Story): DiagnosisInput {
  const { reasonCode, units = [], outputs = [] } = more;
  const usual = [unit('corosync'), unit('pacemaker')].filter(({ unit: name }) =>
    units.every(candidate => candidate.unit !== name),
  );
  return { reason, reasonCode, culprit, units: [...usual, ...units], outputs };
}

/** A pacemaker that systemd did not start, since sbd failed. */
const sbd = (log: string, changed: Partial<UnitEvidence> = {}) =>
  evidence({
    units: [
      unit('pacemaker', { activeState: 'inactive', subState: 'dead' }),
      unit('sbd', { ...failed, result: 'exit-code', exitStatus: 1, log: [log], ...changed }),
    ],
  });

const corosyncFailed = (changed: Partial<UnitEvidence>) =>
  evidence({ culprit: 'corosync.service', units: [unit('corosync', { ...failed, ...changed })] });

/** By the code that has to be recognised. The lines are those of the programs' sources. */
export const simulated: Readonly<Record<string, CollectedEvidence>> = {
  'sbd-watchdog': sbd(
    "error: watchdog_init_fd: Seems as if '/dev/watchdog' isn't a valid watchdog-device: No such file or directory",
  ),
  'sbd-fence-message': sbd('warning: Found fencing message - aborting start-up. Manual intervention required!'),
  'sbd-device': sbd('error: Opening device /dev/disk/by-id/sbd failed.: No such file or directory'),
  'sbd-start-timeout': sbd('sbd.service: start operation timed out. Terminating.', {
    result: 'timeout',
    exitStatus: null,
  }),
  'sbd-failed': sbd('sbd.service: Failed with result'),
  'qdevice-certificates': evidence({
    culprit: 'corosync-qdevice.service',
    units: [
      unit('corosync-qdevice', {
        ...failed,
        result: 'exit-code',
        exitStatus: 1,
        log: ["Can't init nss (-8174): security library: bad database."],
      }),
    ],
  }),
  'dlm-module-missing': evidence({
    culprit: 'dlm.service',
    units: [
      unit('dlm', {
        ...failed,
        result: 'exit-code',
        log: ['modprobe: FATAL: Module dlm not found in directory /lib/modules/6.1.0-18-amd64'],
      }),
    ],
  }),
  'unit-missing': evidence({
    units: [unit('pacemaker', { loadState: 'not-found', activeState: 'inactive', subState: 'dead' })],
  }),
  'out-of-memory': corosyncFailed({ result: 'oom-kill', signal: 9 }),
  'access-denied': {
    ...corosyncFailed({ result: 'exit-code', exitStatus: 1 }),
    outputs: [
      output('journalctl --dmesg', [
        'audit: type=1400 audit(1.2:3): apparmor="DENIED" operation="open" profile="/usr/sbin/corosync" name="/etc/corosync/authkey" comm="corosync"',
      ]),
    ],
  },
  'environment-file-missing': corosyncFailed({ result: 'resources' }),
  'unit-set-up-failed': corosyncFailed({ result: 'exit-code', exitStatus: 226 }),
  'start-command-failed': corosyncFailed({
    result: 'exit-code',
    failedCommand: { line: 'ExecStartPre=/usr/bin/virsh list', exitStatus: 1 },
  }),
  'start-limit': corosyncFailed({ result: 'start-limit-hit' }),
  'controller-fails': evidence({
    units: [unit('pacemaker', { log: [' error: Subdaemon pacemaker-controld exceeded maximum respawn count'] })],
  }),
  'remote-key-missing': evidence({ culprit: 'pacemaker_remote.service', reasonCode: 'no-remote-key' }),
  'remote-fatal': evidence({ culprit: 'pacemaker_remote.service', reasonCode: 'ended-for-good' }),
  'pacemaker-fatal': evidence({ reasonCode: 'ended-for-good' }),
  'corosync-lost': evidence({
    units: [
      unit('corosync', { activeState: 'inactive', subState: 'dead' }),
      unit('pacemaker', { log: [' crit: Lost connection to cluster layer, shutting down'] }),
    ],
  }),
  'quorum-options-refused': corosyncFailed({
    result: 'exit-code',
    exitStatus: 20,
    // Of corosync 3.1.7 and 3.1.9.
    log: condenseLog([
      '  [SERV  ] Service engine loaded: corosync watchdog service [7]',
      '  [QUORUM] Quorum provider: corosync_votequorum failed to initialize.',
      "  [SERV  ] Service engine 'corosync_quorum' failed to load for reason 'configuration error: two_node and quorum device cannot be configured at the same time!'",
      '  [MAIN  ] Corosync Cluster Engine exiting with status 20 at service.c:356.',
    ]),
  }),
  'version-refused': evidence({
    units: [
      unit('pacemaker', {
        log: [
          ' error: Shutting down because cluster join with leader n2 failed',
          ' notice: Shutting down and staying down after fatal error',
        ],
      }),
    ],
  }),
  'sbd-awaited': {
    ...evidence({ reasonCode: 'no-nodes' }),
    units: [unit('corosync'), unit('pacemaker', { log: [' notice: Waiting for startup-trigger from SBD.'] })],
  },
  'ring-loopback': evidence({ reasonCode: 'ring-loopback' }),
  'fencing-awaited': evidence({ reasonCode: 'unclean' }),
  'node-unknown': evidence({ reasonCode: 'not-listed' }),
  'joining-slowly': evidence({ reasonCode: 'pending' }),
  'nodelist-missing': evidence({
    culprit: 'corosync-config',
    reason: 'corosync.conf is not valid: No valid name found for local host, because it has no nodelist',
  }),
  'ring-address-lost': evidence({
    culprit: 'corosync.service',
    reasonCode: 'not-quorate',
    outputs: [
      output('corosync-cfgtool -s', ['Local node ID 1, transport knet', 'LINK ID 0 udp', '\taddr\t= 10.77.0.11']),
      output('ip -brief address', ['lo  UNKNOWN  127.0.0.1/8', 'host0@if3  UP  10.77.0.111/24']),
    ],
  }),
  'ring-no-carrier': { ...evidence({ reasonCode: 'waits-for-all' }), missingCarrier: 'host0 has no carrier' },
  'quorum-lost': evidence({
    culprit: 'corosync.service',
    reasonCode: 'not-quorate',
    outputs: [
      output('corosync-quorumtool -s', ['Nodes:            2', 'Quorate:          No', 'Flags:            ']),
      output('corosync-cfgtool -s', ['\t\tnodeid:          2:\tconnected', '\t\tnodeid:          3:\tdisconnected']),
    ],
  }),
  'ring-families-differ': evidence({
    culprit: 'corosync-config',
    reason:
      'corosync.conf is not valid: Nodes for link 0 have different IP families (compared 10.77.0.12 with fd00:77::11)',
  }),
  'ring-never-forms': {
    ...evidence({
      culprit: 'corosync.service',
      units: [
        unit('corosync', {
          log: [
            '  [MAIN  ] Totem is unable to form a cluster because of an operating system or network fault (reason: totem is continuously in gather state).',
          ],
        }),
      ],
      outputs: [output('corosync-quorumtool -s', []), output('corosync-cfgtool -s', [])],
    }),
    silent: ['corosync-quorumtool -s', 'corosync-cfgtool -s'],
  },
  'ring-mtu': evidence({
    culprit: 'corosync.service',
    reasonCode: 'waits-for-all',
    units: [
      unit('corosync', {
        log: [
          '  [TOTEM ] Retransmit List: 2',
          '  [KNET  ] pmtud: possible MTU misconfiguration detected. kernel is reporting MTU: 1500 bytes for host 2 link 0 but the other node is not acknowledging packets of this size.',
          '  [KNET  ] pmtud: Invalid MTU detected for host: 2 link: 0 mtu: 350',
        ],
      }),
    ],
    outputs: [
      output('corosync-quorumtool -s', [
        'Nodes:            1',
        'Quorate:          No',
        'Flags:            2Node WaitForAll',
      ]),
      output('corosync-cfgtool -s', ['\t\tnodeid:          1:\tlocalhost', '\t\tnodeid:          2:\tconnected']),
    ],
  }),
  'memory-not-locked': evidence({
    culprit: 'corosync.service',
    units: [
      unit('corosync', {
        log: [
          '  [MAIN  ] Could not lock memory of service to avoid page faults: Cannot allocate memory (12)',
          '  [MAIN  ] Corosync main process was not scheduled (@1795356424055) for 4005.1021 ms (threshold is 2400.0000 ms). Consider token timeout increase.',
        ],
      }),
    ],
  }),
  'corosync-starved': evidence({
    culprit: 'corosync.service',
    units: [
      unit('corosync', {
        log: [
          '  [MAIN  ] Corosync main process was not scheduled (@1795356424055) for 2405.9744 ms (threshold is 2400.0000 ms). Consider token timeout increase.',
        ],
      }),
    ],
  }),
};
