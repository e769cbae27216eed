/** Failures that any service can have. */
import { isUp } from '../../systemd/systemd.ts';
import { downs, whyDown, whyNotLoaded, type DownCode } from '../../systemd/why.ts';
import { anyOf, culpritIs, hitStartLimit, kernelSays, type Cause } from '../cause.ts';

const notUp = 'the service is down, and anything that needs it cannot work';

/**
 * The kernel's names for the processes of a unit, at most 15 characters. A process is in brackets until it executes its
 * program.
 */
const processNames: Readonly<Record<string, string>> = {
  'corosync.service': 'corosync',
  'corosync-qdevice.service': 'corosync-qdevi',
  'pacemaker.service': '(?:pacemakerd|pacemaker-\\w+)',
  'pacemaker_remote.service': 'pacemaker-remot',
  'pcsd.service': 'pcsd',
  'sbd.service': 'sbd',
  'sbd_remote.service': 'sbd',
  'dlm.service': 'dlm_controld',
};

/** Matches the denied program, not the file, because other programs may be denied files of the cluster. */
function deniedTo(unit: string): RegExp {
  const name = processNames[unit] ?? unit.replace(/\.service$/, '').slice(0, 15);
  return new RegExp(`(?:apparmor="DENIED"|avc: +denied).*\\bcomm="\\(?${name}\\)?"`);
}

/** A cause that systemd itself names. src/systemd/why.ts words it. */
function ofSystemd(code: DownCode, why: string, otherwise: Cause['find'] = () => undefined): Cause {
  const { fact, remedy } = downs[code];
  const isDown = culpritIs(unit => {
    if (isUp(unit)) return false;
    const found = whyNotLoaded(unit.unit, unit) ?? whyDown(unit.unit, unit);
    return found.code === code && found.fact;
  });
  return {
    code,
    of: 'any',
    message: `{unit} ${fact}`,
    why,
    todo: remedy,
    rerun: 'up',
    find: anyOf(isDown, otherwise),
  };
}

export const systemdCauses: readonly Cause[] = [
  {
    ...ofSystemd('unit-masked', 'systemd refuses to start a masked unit'),
    // Without the option, systemctl leaves such a mask in place and reports no error.
    todo: 'find out who masked it and why; to unmask it (add --runtime if it is masked in /run): systemctl unmask {unit}',
  },
  ofSystemd('unit-missing', notUp),
  ofSystemd('out-of-memory', notUp),
  {
    code: 'access-denied',
    of: 'any',
    message: 'AppArmor or SELinux denied {unit} access to something',
    why: notUp,
    todo: 'find out what: journalctl -k -b | grep -e DENIED -e avc; with auditd: ausearch -m AVC -ts boot; allow it in the profile (aa-logprof, audit2allow), or set only that profile to complain',
    rerun: 'up',
    find: evidence => {
      const fell = culpritIs(({ activeState }) => activeState === 'failed' && activeState)(evidence);
      const denied = kernelSays(deniedTo(evidence.culprit))(evidence);
      return fell && denied && { ...fell, seen: denied.seen };
    },
  },
  ofSystemd('program-missing', notUp),
  {
    code: 'library-missing',
    of: 'any',
    message: 'a library that {unit} needs is missing',
    why: notUp,
    todo: 'find the library: ldd $(systemctl show --value -p ExecStart {unit} | grep -o "path=[^ ;]*" | cut -d= -f2) | grep "not found"; finish an interrupted upgrade, or reinstall the package',
    rerun: 'up',
    find: culpritIs(({ exitStatus }) => exitStatus === 127 && 'exited with status 127 (before it could say anything)'),
  },
  ofSystemd('environment-file-missing', notUp),
  ofSystemd('unit-set-up-failed', notUp),
  ofSystemd('start-command-failed', notUp),
  ofSystemd(
    'start-limit',
    'systemd refuses to start it again until the limit is reset, even if it would work now',
    hitStartLimit,
  ),
  ofSystemd('start-timeout', notUp),
  ofSystemd('crashed', notUp),
  ofSystemd('killed', notUp),
];
