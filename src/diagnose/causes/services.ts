/** These causes explain why sbd, corosync-qdevice, dlm and pcsd fail, and how any other service can fail. */
import { addListenAddress, addQuorumDevice, findError, fixErrorIn, renewQuorumDevice } from '../../cluster/remedies.ts';
import { foundFencingMessage } from '../../cluster/sbd.ts';
import { pcsd, qdevice, sbds } from '../../cluster/units.ts';
import { isUp } from '../../systemd/systemd.ts';
import { downs, factOf, whyDown, whyNotLoaded, type DownCode } from '../../systemd/failures.ts';
import {
  anyOf,
  causes,
  culpritIs,
  hitStartLimit,
  isActive,
  lastMatch,
  logged,
  ofCluster,
  unless,
  when,
  endsWithoutQuorum,
  type Cause,
  type Find,
} from '../cause.ts';

const needsSbd = 'pacemaker does not start without sbd, because the watchdog must be able to reset this node';
const withoutSbd = { ...ofCluster, effect: needsSbd };

/** These causes explain failures of sbd, corosync-qdevice and dlm, which pacemaker may need. */
export const companionCauses = causes(withoutSbd, {
  'sbd-watchdog': {
    message: 'sbd cannot open its watchdog',
    remedy:
      'check the watchdog and what uses it: ls -l /dev/watchdog*; fuser -v /dev/watchdog*; correct SBD_WATCHDOG_DEV, or load the driver (softdog only if there is no hardware watchdog)',
    find: matchSbdLog(
      /Cannot open watchdog device|isn't a valid watchdog-device|No watchdog device|watchdog device .*(?:busy|not exist)/i,
    ),
  },
  'sbd-fence-message': {
    message: 'the sbd device holds a fencing message for this node',
    effect: 'with SBD_STARTMODE=clean, sbd keeps a fenced node out until an administrator clears the message',
    remedy:
      'find out on another node why this one was fenced: stonith_admin --history "*"; if it may rejoin: sbd -d DEVICE message LOCAL clear',
    find: matchSbdLog(foundFencingMessage),
  },
  'sbd-device': {
    message: 'sbd cannot open its device',
    remedy:
      'check whether the disk is there: grep SBD_DEVICE /etc/default/sbd /etc/sysconfig/sbd; sbd -d DEVICE dump; connect the disk or correct SBD_DEVICE; if the disk appears late at boot, add a `device` prerequisite for it',
    find: anyOf(
      matchSbdLog(
        /Opening device \S+ failed|device \S+ .*(?:not exist|No such)|Failed to (?:open|read header from) \S+\. Trying|header .* on \S+ (?:is )?(?:invalid|unreadable)/i,
      ),
      matchSbdLog(/No devices were available at start-up|Failed to read header/i),
    ),
  },
  'sbd-start-timeout': {
    message: 'sbd took longer to start than systemd allows',
    remedy: 'if SBD_DELAY_START is set, raise TimeoutStartSec= to at least 1.2 times the delay: systemctl edit {unit}',
    find: matchUnitState(sbds, 'result', 'timeout'),
  },
  'sbd-failed': {
    message: 'sbd did not start',
    remedy: findError,
    find: matchUnitState(sbds, 'activeState', 'failed'),
  },
  'qdevice-not-configured': {
    message: 'corosync-qdevice should start, but corosync.conf has no quorum device',
    effect: 'corosync-qdevice exits at once, and services ordered after it do not start',
    remedy: `remove corosync-qdevice from services: in the prerequisites file, or ${addQuorumDevice}`,
    find: matchQdeviceLog(/Can't read quorum\.device\.model/),
  },
  'qdevice-certificates': {
    message: 'corosync-qdevice cannot read the certificates for its quorum device',
    effect:
      'corosync-qdevice exits without them and its vote is missing. They are needed unless corosync.conf sets tls to off',
    remedy: `copy the folder /etc/corosync/qdevice/net/nssdb from a working node; if no node has it, ${renewQuorumDevice}`,
    find: matchQdeviceLog(/Can't init nss|NSS error \(-?\d+\)/i),
  },
  'qdevice-unreachable': {
    message: 'corosync-qdevice cannot reach its server',
    effect: 'the vote of the quorum device is missing, so this part of the cluster may lack quorum',
    remedy:
      'test the connection: corosync-qdevice-tool -s; nc -vz HOST 5403; on that host, check the firewall and the server: systemctl status corosync-qnetd',
    find: matchQdeviceLog(/Can't connect to qnetd|Unhandled error when connecting|Connect timeout|host\. *\(-?\d+\)/i),
  },
  'dlm-module-missing': {
    message: 'the kernel module dlm is missing',
    effect: 'dlm cannot start, and neither can lvmlockd or a cluster file system that needs it',
    remedy:
      'install the modules of the running kernel (Debian: linux-image-$(uname -r), Ubuntu: linux-modules-extra-$(uname -r), others: kernel-modules-extra), and test it: modprobe dlm',
    find: logged('dlm.service', /Module dlm not found|modprobe: (?:FATAL|ERROR).*dlm/i),
  },
});

/**
 * Searches the log of sbd for `pattern`, but only if sbd is not active. Errors from its start do not matter once it
 * runs.
 */
function matchSbdLog(pattern: RegExp): Find {
  return anyOf(...sbds.map(sbd => unless(isActive(sbd), logged(sbd, pattern))));
}

/**
 * Searches the log of corosync-qdevice for `pattern`. Its errors only cost a vote, so they count only if this node
 * lacks quorum or that service itself failed.
 */
function matchQdeviceLog(pattern: RegExp): Find {
  return when(evidence => evidence.culprit === qdevice || endsWithoutQuorum(evidence), logged(qdevice, pattern));
}

function matchUnitState(names: readonly string[], field: 'result' | 'activeState', value: string): Find {
  return ({ units }) => {
    const found = units.find(candidate => names.includes(candidate.unit) && candidate[field] === value);
    return found && { seen: `${found.unit} ${factOf(found)}`, values: { unit: found.unit } };
  };
}

const ruby = 'pcsd-ruby.service';
const withoutPcsd = {
  appliesTo: [pcsd],
  effect:
    'the cluster works without pcsd, but pcs on other nodes cannot manage this one, and its web interface is down',
  rerun: 'up',
} as const;

export const pcsdCauses = causes(withoutPcsd, {
  'pcsd-port-taken': {
    message: "another program uses pcsd's port (2224, or PCSD_PORT)",
    remedy:
      'find the program: ss -ltnp "sport = :2224"; stop it, or set PCSD_PORT on all nodes in /etc/default/pcsd (Debian) or /etc/sysconfig/pcsd',
    find: logged(pcsd, /\[Errno 98\] Address already in use/),
  },
  'pcsd-address-missing': {
    message: 'no interface has the address that pcsd should listen on',
    remedy: `compare: ip -brief address; grep PCSD_BIND_ADDR /etc/default/pcsd /etc/sysconfig/pcsd; ${addListenAddress}`,
    find: logged(pcsd, /\[Errno 99\] Cannot assign requested address/),
  },
  'pcsd-permissions': {
    message: 'pcsd is not allowed to read or write its own files',
    remedy:
      'restore the owner and mode: chown -R root:root /var/lib/pcsd && chmod 600 /var/lib/pcsd/*; if that does not help: dmesg | grep -i -e apparmor -e avc',
    find: logged(pcsd, /\[Errno 13\]|Permission denied/),
  },
  'pcsd-certificate': {
    message: "pcsd's certificate or key is damaged, or they do not match",
    remedy:
      'move both away, and pcsd creates new ones: mv /var/lib/pcsd/pcsd.crt /var/lib/pcsd/pcsd.key $(mktemp -d /root/pcsd.XXXXXX); to install your own: pcs pcsd certkey CRT KEY',
    find: logged(
      pcsd,
      /SSL certificate does not match the key|Invalid SSL certificate|Unable to load SSL (?:certificate|key)/i,
    ),
  },
  'pcsd-disk-full': {
    message: 'pcsd cannot write its files, because the disk is full',
    remedy: 'free some space: df -h /var/lib/pcsd /var/log/pcsd; journalctl --vacuum-size=200M',
    find: logged(pcsd, /\[Errno 28\]|No space left on device/),
  },
  'pcsd-environment-missing': {
    message: "pcsd's environment file is missing",
    remedy:
      'create an empty one, which is /etc/sysconfig/pcsd if this is not Debian: touch /etc/default/pcsd; or reinstall pcs',
    find: anyOf(...[ruby, pcsd].map(unit => logged(unit, /Failed to load environment files/))),
  },
  'pcsd-ruby-failed': {
    message: 'pcsd-ruby.service did not start, and pcsd needs it',
    remedy: fixErrorIn(ruby),
    find: matchUnitState([ruby], 'activeState', 'failed'),
  },
});

const notUp = {
  appliesTo: 'any',
  effect: 'the service is down, and anything that needs it cannot work',
  rerun: 'up',
} as const;

/**
 * Patterns for the process names that the kernel logs for a unit, where they differ from the unit's name. The kernel
 * cuts them to 15 characters.
 */
const processNames: Readonly<Record<string, string>> = {
  'pacemaker.service': '(?:pacemakerd|pacemaker-\\w+)',
  'pacemaker_remote.service': 'pacemaker-remot',
  'sbd_remote.service': 'sbd',
  'dlm.service': 'dlm_controld',
};

/**
 * Matches an AppArmor or SELinux denial for a process of the failed unit. It compares the process name, not the file,
 * because unrelated programs may be denied access to cluster files.
 */
const denied: Find = ({ culprit, units, outputs }) => {
  if (units.find(({ unit }) => unit === culprit)?.activeState !== 'failed') return undefined;
  const name = processNames[culprit] ?? culprit.replace(/\.service$/, '').slice(0, 15);
  // Denials are in the kernel's journal, or in the output of ausearch if auditd runs.
  const log = outputs.flatMap(({ command, lines }) => (/^(?:journalctl|ausearch) /.test(command) ? lines : []));
  // systemd names a new process `(name)` until it executes the service's program, so the pattern allows parentheses.
  return lastMatch(log, new RegExp(`(?:apparmor="DENIED"|avc: +denied).*\\bcomm="\\(?${name}\\)?"`), 'kernel: ');
};

function matchDownCode(code: DownCode): Find {
  return culpritIs(unit => {
    if (isUp(unit)) return false;
    const found = whyNotLoaded(unit.unit, unit) ?? whyDown(unit.unit, unit);
    return found.code === code && found.fact;
  });
}

/** Builds the entry for a cause that systemd itself reports. Its texts come from src/systemd/failures.ts. */
function defineSystemdCause(
  code: DownCode,
  own?: Partial<Cause>,
): Record<string, Pick<Cause, 'message' | 'remedy' | 'find'>> {
  return {
    [code]: { message: `{unit} ${downs[code].fact}`, remedy: downs[code].remedy, find: matchDownCode(code), ...own },
  };
}

export const systemdCauses = causes(notUp, {
  ...defineSystemdCause('unit-masked', {
    effect: 'systemd refuses to start a masked unit',
    // The remedy mentions --runtime, because a plain `systemctl unmask` leaves a mask in /run in place and reports no
    // error.
    remedy:
      'find out who masked it and why; to unmask it (add --runtime if it is masked in /run): systemctl unmask {unit}',
  }),
  ...defineSystemdCause('unit-missing'),
  ...defineSystemdCause('out-of-memory'),
  'access-denied': {
    message: 'AppArmor or SELinux denied {unit} access to something',
    remedy:
      'find out what: journalctl -k -b | grep -e DENIED -e avc; with auditd: ausearch -m AVC -ts boot; allow it in the profile (aa-logprof, audit2allow), or set only that profile to complain',
    find: denied,
  },
  ...defineSystemdCause('program-missing'),
  'library-missing': {
    message: 'a library that {unit} needs is missing',
    remedy:
      'find the library: ldd $(systemctl show --value -p ExecStart {unit} | grep -o "path=[^ ;]*" | cut -d= -f2) | grep "not found"; finish an interrupted upgrade, or reinstall the package',
    find: culpritIs(({ exitStatus }) => exitStatus === 127 && 'exited with status 127 (before it could say anything)'),
  },
  ...defineSystemdCause('environment-file-missing'),
  ...defineSystemdCause('unit-set-up-failed'),
  ...defineSystemdCause('start-command-failed'),
  ...defineSystemdCause('start-limit', {
    effect: 'systemd refuses to start it again until the limit is reset, even if it would work now',
    find: anyOf(matchDownCode('start-limit'), hitStartLimit),
  }),
  ...defineSystemdCause('start-timeout'),
  ...defineSystemdCause('crashed'),
  ...defineSystemdCause('killed'),
});
