import { describe, expect, it } from 'vitest';
import { findKnownCause } from '../../../src/advice/causes/diagnosis.ts';
import type { DiagnosisInput } from '../../../src/cluster/failure-evidence.ts';
import { evidence, output, simulated, unit } from './support/simulated.ts';

describe('a denial of the kernel is a cause only if it concerns the daemon that failed', () => {
  const denied = simulated['access-denied'] as DiagnosisInput;
  const findCode = (line: string) =>
    findKnownCause({ ...denied, outputs: [output('journalctl --dmesg', [line])] })?.code;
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
    expect(findKnownCause({ ...denied, culprit, units, outputs })?.code).toBe('access-denied');
  });

  it('that only auditd has logged', () => {
    const line = 'type=AVC msg=audit(1.2:3): avc:  denied  { read } for  pid=7 comm="corosync" name="authkey"';
    const outputs = [output('journalctl --dmesg', []), output('ausearch --input-logs', ['----', line])];
    expect(findKnownCause({ ...denied, outputs })?.code).toBe('access-denied');
  });

  it.each([
    ['another program, and a file of the cluster', apparmor('backup', '/etc/corosync/corosync.conf')],
    ['another daemon of the cluster', apparmor('pacemakerd', '/var/lib/pacemaker/cib')],
    ['a program whose name only begins like it', apparmor('corosync-notify', '/etc/corosync/corosync.conf')],
    ['another program with a profile of that name', apparmor('nsd', '/etc/nsd', 'corosync')],
  ])('not: %s', (_, line) => expect(findCode(line)).not.toBe('access-denied'));
});

it('a quorum device without a host is not called missing', () => {
  const log = ['Qdevice net daemon address is not defined (quorum.device.net.host)'];
  const units = [unit('corosync-qdevice', { activeState: 'failed', result: 'exit-code', exitStatus: 1, log })];
  expect(findKnownCause(evidence({ culprit: 'corosync-qdevice.service', units }))).toBeUndefined();
});
