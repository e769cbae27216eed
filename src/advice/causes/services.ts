/** These causes explain why sbd, corosync-qdevice, dlm and pcsd fail, and how any other service can fail. */
import {
  addQuorumDeviceRemedy,
  missingListenAddressRemedy,
  readUnitLogRemedyTemplate,
  renewQuorumDeviceRemedy,
  suggestReadingUnitLog,
} from '../../cluster/remedies.ts';
import { sbdFencingMessageLogPattern } from '../../cluster/sbd.ts';
import { pcsd, qdevice, sbdUnits } from '../../cluster/unit-names.ts';
import {
  describeUnitStatus,
  explainUnitDown,
  explainUnitNotLoaded,
  unitDownReasons,
  type UnitDownCode,
} from '../../system/systemd/down-reasons.ts';
import { isUp } from '../../system/systemd/systemd.ts';
import {
  clusterCauseDefaults,
  defineCauses,
  findLastMatchingLine,
  matchActiveUnit,
  matchAny,
  matchFailedUnit,
  matchIf,
  matchUnitLog,
  matchUnless,
  noQuorumMatcher,
  startLimitMatcher,
  type CauseMatcher,
  type KnownFailureCause,
} from './matchers.ts';

const needsSbd = 'pacemaker does not start without sbd, because the watchdog must be able to reset this node';
const withoutSbd = { ...clusterCauseDefaults, effect: needsSbd };

/** These causes explain failures of sbd, corosync-qdevice and dlm, which pacemaker may need. */
export const sbdQdeviceAndDlmCauses = defineCauses(withoutSbd, {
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
    find: matchSbdLog(sbdFencingMessageLogPattern),
  },
  'sbd-device': {
    message: 'sbd cannot open its device',
    remedy:
      'check whether the disk is there: grep SBD_DEVICE /etc/default/sbd /etc/sysconfig/sbd; sbd -d DEVICE dump; connect the disk or correct SBD_DEVICE; if the disk appears late at boot, add a `device` prerequisite for it',
    find: matchAny(
      matchSbdLog(
        /Opening device \S+ failed|device \S+ .*(?:not exist|No such)|Failed to (?:open|read header from) \S+\. Trying|header .* on \S+ (?:is )?(?:invalid|unreadable)/i,
      ),
      matchSbdLog(/No devices were available at start-up|Failed to read header/i),
    ),
  },
  'sbd-start-timeout': {
    message: 'sbd took longer to start than systemd allows',
    remedy: 'if SBD_DELAY_START is set, raise TimeoutStartSec= to at least 1.2 times the delay: systemctl edit {unit}',
    find: matchUnitState(sbdUnits, 'result', 'timeout'),
  },
  'sbd-failed': {
    message: 'sbd did not start',
    remedy: readUnitLogRemedyTemplate,
    find: matchUnitState(sbdUnits, 'activeState', 'failed'),
  },
  'qdevice-not-configured': {
    message: 'corosync-qdevice should start, but corosync.conf has no quorum device',
    effect: 'corosync-qdevice exits at once, and services ordered after it do not start',
    remedy: `remove corosync-qdevice from services: in the prerequisites file, or ${addQuorumDeviceRemedy}`,
    find: matchQdeviceLog(/Can't read quorum\.device\.model/),
  },
  'qdevice-certificates': {
    message: 'corosync-qdevice cannot read the certificates for its quorum device',
    effect:
      'corosync-qdevice exits without them and its vote is missing. They are needed unless corosync.conf sets tls to off',
    remedy: `copy the folder /etc/corosync/qdevice/net/nssdb from a working node; if no node has it, ${renewQuorumDeviceRemedy}`,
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
    find: matchUnitLog('dlm.service', /Module dlm not found|modprobe: (?:FATAL|ERROR).*dlm/i),
  },
});

/**
 * Searches the log of sbd for `pattern`, but only if sbd is not active. Errors from its start do not matter once it
 * runs.
 */
function matchSbdLog(pattern: RegExp): CauseMatcher {
  return matchAny(...sbdUnits.map(sbd => matchUnless(matchActiveUnit(sbd), matchUnitLog(sbd, pattern))));
}

/**
 * Searches the log of corosync-qdevice for `pattern`. Its errors only cost a vote, so they count only if this node
 * lacks quorum or that service itself failed.
 */
function matchQdeviceLog(pattern: RegExp): CauseMatcher {
  return matchIf(evidence => evidence.culprit === qdevice || noQuorumMatcher(evidence), matchUnitLog(qdevice, pattern));
}

function matchUnitState(names: readonly string[], field: 'result' | 'activeState', value: string): CauseMatcher {
  return ({ units }) => {
    const found = units.find(candidate => names.includes(candidate.unit) && candidate[field] === value);
    return found && { seen: `${found.unit} ${describeUnitStatus(found)}`, values: { unit: found.unit } };
  };
}

const ruby = 'pcsd-ruby.service';
const withoutPcsd = {
  appliesTo: [pcsd],
  effect:
    'the cluster works without pcsd, but pcs on other nodes cannot manage this one, and its web interface is down',
  rerun: 'up',
} as const;

