/** Collects what an administrator would check after a failure. All checks run at the same time, bounded in time and size. */
import type { Case, OutputEvidence, Question, UnitEvidence } from '../cluster/evidence.ts';
import { readLog } from '../cluster/logs.ts';
import { timedOut, within } from '../lib/async.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { redact } from '../lib/redact.ts';
import type { CommandResult, Ports } from '../ports.ts';
import { quorumStatus } from '../services/corosync.ts';
import type { UnitDetails } from '../systemd/systemd.ts';

/** Limits for systemd and for each tool. The tools of a stopped corosync never end. */
const answerLimit: Milliseconds = 1500;
export const toolLimit: Milliseconds = 3000;

const mostLines = 40;
/** Bytes kept of an output while it is read. */
const maxOutput = 64 * 1024;
/** Many lines are read for a few, because a daemon that restarts again and again repeats its messages. */
const readLogLines = 400;
const longestLine = 240;

/** Services that some clusters have in addition. */
const companions = [
  'sbd.service',
  'sbd_remote.service',
  'corosync-qdevice.service',
  'dlm.service',
  'pcsd-ruby.service',
];

const tools: readonly (readonly string[])[] = [
  quorumStatus,
  ['corosync-cfgtool', '-s'],
  ['crm_mon', '--one-shot', '--inactive'],
  ['ip', '-brief', 'address'],
  ['df', '--output=target,avail,iavail', '/var', '/run', '/dev/shm'],
];

/** With auditd (RHEL and relatives), denials are only in its log. `recent` means ten minutes. */
const auditLog = ['ausearch', '--input-logs', '--message', 'AVC,USER_AVC', '--start', 'recent'];

const kernelWords = 'apparmor="DENIED"|avc: +denied|[Oo]ut of memory|oom-kill|segfault';

/**
 * What the kernel denied or killed since the run began. A container is skipped, because its kernel log is that of the
 * host and of all other containers, whose daemons have the same names.
 */
async function kernelLog(ports: Ports, since: Date, signal: AbortSignal): Promise<Told[]> {
  const { files } = ports;
  if ((await files.read('/run/systemd/container').catch(() => undefined)) !== undefined) return [];
  const options = ['--quiet', '--no-pager', '--dmesg', '--output=cat', '--lines=10', sinceOption(since)];
  const audited = (await files.read('/etc/audit/auditd.conf').catch(() => undefined)) !== undefined;
  // With --grep, exit status 1 means that no line matches.
  const journal = runTool(ports, ['journalctl', ...options, `--grep=${kernelWords}`], signal, withoutPermitted);
  const denials = (lines: readonly string[]) =>
    withoutPermitted(lines)
      .filter(line => isDenialSince(line, since))
      .slice(-10);
  return Promise.all([journal, ...(audited ? [runTool(ports, auditLog, signal, denials)] : [])]);
}

/** A permissive SELinux only reports a denial and allows the access. It says so at the end of a long line. */
function withoutPermitted(lines: readonly string[]): readonly string[] {
  return lines.filter(line => !line.includes('permissive=1'));
}

