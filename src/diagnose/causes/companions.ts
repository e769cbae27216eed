/** Failures of sbd, corosync-qdevice and dlm, which pacemaker may need. */
import type { UnitEvidence } from '../../cluster/evidence.ts';
import { addQuorumDevice } from '../../cluster/remedies.ts';
import { factOf } from '../../systemd/why.ts';
import { allOf, anyOf, fixErrorIn, isCulprit, isUp, logged, unless, withoutQuorum, type Cause } from '../cause.ts';

/** The second one is that of a remote node. */
const sbds = ['sbd.service', 'sbd_remote.service'];
const qdevice = 'corosync-qdevice.service';
const withoutSbd = 'pacemaker does not start without sbd, because the watchdog must be able to reset this node';

export const companionCauses: readonly Cause[] = [
  {
    code: 'sbd-watchdog',
    of: 'cluster',
    message: 'sbd cannot open its watchdog',
    why: withoutSbd,
    todo: 'check the watchdog and what uses it: ls -l /dev/watchdog*; fuser -v /dev/watchdog*; correct SBD_WATCHDOG_DEV, or load the driver (softdog only if there is no hardware watchdog)',
    rerun: 'restart',
    find: sbdSays(
      /Cannot open watchdog device|isn't a valid watchdog-device|No watchdog device|watchdog device .*(?:busy|not exist)/i,
    ),
  },
  {
    code: 'sbd-fence-message',
    of: 'cluster',
    message: 'the sbd device holds a fencing message for this node',
    why: 'with SBD_STARTMODE=clean, sbd keeps a fenced node out until an administrator clears the message',
    todo: 'find out on another node why this one was fenced: stonith_admin --history "*"; if it may rejoin: sbd -d DEVICE message LOCAL clear',
    rerun: 'restart',
    find: sbdSays(/Found fencing message - aborting start-up/),
  },
  {
    code: 'sbd-device',
    of: 'cluster',
    message: 'sbd cannot open its device',
    why: withoutSbd,
    todo: 'check whether the disk is there: grep SBD_DEVICE /etc/default/sbd /etc/sysconfig/sbd; sbd -d DEVICE dump; connect the disk or correct SBD_DEVICE; if the disk appears late at boot, add a `device` prerequisite for it',
    rerun: 'restart',
    find: anyOf(
      sbdSays(
        /Opening device \S+ failed|device \S+ .*(?:not exist|No such)|Failed to (?:open|read header from) \S+\. Trying|header .* on \S+ (?:is )?(?:invalid|unreadable)/i,
      ),
      sbdSays(/No devices were available at start-up|Failed to read header/i),
    ),
  },
  {
    code: 'sbd-start-timeout',
    of: 'cluster',
    message: 'sbd took longer to start than systemd allows',
    why: withoutSbd,
    todo: 'if SBD_DELAY_START is set, raise TimeoutStartSec= to at least 1.2 times the delay: systemctl edit {unit}',
    rerun: 'restart',
    find: sbdIs(({ result }) => result === 'timeout'),
  },
  {
    code: 'sbd-failed',
    of: 'cluster',
    message: 'sbd did not start',
    why: withoutSbd,
    todo: fixErrorIn('{unit}'),
    rerun: 'restart',
    find: sbdIs(({ activeState }) => activeState === 'failed'),
  },
  {
    code: 'qdevice-not-configured',
    of: 'cluster',
    message: 'corosync-qdevice should start, but corosync.conf has no quorum device',
    why: 'corosync-qdevice exits at once, and services ordered after it do not start',
    todo: `remove corosync-qdevice from services: in the prerequisites file, or ${addQuorumDevice}`,
    rerun: 'restart',
    find: qdeviceSays(/Can't read quorum\.device\.model/),
  },
  {
    code: 'qdevice-certificates',
    of: 'cluster',
    message: 'corosync-qdevice cannot read the certificates for its quorum device',
    why: 'corosync-qdevice exits without them and its vote is missing. They are needed unless corosync.conf sets tls to off',
    todo: 'copy the folder /etc/corosync/qdevice/net/nssdb from a working node; if no node has it, remove the quorum device and add it again: pcs quorum device remove; pcs quorum device add model net host=HOST algorithm=ffsplit',
    rerun: 'restart',
    find: qdeviceSays(/Can't init nss|NSS error \(-?\d+\)/i),
  },
  {
    code: 'qdevice-unreachable',
    of: 'cluster',
    message: 'corosync-qdevice cannot reach its server',
    why: 'the vote of the quorum device is missing, so this part of the cluster may lack quorum',
    todo: 'test the connection: corosync-qdevice-tool -s; nc -vz HOST 5403; on that host, check the firewall and the server: systemctl status corosync-qnetd',
    rerun: 'restart',
    find: qdeviceSays(/Can't connect to qnetd|Unhandled error when connecting|Connect timeout|host\. *\(-?\d+\)/i),
  },
  {
    code: 'dlm-module-missing',
    of: 'cluster',
    message: 'the kernel module dlm is missing',
    why: 'dlm cannot start, and neither can lvmlockd or a cluster file system that needs it',
    todo: 'install the modules of the running kernel (Debian: linux-image-$(uname -r), Ubuntu: linux-modules-extra-$(uname -r), others: kernel-modules-extra), and test it: modprobe dlm',
    rerun: 'restart',
    find: logged('dlm.service', /Module dlm not found|modprobe: (?:FATAL|ERROR).*dlm/i),
  },
];

/** Errors that sbd logged at its start do not matter once it is running. */
function sbdSays(pattern: RegExp): Cause['find'] {
  return anyOf(...sbds.map(sbd => unless(isUp(sbd), logged(sbd, pattern))));
}

/** A missing vote matters only if this node lacks quorum or corosync-qdevice itself failed. */
function qdeviceSays(pattern: RegExp): Cause['find'] {
  return allOf(anyOf(withoutQuorum, isCulprit(qdevice)), logged(qdevice, pattern));
}

function sbdIs(test: (unit: UnitEvidence) => boolean): Cause['find'] {
  return ({ units }) => {
    const found = units.find(each => sbds.includes(each.unit) && test(each));
    return found && { seen: `${found.unit} ${factOf(found)}`, words: { unit: found.unit } };
  };
}
