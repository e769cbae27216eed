/** Failures that any service can have. */
import { isUp } from '../../systemd/systemd.ts';
import { downs, whyDown, whyNotLoaded, type DownCode } from '../../systemd/why.ts';
import { anyOf, causes, culpritIs, hitStartLimit, lastMatch, type Cause, type Find } from '../cause.ts';

const notUp = { of: 'any', why: 'the service is down, and anything that needs it cannot work', rerun: 'up' } as const;

/** The kernel's names for the processes of a unit, where they differ from its own. At most 15 characters. */
const processNames: Readonly<Record<string, string>> = {
  'corosync-qdevice.service': 'corosync-qdevi',
  'pacemaker.service': '(?:pacemakerd|pacemaker-\\w+)',
  'pacemaker_remote.service': 'pacemaker-remot',
  'sbd_remote.service': 'sbd',
  'dlm.service': 'dlm_controld',
};

/** Matches the denied program, not the file, because other programs may be denied files of the cluster. */
const denied: Find = ({ culprit, units, outputs }) => {
  if (units.find(({ unit }) => unit === culprit)?.activeState !== 'failed') return undefined;
  const name = processNames[culprit] ?? culprit.replace(/\.service$/, '').slice(0, 15);
  // With auditd, the lines of the kernel are in its log.
  const log = outputs.flatMap(({ command, lines }) => (/^(?:journalctl|ausearch) /.test(command) ? lines : []));
  // The name is in brackets until the process executes its program.
  return lastMatch(log, new RegExp(`(?:apparmor="DENIED"|avc: +denied).*\\bcomm="\\(?${name}\\)?"`), 'kernel: ');
};

function isDownFor(code: DownCode): Find {
  return culpritIs(unit => {
    if (isUp(unit)) return false;
    const found = whyNotLoaded(unit.unit, unit) ?? whyDown(unit.unit, unit);
    return found.code === code && found.fact;
  });
}

/** The entry for a cause that systemd itself names. src/systemd/why.ts words it. */
function ofSystemd(code: DownCode, own?: Partial<Cause>): Record<string, Pick<Cause, 'message' | 'todo' | 'find'>> {
  return { [code]: { message: `{unit} ${downs[code].fact}`, todo: downs[code].remedy, find: isDownFor(code), ...own } };
}

export const systemdCauses = causes(notUp, {
  ...ofSystemd('unit-masked', {
    why: 'systemd refuses to start a masked unit',
    // Without the option, systemctl leaves such a mask in place and reports no error.
    todo: 'find out who masked it and why; to unmask it (add --runtime if it is masked in /run): systemctl unmask {unit}',
  }),
  ...ofSystemd('unit-missing'),
  ...ofSystemd('out-of-memory'),
  'access-denied': {
    message: 'AppArmor or SELinux denied {unit} access to something',
    todo: 'find out what: journalctl -k -b | grep -e DENIED -e avc; with auditd: ausearch -m AVC -ts boot; allow it in the profile (aa-logprof, audit2allow), or set only that profile to complain',
    find: denied,
  },
  ...ofSystemd('program-missing'),
  'library-missing': {
    message: 'a library that {unit} needs is missing',
    todo: 'find the library: ldd $(systemctl show --value -p ExecStart {unit} | grep -o "path=[^ ;]*" | cut -d= -f2) | grep "not found"; finish an interrupted upgrade, or reinstall the package',
    find: culpritIs(({ exitStatus }) => exitStatus === 127 && 'exited with status 127 (before it could say anything)'),
  },
  ...ofSystemd('environment-file-missing'),
  ...ofSystemd('unit-set-up-failed'),
  ...ofSystemd('start-command-failed'),
  ...ofSystemd('start-limit', {
    why: 'systemd refuses to start it again until the limit is reset, even if it would work now',
    find: anyOf(isDownFor('start-limit'), hitStartLimit),
  }),
  ...ofSystemd('start-timeout'),
  ...ofSystemd('crashed'),
  ...ofSystemd('killed'),
});
