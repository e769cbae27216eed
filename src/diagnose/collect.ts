/** Collects what an administrator would check after a failure. All checks run in parallel, bounded in time and size. */
import type { Case, OutputEvidence, Question, UnitEvidence } from '../cluster/evidence.ts';
import { linesOf, readLog, secondsOf, strayLinesCommand } from '../cluster/logs.ts';
import { qdevice, sbds } from '../cluster/units.ts';
import { timedOut, within } from '../lib/async.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { redact } from '../lib/redact.ts';
import type { CommandResult, Ports } from '../ports.ts';
import { quorumStatus } from '../services/corosync.ts';
import type { UnitDetails } from '../systemd/systemd.ts';

/** systemd and each tool get a time limit, because the tools of a stopped corosync never end. */
const answerLimit: Milliseconds = 1500;
export const toolLimit: Milliseconds = 3000;
const noAnswer = `no answer within ${formatDuration(toolLimit)}`;

const mostLines = 40;
/** muster reads many more lines than it keeps, because a daemon that keeps restarting repeats its messages. */
const logLimits = { timeout: toolLimit, lines: 400 };
const noLog: { readonly lines: readonly string[] } = { lines: [] };
const longestLine = 240;

/** Some clusters run these services besides those in the prerequisites file. */
const companions = [...sbds, qdevice, 'dlm.service', 'pcsd-ruby.service'];

type Argv = readonly string[];
const tools: readonly Argv[] = [
  quorumStatus,
  ['corosync-cfgtool', '-s'],
  ['crm_mon', '--one-shot', '--inactive'],
  ['ip', '-brief', 'address'],
  ['df', '--output=target,avail,iavail', '/var', '/run', '/dev/shm'],
];

interface Search extends Question {
  readonly ports: Ports;
  readonly signal: AbortSignal;
}

/** Collects the states, logs and outputs. It never rejects, but records which tools did not answer. */
export async function collectEvidence(ports: Ports, question: Question, signal: AbortSignal): Promise<Case> {
  const { reason, reasonCode, culprit, services } = question;
  const search = { ...question, ports, signal };
  const names = [...services, ...companions.filter(unit => !services.includes(unit))];
  const [units, toolOutputs, kernel] = await Promise.all([
    Promise.all(names.map(unit => collectUnit(search, unit))),
    Promise.all(tools.map(argv => askTool(search, argv))),
    kernelLog(search),
  ]);

  const outputs = [...toolOutputs, ...kernel];
  const silent = outputs.filter(({ problem }) => problem === noAnswer).map(({ command }) => command);
  return {
    reason: redact(reason),
    reasonCode,
    culprit,
    units: units.filter(unit => unit !== undefined),
    outputs,
    silent,
  };
}

