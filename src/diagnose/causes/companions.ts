/** Failures of sbd, corosync-qdevice and dlm, which pacemaker may need. */
import { addQuorumDevice } from '../../cluster/remedies.ts';
import { qdevice, sbds } from '../../cluster/units.ts';
import { factOf } from '../../systemd/why.ts';
import {
  anyOf,
  causes,
  fixErrorIn,
  isActive,
  logged,
  ofCluster,
  unless,
  when,
  withoutQuorum,
  type Find,
} from '../cause.ts';

const withoutSbd = 'pacemaker does not start without sbd, because the watchdog must be able to reset this node';

export const companionCauses = causes(ofCluster, {
  'sbd-watchdog': {
    message: 'sbd cannot open its watchdog',
    why: withoutSbd,
    todo: 'check the watchdog and what uses it: ls -l /dev/watchdog*; fuser -v /dev/watchdog*; correct SBD_WATCHDOG_DEV, or load the driver (softdog only if there is no hardware watchdog)',
    find: sbdSays(
      /Cannot open watchdog device|isn't a valid watchdog-device|No watchdog device|watchdog device .*(?:busy|not exist)/i,
    ),
  },
  'sbd-fence-message': {
    message: 'the sbd device holds a fencing message for this node',
    why: 'with SBD_STARTMODE=clean, sbd keeps a fenced node out until an administrator clears the message',
    todo: 'find out on another node why this one was fenced: stonith_admin --history "*"; if it may rejoin: sbd -d DEVICE message LOCAL clear',
    find: sbdSays(/Found fencing message - aborting start-up/),
  },
  'sbd-device': {
    message: 'sbd cannot open its device',
    why: withoutSbd,
    todo: 'check whether the disk is there: grep SBD_DEVICE /etc/default/sbd /etc/sysconfig/sbd; sbd -d DEVICE dump; connect the disk or correct SBD_DEVICE; if the disk appears late at boot, add a `device` prerequisite for it',
    find: anyOf(
      sbdSays(
        /Opening device \S+ failed|device \S+ .*(?:not exist|No such)|Failed to (?:open|read header from) \S+\. Trying|header .* on \S+ (?:is )?(?:invalid|unreadable)/i,
      ),
      sbdSays(/No devices were available at start-up|Failed to read header/i),
    ),
  },
  'sbd-start-timeout': {
    message: 'sbd took longer to start than systemd allows',
    why: withoutSbd,
    todo: 'if SBD_DELAY_START is set, raise TimeoutStartSec= to at least 1.2 times the delay: systemctl edit {unit}',
    find: inState(sbds, 'result', 'timeout'),
  },
  'sbd-failed': {
    message: 'sbd did not start',
    why: withoutSbd,
    todo: fixErrorIn('{unit}'),
    find: inState(sbds, 'activeState', 'failed'),
  },
  'qdevice-not-configured': {
    message: 'corosync-qdevice should start, but corosync.conf has no quorum device',
    why: 'corosync-qdevice exits at once, and services ordered after it do not start',
    todo: `remove corosync-qdevice from services: in the prerequisites file, or ${addQuorumDevice}`,
    find: qdeviceSays(/Can't read quorum\.device\.model/),
  },
  'qdevice-certificates': {
    message: 'corosync-qdevice cannot read the certificates for its quorum device',
    why: 'corosync-qdevice exits without them and its vote is missing. They are needed unless corosync.conf sets tls to off',
    todo: 'copy the folder /etc/corosync/qdevice/net/nssdb from a working node; if no node has it, remove the quorum device and add it again: pcs quorum device remove; pcs quorum device add model net host=HOST algorithm=ffsplit',
    find: qdeviceSays(/Can't init nss|NSS error \(-?\d+\)/i),
  },
  'qdevice-unreachable': {
    message: 'corosync-qdevice cannot reach its server',
    why: 'the vote of the quorum device is missing, so this part of the cluster may lack quorum',
    todo: 'test the connection: corosync-qdevice-tool -s; nc -vz HOST 5403; on that host, check the firewall and the server: systemctl status corosync-qnetd',
    find: qdeviceSays(/Can't connect to qnetd|Unhandled error when connecting|Connect timeout|host\. *\(-?\d+\)/i),
  },
  'dlm-module-missing': {
    message: 'the kernel module dlm is missing',
    why: 'dlm cannot start, and neither can lvmlockd or a cluster file system that needs it',
    todo: 'install the modules of the running kernel (Debian: linux-image-$(uname -r), Ubuntu: linux-modules-extra-$(uname -r), others: kernel-modules-extra), and test it: modprobe dlm',
    find: logged('dlm.service', /Module dlm not found|modprobe: (?:FATAL|ERROR).*dlm/i),
  },
});

/** Errors that sbd logged at its start do not matter once it is running. */
function sbdSays(pattern: RegExp): Find {
  return anyOf(...sbds.map(sbd => unless(isActive(sbd), logged(sbd, pattern))));
}

/** A missing vote matters only if this node lacks quorum or corosync-qdevice itself failed. */
function qdeviceSays(pattern: RegExp): Find {
  return when(evidence => evidence.culprit === qdevice || withoutQuorum(evidence), logged(qdevice, pattern));
}

export function inState(names: readonly string[], field: 'result' | 'activeState', value: string): Find {
  return ({ units }) => {
    const found = units.find(each => names.includes(each.unit) && each[field] === value);
    return found && { seen: `${found.unit} ${factOf(found)}`, words: { unit: found.unit } };
  };
}