/** Its times are `msg=audit(1766085600.123:42)`. */
function isDenialSince(line: string, since: Date): boolean {
  const at = Number(/\bmsg=audit\((\d+)/.exec(line)?.[1]);
  return /denied/i.test(line) && at >= Math.floor(since.getTime() / 1000);
}

function sinceOption(since: Date): string {
  return `--since=@${Math.floor(since.getTime() / 1000)}`;
}

/** Never rejects. The evidence says which tool did not answer. */
export async function collect(ports: Ports, question: Question, signal: AbortSignal): Promise<Case> {
  const { reason, why, culprit, services } = question;
  const names = [...services, ...companions.filter(unit => !services.includes(unit))];
  const [units, told, kernel] = await Promise.all([
    Promise.all(names.map(unit => lookAtUnit(ports, unit, question, signal))),
    Promise.all(tools.map(argv => runTool(ports, argv, signal))),
    kernelLog(ports, question.since, signal),
  ]);
  const asked = [...told, ...kernel];
  return {
    reason: redact(reason),
    why,
    culprit,
    units: units.filter(unit => unit !== undefined),
    outputs: asked.map(({ output }) => output),
    silent: asked.flatMap(({ output, isSilent }) => (isSilent ? [output.command] : [])),
  };
}

/** False for a companion that was never started. */
function takesPart({ loadState, activeState, result }: Omit<UnitEvidence, 'unit' | 'log'>): boolean {
  return loadState === 'loaded' && (activeState !== 'inactive' || (result !== 'success' && result !== ''));
}

/** Undefined for a companion that plays no part. Its log is not read. */
async function lookAtUnit(
  ports: Ports,
  unit: string,
  { since, services }: Question,
  signal: AbortSignal,
): Promise<UnitEvidence | undefined> {
  const { systemd, clock, commands } = ports;
  const details = await within(systemd.details(unit), answerLimit, clock, signal).catch(
    (): typeof timedOut => timedOut,
  );
  const state = details === timedOut ? silent : describe(details);
  if (!services.includes(unit) && !takesPart(state)) return undefined;
  if (details === timedOut) return { ...state, unit, log: [] };
  // systemd forgets a unit that ended successfully, and pacemaker's exit status 100 counts as success.
  const { invocationId: id } = details;
  const limits = { timeout: toolLimit, lines: readLogLines };
  const [log, unowned] = await Promise.all([
    readLog(ports, { unit, id, since }, signal, limits).catch((): string[] => []),
    wordsByName(commands, details, since, signal),
  ]);
  const lines = [...unowned.filter(line => !log.includes(line)), ...log];
  return { ...state, unit, log: digest(lines).map(shorten) };
}

/** The names of the daemons in the journal. */
const identifiers: Readonly<Record<string, string>> = {
  'corosync.service': 'corosync',
  'pacemaker.service': 'pacemakerd',
  'pacemaker_remote.service': 'pacemaker-remoted',
};

/**
 * On a busy node, the journal cannot tell the unit of a process that exits right after its last line. Only the name of
 * the daemon identifies that line.
 */
async function wordsByName(
  commands: Ports['commands'],
  { id, activeState, service }: UnitDetails,
  since: Date,
  signal: AbortSignal,
): Promise<string[]> {
  const identifier = identifiers[id];
  const ended = activeState !== 'active' && service !== undefined && service.mainExitCode !== 0;
  if (identifier === undefined || !ended) return [];
  const argv = [
    'journalctl',
    '--quiet',
    '--no-pager',
    '--output=cat',
    '--lines=50',
    sinceOption(since),
    `--identifier=${identifier}`,
  ];
  const result = await commands.run(argv, { timeout: toolLimit, signal, maxOutput }).catch(() => nothing);
  return linesOf(result.stdout);
}

/** systemd did not answer in time. */
const silent: Omit<UnitEvidence, 'unit' | 'log'> = {
  loadState: 'unknown',
  activeState: 'unknown',
  subState: '',
  result: '',
  exitStatus: null,
  signal: null,
};

function describe({ loadState, activeState, subState, service }: UnitDetails): Omit<UnitEvidence, 'unit' | 'log'> {
  const ended = service !== undefined && service.mainPid === 0;
  return {
    loadState,
    activeState,
    subState,
    result: service?.result ?? '',
    exitStatus: ended && service.mainExitCode === 1 ? service.mainExitStatus : null,
    signal: ended && service.mainExitCode > 1 ? service.mainExitStatus : null,
    ...(service?.failedCommand && { failedCommand: service.failedCommand }),
  };
}

interface Told {
  readonly output: OutputEvidence;
  /** It did not answer in time. */
  readonly isSilent: boolean;
}

async function runTool(
  { commands }: Ports,
  argv: readonly string[],
  signal: AbortSignal,
  keep = (lines: readonly string[]) => lines,
): Promise<Told> {
  const command = argv.join(' ');
  const options = { timeout: toolLimit, signal, maxOutput };
  const result = await commands.run(argv, options).catch((): CommandResult => ({ ...nothing, spawnError: 'aborted' }));
  const lines = keep(linesOf(`${result.stdout}\n${result.stderr}`));
  const output = {
    command,
    exitCode: result.exitCode ?? null,
    problem: problemOf(result),
    lines: lines.slice(0, mostLines).map(shorten),
    cut: Math.max(0, lines.length - mostLines),
  };
  return { output, isSilent: result.timedOut };
}

const nothing: CommandResult = {
  exitCode: undefined,
  signal: undefined,
  timedOut: false,
  spawnError: undefined,
  stdout: '',
  stderr: '',
};

function problemOf({ timedOut: late, spawnError, signal }: CommandResult): string {
  if (late) return `no answer within ${formatDuration(toolLimit)}`;
  if (spawnError !== undefined) return spawnError === 'ENOENT' ? 'not installed' : `cannot be run (${spawnError})`;
  return signal === undefined ? '' : `killed by ${signal}`;
}

function linesOf(text: string): string[] {
  return text.split('\n').filter(line => line.trim() !== '');
}

function shorten(line: string): string {
  const safe = redact(line);
  return safe.length > longestLine ? `${safe.slice(0, longestLine - 1)}…` : safe;
}

/** Lines that every healthy start of corosync and pacemaker logs. */
const chatter = new RegExp(
  [
    String.raw`^\s*\[(?:SERV|WD|QB) *\] (?:Service engine (?:un)?loaded|Unloading all|server name|withdrawing|resource |no resources|Watchdog not enabled by configuration)`,
    String.raw`^\s*\[(?:MAIN|KNET|TOTEM) *\] (?:Corosync built-in|pmtud: MTU manually|link: Resetting MTU|Configuring link|totemknet initialized|Initializing transport|Please migrate)`,
    String.raw`^\s*\[QUORUM\] (?:Sync|Using quorum provider|Members\[0\])`,
    String.raw`^\s*notice: (?:Starting Pacemaker|Additional logging|Connecting to corosync|OCF resource agent search|Setting #|Recorded local|Calculated transition|Transition \d|Disconnect|Cluster does not have watchdog)`,
    String.raw`successfully started and accepting connections|Blind faith: not fencing unseen`,
  ].join('|'),
);

/** The cause is near the beginning, the end of the process at the end. */
const firstLines = 15;

/**
 * Removes lines of healthy starts, and repeated lines that differ only in numbers, so that the messages of a daemon
 * that restarts again and again do not hide its reason. Keeps 40 lines at most.
 */
export function digest(log: readonly string[]): string[] {
  const told = new Set<string>();
  const lines = log.filter(line => {
    const kind = line.replace(/\d+/g, '0');
    if (chatter.test(line) || told.has(kind)) return false;
    told.add(kind);
    return true;
  });
  const cut = lines.length - mostLines;
  return cut <= 0
    ? lines
    : [...lines.slice(0, firstLines), `(${cut + 1} lines left out)`, ...lines.slice(firstLines + cut + 1)];
}
