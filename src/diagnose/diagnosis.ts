/** Collects the evidence after a failure, and finds the first cause that fits. */
import type {
  Case,
  Diagnosis,
  FoundCause,
  OutputEvidence,
  Question,
  Repair,
  UnitEvidence,
} from '../cluster/evidence.ts';
import { linesOf, readLog, secondsOf, strayLinesCommand } from '../cluster/logs.ts';
import { qdevice, sbds } from '../cluster/units.ts';
import { timedOut, within } from '../lib/async.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { redact } from '../lib/redact.ts';
import type { CommandResult, Ports } from '../ports.ts';
import { quorumStatus } from '../services/corosync.ts';
import { shellQuote } from '../systemd/unit-name.ts';
import { hitStartLimit, type Cause } from './cause.ts';
import { corosyncCauses, keyCauses, quorumCauses } from './causes/corosync.ts';
import { pacemakerCauses, pacemakerFileCauses, pacemakerRemoteCauses } from './causes/pacemaker.ts';
import { companionCauses, pcsdCauses, systemdCauses } from './causes/services.ts';
import { withOwnNames } from './own-names.ts';

type Answer = { readonly diagnosis: Diagnosis; readonly repair: Repair | undefined };

/** Collects the evidence and finds the cause. Bounded in time and size; rejects only on abort. */
export async function diagnose(ports: Ports, question: Question, signal: AbortSignal): Promise<Answer> {
  const collected = await collectEvidence(ports, question, signal);
  signal.throwIfAborted();
  const { reason, culprit, units, outputs } = collected;
  const evidence = { reason, culprit, units, outputs };
  const found = recognise(collected);
  if (found === undefined) return { diagnosis: { cause: null, ...evidence }, repair: undefined };
  const { remedy, rerun, ...cause } = found;
  return {
    diagnosis: { cause, ...evidence },
    repair: { remedy: await withOwnNames(remedy, ports), rerun },
  };
}

/** The first cause that fits. The catalogue lists the ones that explain most first. */
export function recognise(evidence: Case): (FoundCause & Repair) | undefined {
  const { culprit } = evidence;
  // Without a culprit, systemd itself failed, and no cause explains that.
  if (culprit === '') return undefined;
  for (const { code, appliesTo, message, effect, remedy, rerun, find } of catalogue) {
    const sign = (appliesTo === 'any' || appliesTo.includes(culprit)) && find(evidence);
    if (!sign) continue;
    const words: Readonly<Record<string, string>> = { unit: culprit, ...sign.words };
    const fill = (text: string) => text.replace(/\{(\w+)\}/g, (place, name: string) => words[name] ?? place);
    // Any cause may drive a unit with Restart= into its start limit. systemd then refuses the start after the repair.
    const needsReset = code !== 'start-limit' && hitStartLimit(evidence);
    const reset = needsReset ? `; reset the start limit: systemctl reset-failed ${shellQuote(culprit)}` : '';
    return { code, message: fill(message), why: effect, seen: sign.seen, remedy: fill(remedy + reset), rerun };
  }
  return undefined;
}

/**
 * All causes, in the order in which they are tried. Causes that name a file or a setting come first, then those that
 * only say how the unit ended. A cause that may be the effect of another one comes last.
 */
export const catalogue: readonly Cause[] = [
  ...corosyncCauses,
  ...companionCauses,
  ...pacemakerFileCauses,
  ...pacemakerRemoteCauses,
  ...keyCauses,
  ...pcsdCauses,
  ...systemdCauses,
  ...pacemakerCauses,
  ...quorumCauses,
];

// What an administrator would check after a failure. All checks run at the same time, bounded in time and size.

/** Limits for systemd and for each tool. The tools of a stopped corosync never end. */
const answerLimit: Milliseconds = 1500;
export const toolLimit: Milliseconds = 3000;
const noAnswer = `no answer within ${formatDuration(toolLimit)}`;

const mostLines = 40;
/** Many lines are read for a few, because a daemon that restarts again and again repeats its messages. */
const logLimits = { timeout: toolLimit, lines: 400 };
const noLog: { readonly lines: readonly string[] } = { lines: [] };
const longestLine = 240;

/** Services that some clusters have in addition. */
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

/** Never rejects. The evidence says which tool did not answer. */
export async function collectEvidence(ports: Ports, question: Question, signal: AbortSignal): Promise<Case> {
  const { reason, reasonCode, culprit, services } = question;
  const search = { ...question, ports, signal };
  const names = [...services, ...companions.filter(unit => !services.includes(unit))];
  const [units, told, kernel] = await Promise.all([
    Promise.all(names.map(unit => lookAtUnit(search, unit))),
    Promise.all(tools.map(argv => askTool(search, argv))),
    kernelLog(search),
  ]);
  const outputs = [...told, ...kernel];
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

/** What the kernel denied or killed since the run began. */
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
  // Its times are `msg=audit(1766085600.123:42)`.
  const isNewDenial = (line: string) => /denied/i.test(line) && Number(/\bmsg=audit\((\d+)/.exec(line)?.[1]) >= since;
  return Promise.all([
    askTool(search, [...dmesg, grep], enforced),
    ...(isAudited ? [askTool(search, ausearch, lines => enforced(lines).filter(isNewDenial).slice(-10))] : []),
  ]);
}

/** Undefined for a companion that was never started. Its log is not read. */
async function lookAtUnit(search: Search, unit: string): Promise<UnitEvidence | undefined> {
  const { ports, signal, since, services } = search;
  const answer = await within(ports.systemd.details(unit), answerLimit, ports.clock, signal).catch(() => undefined);
  const details = answer === timedOut ? undefined : answer;
  const { loadState = 'unknown', activeState = 'unknown', subState = '', service } = details ?? {};
  const { result = '', mainPid, mainExitCode = 0, mainExitStatus = 0, failedCommand } = service ?? {};
  const wasStarted = loadState === 'loaded' && (activeState !== 'inactive' || (result !== 'success' && result !== ''));
  if (!wasStarted && !services.includes(unit)) return undefined;
  const status = mainPid === 0 ? mainExitStatus : null;
  const end = { exitStatus: mainExitCode === 1 ? status : null, signal: mainExitCode > 1 ? status : null };
  const state = { loadState, activeState, subState, result, ...end, ...(failedCommand && { failedCommand }), unit };
  if (details === undefined) return { ...state, log: [] };
  const [{ lines: log }, stray] = await Promise.all([
    // systemd forgets a unit that ended successfully, and pacemaker's exit status 100 counts as success.
    readLog(ports, { unit, id: details.invocationId, since }, signal, logLimits).catch(() => noLog),
    activeState === 'active' ? undefined : run(search, strayLinesCommand(details, since, ports.clock)),
  ]);
  const unowned = linesOf(stray?.stdout ?? '').filter(line => !log.includes(line));
  return { ...state, log: digest([...unowned, ...log]).map(shorten) };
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
  const cut = lines.length - mostLines + 1;
  return lines.length <= mostLines ? lines : lines.toSpliced(firstLines, cut, `(${cut} lines left out)`);
}
