/** Tells from the words of one command which units it starts or stops, and whether it does anything but wait. */
import { basename } from 'node:path';
import { clusterDaemonUnits, corosync, pacemaker } from '../../cluster/unit-names.ts';
import { addDefaultUnitSuffix } from '../../system/systemd/unit-name.ts';
import { isShellAssignment, unknownValueMarker } from './shell-expansion.ts';

interface Wrapper {
  readonly optionsWithValue?: string;
  /** The number of words between its options and the command. */
  readonly operands?: number;
  /** True if it changes something even without a command, as `prlimit --pid` does. */
  readonly worksAlone?: true;
  /** Matches the arguments with which it runs a command, if it has other uses too. */
  readonly onlyWith?: RegExp;
  /** Matches an option with which it makes a change that outlasts the command. */
  readonly lastingOption?: RegExp;
}

/** These programs run the rest of their line. */
const wrappers = new Map<string, Wrapper>(
  Object.entries({
    chrt: { operands: 1 },
    command: {},
    env: { optionsWithValue: '-u -C' },
    exec: { optionsWithValue: '-a' },
    flock: { optionsWithValue: '-w -E --timeout', operands: 1 },
    ionice: { optionsWithValue: '-c -n --class --classdata', worksAlone: true },
    ip: { operands: 3, onlyWith: /^\S+ exec / },
    nice: { optionsWithValue: '-n --adjustment' },
    nohup: {},
    nsenter: { optionsWithValue: '-t -S -G --target --setuid --setgid' },
    numactl: { optionsWithValue: '-i -m -p -C -N', worksAlone: true },
    prlimit: { worksAlone: true },
    runuser: { optionsWithValue: '-u -g -G -w --user --group --supp-group', onlyWith: /^(-u|--user)/ },
    setpriv: { optionsWithValue: '--reuid --regid --groups --inh-caps --ambient-caps --bounding-set' },
    setsid: {},
    stdbuf: {},
    sudo: { optionsWithValue: '-u -g --user --group' },
    'systemd-cat': { optionsWithValue: '-t -p' },
    'systemd-inhibit': { optionsWithValue: '--what --who --why --mode' },
    'systemd-run': { optionsWithValue: '-u -p --unit --on-active --on-boot' },
    taskset: { operands: 1 },
    time: {},
    timeout: { optionsWithValue: '-k -s --kill-after --signal', operands: 1 },
    unshare: {
      optionsWithValue: '-S -G -w --setuid --setgid --wd --propagation',
      lastingOption: /^--(net|mount|uts|ipc|pid|user|cgroup|time)=/,
    },
  }),
);

/** Removes `sudo`, `timeout 60` and the like from the start of a command. */
export function stripWrapperCommands(argv: readonly string[]): readonly string[] {
  const name = basename(argv[0] ?? '');
  const wrapper = wrappers.get(name);
  if (wrapper === undefined) return argv;
  if (name === 'command' && argv[1] === '-v') return [];
  if (wrapper.onlyWith?.test(argv.slice(1).join(' ')) === false) return argv;

  const rest = skipArgumentsOfWrapper(argv, wrapper);
  if (rest.length === 0 && wrapper.worksAlone) return argv;
  const ownWords = argv.slice(0, argv.length - rest.length);
  if (ownWords.some(word => wrapper.lastingOption?.test(word))) return argv;
  return rest[0] === '-c' ? ['sh', ...rest] : stripWrapperCommands(rest);
}

function skipArgumentsOfWrapper(argv: readonly string[], wrapper: Wrapper): readonly string[] {
  const withValue = wrapper.optionsWithValue?.split(' ') ?? [];
  let index = 1;
  for (let word = argv[index]; word && (word.startsWith('-') || isShellAssignment(word)); word = argv[index])
    index += withValue.includes(word) ? 2 : 1;
  return argv.slice(index + (wrapper.operands ?? 0));
}

function listOperands(args: readonly string[]): string[] {
  const takesValue = /^(-[ptnou]|--(job-mode|property|type|request-timeout))$/;
  return args.filter((word, index) => !word.startsWith('-') && !takesValue.test(args[index - 1] ?? ''));
}

type NameTest = (name: string) => boolean;

/** Returns the units that a command starts on this node. */
export function listUnitsStartedByCommand(argv: readonly string[], isOwnName: NameTest): string[] {
  const verbs = ['start', 'restart', 'reload-or-restart'];
  return unitsNamedWith(argv.includes('--now') ? [...verbs, 'enable'] : verbs, argv, isOwnName);
}

/** True if the command stops a cluster daemon on this node, or takes it out of the boot. */
export function isClusterStopCommand(argv: readonly string[], isOwnName: NameTest): boolean {
  if (['killall', 'pkill'].includes(basename(argv[0] ?? '')))
    return !argv.includes('-0') && argv.some(word => /^(corosync|pacemakerd?)$/.test(word));
  const units = unitsNamedWith(['stop', 'kill', 'disable', 'mask'], argv, isOwnName);
  return units.some(unit => clusterDaemonUnits.includes(unit));
}

/** Returns the units of this node to which a command applies one of the verbs. */
function unitsNamedWith(
  verbs: readonly string[],
  [program = '', ...args]: readonly string[],
  isOwnName: NameTest,
): string[] {
  const name = basename(program);
  const [first = '', second = '', ...nodes] = listOperands(args);

  if (name === 'systemctl') return unitsOfSystemctl(verbs, args);
  if (['service', 'invoke-rc.d'].includes(name)) return verbs.includes(second) ? [addDefaultUnitSuffix(first)] : [];
  if (['pcs', 'crm'].includes(name) && first === 'cluster' && verbs.includes(second)) {
    const isHere = nodes.length === 0 || nodes.some(node => node.includes(unknownValueMarker) || isOwnName(node));
    return isHere ? [corosync, pacemaker] : [];
  }
  const daemon = /(?:\/init\.d\/|\brc)(corosync|pacemaker|pacemaker_remote|pcsd)$/.exec(program)?.[1];
  return daemon && verbs.includes(first) ? [addDefaultUnitSuffix(daemon)] : [];
}

function unitsOfSystemctl(verbs: readonly string[], args: readonly string[]): string[] {
  if (args.some(word => /^(-[HM]|--(host|machine|user|root|help))/.test(word))) return [];
  const [verb = '', ...units] = listOperands(args);
  return verbs.includes(verb) ? units.map(addDefaultUnitSuffix) : [];
}

const passivePrograms = new Set(
  `: [ [[ test true false set trap wait read break continue exit return let unset umask pwd type which sleep seq expr date
  echo printf logger cat grep egrep awk cut tr head tail wc ls stat id basename dirname readlink hostname uname journalctl
  ping ss getent pgrep pidof mountpoint findmnt pg_isready nm-online crm_mon corosync-quorumtool`.split(/\s+/),
);
const passiveCommands =
  /^(systemctl (is-|status|show|list-|reset-failed)|service \S+ status|(pcs|crm) (cluster )?status|(redis-cli|mysqladmin) .*\bping$|udevadm settle|chronyc waitsync|tee \S*log|log_\w+_msg)/;

/** True if the command only waits, tests or logs. Any command that muster does not know counts as work. */
export function isWaitTestOrLogCommand([program = ':', ...args]: readonly string[]): boolean {
  const name = basename(program);
  if (['nc', 'ncat'].includes(name)) return args.some(word => /^-\w*z/.test(word));
  return passivePrograms.has(name) || passiveCommands.test([name, ...listOperands(args)].join(' '));
}
