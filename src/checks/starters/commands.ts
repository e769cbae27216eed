/** Tells from the words of one command which units it starts, and whether it does anything but wait. */
import { basename } from 'node:path';
import { corosync, pacemaker } from '../../cluster/units.ts';
import { completeUnitName } from '../../systemd/unit-name.ts';
import { isAssignment, unknown } from './shell-words.ts';

/** Maps each program that runs the rest of its line to its options that take a value. */
const wrappers = new Map(
  Object.entries({
    command: '',
    env: '-u -C',
    exec: '-a',
    flock: '-w -E --timeout',
    ionice: '-c -n',
    nice: '-n',
    nohup: '',
    setsid: '',
    stdbuf: '',
    sudo: '-u -g',
    'systemd-cat': '-t -p',
    'systemd-run': '-u -p --unit --on-active --on-boot',
    time: '',
    timeout: '-k -s',
  }),
);

/** Removes `sudo`, `timeout 60` and the like from the start of a command. */
export function unwrap(argv: readonly string[]): readonly string[] {
  const name = basename(argv[0] ?? '');
  const withValue = wrappers.get(name)?.split(' ');
  if (withValue === undefined) return argv;
  if (name === 'command' && argv[1] === '-v') return [];

  let index = 1;
  for (let word = argv[index]; word && (word.startsWith('-') || isAssignment(word)); word = argv[index])
    index += withValue.includes(word) ? 2 : 1;
  const rest = argv.slice(['timeout', 'flock'].includes(name) ? index + 1 : index);
  return rest[0] === '-c' ? ['sh', ...rest] : unwrap(rest);
}

function operandsOf(args: readonly string[]): string[] {
  const takesValue = /^(-[ptno]|--(job-mode|property|type|request-timeout))$/;
  return args.filter((word, index) => !word.startsWith('-') && !takesValue.test(args[index - 1] ?? ''));
}

const isStart = (verb = ''): boolean => ['start', 'restart', 'reload-or-restart'].includes(verb);

/** Returns the units that a command starts on this node. */
export function unitsStartedBy(
  [program = '', ...args]: readonly string[],
  isOwnName: (name: string) => boolean,
): string[] {
  const name = basename(program);
  const [first = '', second, ...nodes] = operandsOf(args);

  if (name === 'systemctl') return startedBySystemctl(args);
  if (['service', 'invoke-rc.d'].includes(name)) return isStart(second) ? [completeUnitName(first)] : [];
  if (['pcs', 'crm'].includes(name) && first === 'cluster' && isStart(second)) {
    const isHere = nodes.length === 0 || nodes.some(node => node.includes(unknown) || isOwnName(node));
    return isHere ? [corosync, pacemaker] : [];
  }
  const daemon = /(?:\/init\.d\/|\brc)(corosync|pacemaker|pacemaker_remote|pcsd)$/.exec(program)?.[1];
  return daemon && isStart(first) ? [completeUnitName(daemon)] : [];
}

function startedBySystemctl(args: readonly string[]): string[] {
  if (args.some(word => /^(-[HM]|--(host|machine|user|root|help))/.test(word))) return [];
  const [verb, ...units] = operandsOf(args);
  return isStart(verb) || (verb === 'enable' && args.includes('--now')) ? units.map(completeUnitName) : [];
}

const passivePrograms = new Set(
  `: [ [[ test true false set trap wait read break continue exit return let unset umask pwd type which sleep seq expr date
  echo printf logger cat grep egrep awk cut tr head tail wc ls stat id basename dirname readlink hostname uname journalctl
  ping ss getent pgrep pidof mountpoint findmnt pg_isready nm-online crm_mon corosync-quorumtool`.split(/\s+/),
);
const passiveCommands =
  /^(systemctl (is-|status|show|list-|reset-failed)|service \S+ status|(pcs|crm) (cluster )?status|(redis-cli|mysqladmin) .*\bping$|udevadm settle|chronyc waitsync|tee \S*log|log_\w+_msg)/;

/** True if the command only waits, tests or logs. Any command that muster does not know counts as work. */
export function isPassive([program = ':', ...args]: readonly string[]): boolean {
  const name = basename(program);
  if (['nc', 'ncat'].includes(name)) return args.some(word => /^-\w*z/.test(word));
  return passivePrograms.has(name) || passiveCommands.test([name, ...operandsOf(args)].join(' '));
}