export const pcsdFailureCauses = defineCauses(withoutPcsd, {
  'pcsd-port-taken': {
    message: "another program uses pcsd's port (2224, or PCSD_PORT)",
    remedy:
      'find the program: ss -ltnp "sport = :2224"; stop it, or set PCSD_PORT on all nodes in /etc/default/pcsd (Debian) or /etc/sysconfig/pcsd',
    find: matchUnitLog(pcsd, /\[Errno 98\] Address already in use/),
  },
  'pcsd-address-missing': {
    message: 'no interface has the address that pcsd should listen on',
    remedy: `compare: ip -brief address; grep PCSD_BIND_ADDR /etc/default/pcsd /etc/sysconfig/pcsd; ${missingListenAddressRemedy}`,
    find: matchUnitLog(pcsd, /\[Errno 99\] Cannot assign requested address/),
  },
  'pcsd-permissions': {
    message: 'pcsd is not allowed to read or write its own files',
    remedy:
      'restore the owner and mode: chown -R root:root /var/lib/pcsd && chmod 600 /var/lib/pcsd/*; if that does not help: dmesg | grep -i -e apparmor -e avc',
    find: matchUnitLog(pcsd, /\[Errno 13\]|Permission denied/),
  },
  'pcsd-certificate': {
    message: "pcsd's certificate or key is damaged, or they do not match",
    remedy:
      'move both away, and pcsd creates new ones: mv /var/lib/pcsd/pcsd.crt /var/lib/pcsd/pcsd.key $(mktemp -d /root/pcsd.XXXXXX); to install your own: pcs pcsd certkey CRT KEY',
    find: matchUnitLog(
      pcsd,
      /SSL certificate does not match the key|Invalid SSL certificate|Unable to load SSL (?:certificate|key)/i,
    ),
  },
  'pcsd-disk-full': {
    message: 'pcsd cannot write its files, because the disk is full',
    remedy: 'free some space: df -h /var/lib/pcsd /var/log/pcsd; journalctl --vacuum-size=200M',
    find: matchUnitLog(pcsd, /\[Errno 28\]|No space left on device/),
  },
  'pcsd-environment-missing': {
    message: "pcsd's environment file is missing",
    remedy:
      'create an empty one, which is /etc/sysconfig/pcsd if this is not Debian: touch /etc/default/pcsd; or reinstall pcs',
    find: matchAny(...[ruby, pcsd].map(unit => matchUnitLog(unit, /Failed to load environment files/))),
  },
  'pcsd-ruby-failed': {
    message: 'pcsd-ruby.service did not start, and pcsd needs it',
    remedy: suggestReadingUnitLog(ruby),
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
const denied: CauseMatcher = ({ culprit, units, outputs }) => {
  if (units.find(({ unit }) => unit === culprit)?.activeState !== 'failed') return undefined;
  const name = processNames[culprit] ?? culprit.replace(/\.service$/, '').slice(0, 15);
  // Denials are in the kernel's journal, or in the output of ausearch if auditd runs.
  const log = outputs.flatMap(({ command, lines }) => (/^(?:journalctl|ausearch) /.test(command) ? lines : []));
  // systemd names a new process `(name)` until it executes the service's program, so the pattern allows parentheses.
  return findLastMatchingLine(
    log,
    new RegExp(`(?:apparmor="DENIED"|avc: +denied).*\\bcomm="\\(?${name}\\)?"`),
    'kernel: ',
  );
};

function matchDownCode(code: UnitDownCode): CauseMatcher {
  return matchFailedUnit(unit => {
    if (isUp(unit)) return false;
    const found = explainUnitNotLoaded(unit.unit, unit) ?? explainUnitDown(unit.unit, unit);
    return found.code === code && found.fact;
  });
}

/** Builds the entry for a cause that systemd itself reports. Its texts come from src/system/systemd/down-reasons.ts. */
function defineSystemdCause(
  code: UnitDownCode,
  own?: Partial<KnownFailureCause>,
): Record<string, Pick<KnownFailureCause, 'message' | 'remedy' | 'find'>> {
  return {
    [code]: {
      message: `{unit} ${unitDownReasons[code].fact}`,
      remedy: unitDownReasons[code].remedy,
      find: matchDownCode(code),
      ...own,
    },
  };
}

export const systemdFailureCauses = defineCauses(notUp, {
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
    find: matchFailedUnit(
      ({ exitStatus }) => exitStatus === 127 && 'exited with status 127 (before it could say anything)',
    ),
  },
  ...defineSystemdCause('environment-file-missing'),
  ...defineSystemdCause('unit-set-up-failed'),
  ...defineSystemdCause('start-command-failed'),
  ...defineSystemdCause('start-limit', {
    effect: 'systemd refuses to start it again until the limit is reset, even if it would work now',
    find: matchAny(matchDownCode('start-limit'), startLimitMatcher),
  }),
  ...defineSystemdCause('start-timeout'),
  ...defineSystemdCause('crashed'),
  ...defineSystemdCause('killed'),
});