/** Reads what the kernel has denied or killed since the run began. */
async function kernelLog(search: Search): Promise<OutputEvidence[]> {
  const exists = async (path: string) => (await search.ports.files.read(path).catch(() => undefined)) !== undefined;
  // The kernel log of a container is that of the host and of all other containers, whose daemons have the same names.
  if (await exists('/run/systemd/container')) return [];

  const since = secondsOf(search.since);
  // With --grep, exit status 1 means that no line matches.
  const grep = '--grep=apparmor="DENIED"|avc: +denied|[Oo]ut of memory|oom-kill|segfault';
  const dmesg = ['journalctl', '--quiet', '--no-pager', '--dmesg', '--output=cat', '--lines=10', `--since=@${since}`];
  // A permissive SELinux only reports a denial and allows the access. It says so at the end of a long line.
  const enforced = (lines: string[]) => lines.filter(line => !line.includes('permissive=1'));

  // With auditd (RHEL and relatives), denials are only in its log. `recent` means ten minutes.
  const isAudited = await exists('/etc/audit/auditd.conf');
  const ausearch = ['ausearch', '--input-logs', '--message', 'AVC,USER_AVC', '--start', 'recent'];
  // The audit log writes its times as `msg=audit(1766085600.123:42)`.
  const isNewDenial = (line: string) => /denied/i.test(line) && Number(/\bmsg=audit\((\d+)/.exec(line)?.[1]) >= since;

  return Promise.all([
    askTool(search, [...dmesg, grep], enforced),
    ...(isAudited ? [askTool(search, ausearch, lines => enforced(lines).filter(isNewDenial).slice(-10))] : []),
  ]);
}

/** Reads the state and log of a unit. For a companion that was never started, it reads no log and returns undefined. */
async function collectUnit(search: Search, unit: string): Promise<UnitEvidence | undefined> {
  const { ports, signal, since, services } = search;
  const answer = await within(ports.systemd.details(unit), answerLimit, ports.clock, signal).catch(() => undefined);
  const details = answer === timedOut ? undefined : answer;
  const state = stateOf(unit, details);
  if (!wasStarted(state) && !services.includes(unit)) return undefined;
  if (details === undefined) return { ...state, log: [] };

  const [{ lines: log }, stray] = await Promise.all([
    // systemd forgets a unit that ended successfully, and pacemaker's exit status 100 counts as success.
    readLog(ports, { unit, id: details.invocationId, since }, signal, logLimits).catch(() => noLog),
    state.activeState === 'active' ? undefined : run(search, strayLinesCommand(details, since, ports.clock)),
  ]);
  const unowned = linesOf(stray?.stdout ?? '').filter(line => !log.includes(line));
  return { ...state, log: digest([...unowned, ...log]).map(shorten) };
}

type StateEvidence = Omit<UnitEvidence, 'log'>;

const noState = { loadState: 'unknown', activeState: 'unknown', subState: '' };

function stateOf(unit: string, details: UnitDetails | undefined): StateEvidence {
  const { loadState, activeState, subState } = details ?? noState;
  const service = details?.service;
  const result = service?.result ?? '';
  const failedCommand = service?.failedCommand;
  return {
    loadState,
    activeState,
    subState,
    result,
    ...exitOf(service),
    ...(failedCommand && { failedCommand }),
    unit,
  };
}

/** Returns how the last main process ended. systemd's exit code is 1 for an exit, and higher for a signal. */
function exitOf(service: UnitDetails['service']): Pick<UnitEvidence, 'exitStatus' | 'signal'> {
  if (service?.mainPid !== 0) return { exitStatus: null, signal: null };
  const { mainExitCode, mainExitStatus } = service;
  return { exitStatus: mainExitCode === 1 ? mainExitStatus : null, signal: mainExitCode > 1 ? mainExitStatus : null };
}

function wasStarted({ loadState, activeState, result }: StateEvidence): boolean {
  if (loadState !== 'loaded') return false;
  return activeState !== 'inactive' || (result !== 'success' && result !== '');
}

async function askTool(search: Search, argv: Argv, keep = (all: string[]) => all): Promise<OutputEvidence> {
  const { stdout = '', stderr = '', exitCode = null, ...end } = await run(search, argv);
  const all = keep(linesOf(`${stdout}\n${stderr}`));
  const lines = all.slice(0, mostLines).map(shorten);
  return { command: argv.join(' '), exitCode, problem: problemOf(end), lines, cut: all.length - lines.length };
}

function run({ ports, signal }: Search, argv: Argv): Promise<Partial<CommandResult>> {
  const options = { timeout: toolLimit, signal, maxOutput: 64 * 1024 };
  return ports.commands.run(argv, options).catch(() => ({ spawnError: 'aborted' }));
}

function problemOf({ timedOut: late, spawnError, signal }: Partial<CommandResult>): string {
  if (late) return noAnswer;
  if (spawnError !== undefined) return spawnError === 'ENOENT' ? 'not installed' : `cannot be run (${spawnError})`;
  return signal === undefined ? '' : `killed by ${signal}`;
}

function shorten(line: string): string {
  const safe = redact(line);
  return safe.length > longestLine ? `${safe.slice(0, longestLine - 1)}…` : safe;
}

/** Matches the lines that every healthy start of corosync and pacemaker logs. */
const chatter = new RegExp(
  [
    String.raw`^\s*\[(?:SERV|WD|QB) *\] (?:Service engine (?:un)?loaded|Unloading all|server name|withdrawing|resource |no resources|Watchdog not enabled by configuration)`,
    String.raw`^\s*\[(?:MAIN|KNET|TOTEM) *\] (?:Corosync built-in|pmtud: MTU manually|link: Resetting MTU|Configuring link|totemknet initialized|Initializing transport|Please migrate)`,
    String.raw`^\s*\[QUORUM\] (?:Sync|Using quorum provider|Members\[0\])`,
    String.raw`^\s*notice: (?:Starting Pacemaker|Additional logging|Connecting to corosync|OCF resource agent search|Setting #|Recorded local|Calculated transition|Transition \d|Disconnect|Cluster does not have watchdog)`,
    String.raw`successfully started and accepting connections|Blind faith: not fencing unseen`,
  ].join('|'),
);

/**
 * A shortened log keeps this many first lines, because the cause is near the beginning. Its last lines show the exit.
 */
const firstLines = 15;

/**
 * Removes the lines of healthy starts, and repeated lines that differ only in numbers. Otherwise a daemon that keeps
 * restarting would hide its reason. Keeps 40 lines at most.
 */
export function digest(log: readonly string[]): string[] {
  const seen = new Set<string>();
  const lines = log.filter(line => {
    const kind = line.replace(/\d+/g, '0');
    if (chatter.test(line) || seen.has(kind)) return false;
    seen.add(kind);
    return true;
  });

  const cut = lines.length - mostLines + 1;
  return lines.length <= mostLines ? lines : lines.toSpliced(firstLines, cut, `(${cut} lines left out)`);
}
