/** Collects what an administrator would check after a failure. All checks run in parallel, bounded in time and size. */
import type { CommandOutputEvidence, DiagnosisRequest, UnitEvidence } from '../../cluster/failure-evidence.ts';
import {
  buildJournalCommandForUntaggedLines,
  readInvocationLog,
  splitNonBlankLines,
  toUnixSeconds,
} from '../../cluster/logs/unit-log.ts';
import { qdevice, sbdUnits } from '../../cluster/unit-names.ts';
import { timedOut, withTimeout } from '../../lib/async.ts';
import { logError, logErrorAndUse } from '../../lib/debug-log.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { redactSecrets } from '../../lib/text/redact.ts';
import { findMissingCarrier } from '../../prerequisites/shared/corosync/ring-addresses.ts';
import { quorumStatusCommand } from '../../start/daemons/corosync.ts';
import type { CommandResult, Ports } from '../../system/ports.ts';
import type { UnitDetails } from '../../system/systemd/systemd.ts';
import type { CollectedEvidence } from './matchers.ts';

/**
 * How long muster waits for systemd to report a unit's state after a failed start. Programs such as
 * corosync-quorumtool, which hang while corosync is suspended, have their own limit, `diagnosticToolTimeoutMs`.
 */
const systemdTimeoutMs: Milliseconds = 1500;
export const diagnosticToolTimeoutMs: Milliseconds = 3000;
const noAnswer = `no answer within ${formatDuration(diagnosticToolTimeoutMs)}`;

const maxLines = 40;
/**
 * The limits for reading a unit's log after a failed start. muster reads far more lines than the report keeps, because
 * a restarting daemon fills its log with repeats.
 */
const logLimits = { timeout: diagnosticToolTimeoutMs, lines: 400 };
const noLog: { readonly lines: readonly string[] } = { lines: [] };
const maxLineLength = 240;

/** Services whose state and log muster also collects after a failure, even if muster.yaml does not list them. */
const companions = [...sbdUnits, qdevice, 'dlm.service', 'pcsd-ruby.service'];

type Argv = readonly string[];
const tools: readonly Argv[] = [
  quorumStatusCommand,
  ['corosync-cfgtool', '-s'],
  ['crm_mon', '--one-shot', '--inactive'],
  ['ip', '-brief', 'address'],
  ['df', '--output=target,avail,iavail', '/var', '/run', '/dev/shm'],
];

interface CollectContext extends DiagnosisRequest {
  readonly ports: Ports;
  readonly signal: AbortSignal;
}

/**
 * Collects the states and logs of the cluster's units, and the output of tools such as crm_mon. It never rejects, but
 * records which tools did not answer.
 */
export async function collectFailureEvidence(
  ports: Ports,
  failure: DiagnosisRequest,
  signal: AbortSignal,
): Promise<CollectedEvidence> {
  const { reason, reasonCode, culprit, services } = failure;
  const context = { ...failure, ports, signal };
  const names = [...services, ...companions.filter(unit => !services.includes(unit))];
  const [units, toolOutputs, kernel, missingCarrier] = await Promise.all([
    Promise.all(names.map(unit => collectUnit(context, unit))),
    Promise.all(tools.map(argv => collectToolOutput(context, argv))),
    readKernelLog(context),
    findMissingCarrier(ports, signal),
  ]);

  const outputs = [...toolOutputs, ...kernel];
  const silent = outputs.filter(({ problem }) => problem === noAnswer).map(({ command }) => command);
  return {
    reason: redactSecrets(reason),
    reasonCode,
    culprit,
    units: units.filter(unit => unit !== undefined),
    outputs,
    silent,
    missingCarrier,
  };
}

/**
 * Reads the AppArmor and SELinux denials, out-of-memory kills and segfaults that were logged since `muster up` began.
 */
async function readKernelLog(context: CollectContext): Promise<CommandOutputEvidence[]> {
  const exists = async (path: string) => (await context.ports.files.read(path).catch(logError)) !== undefined;
  // In a container, muster skips the kernel log. It is shared with the host and other containers, whose daemons have
  // the same names.
  if (await exists('/run/systemd/container')) return [];

  const since = toUnixSeconds(context.since);
  // `journalctl --grep` exits with status 1 if no line matches, which is no error here.
  const grep = '--grep=apparmor="DENIED"|avc: +denied|[Oo]ut of memory|oom-kill|segfault';
  const dmesg = ['journalctl', '--quiet', '--no-pager', '--dmesg', '--output=cat', '--lines=10', `--since=@${since}`];
  // Drop SELinux denials marked `permissive=1`, because the access was allowed. The mark is at the end, so this must
  // happen before long lines are cut.
  const enforced = (lines: string[]) => lines.filter(line => !line.includes('permissive=1'));

  // With auditd (RHEL and relatives), SELinux denials are only in the audit log. `ausearch --start recent` searches its
  // last ten minutes.
  const isAudited = await exists('/etc/audit/auditd.conf');
  const ausearch = ['ausearch', '--input-logs', '--message', 'AVC,USER_AVC', '--start', 'recent'];
  // ausearch may return denials from before `muster up` began. This drops them by their timestamp, written as
  // `msg=audit(1766085600.123:42)`.
  const isNewDenial = (line: string) => /denied/i.test(line) && Number(/\bmsg=audit\((\d+)/.exec(line)?.[1]) >= since;

  return Promise.all([
    collectToolOutput(context, [...dmesg, grep], enforced),
    ...(isAudited
      ? [collectToolOutput(context, ausearch, lines => enforced(lines).filter(isNewDenial).slice(-10))]
      : []),
  ]);
}

/**
 * Reads the state and log of a unit. Returns undefined for an optional unit, such as sbd, that is not in muster.yaml
 * and was never started.
 */
async function collectUnit(context: CollectContext, unit: string): Promise<UnitEvidence | undefined> {
  const { ports, signal, since, services } = context;
  const answer = await withTimeout(ports.systemd.details(unit), systemdTimeoutMs, ports.clock, signal).catch(logError);
  const details = answer === timedOut ? undefined : answer;
  const state = toStateEvidence(unit, details);
  if (!wasStarted(state) && !services.includes(unit)) return undefined;
  if (details === undefined) return { ...state, log: [] };

  // Keep the fraction of the second, because an earlier process of this unit may have logged another failure in it.
  const strayLines = await buildJournalCommandForUntaggedLines(details, since.getTime() / 1000, ports);
  const [{ lines: log }, stray] = await Promise.all([
    // Limit the log by start time too, because the unit's invocation id may be empty. systemd forgets that id after a
    // successful exit, and counts pacemaker's fatal status 100 as a success.
    readInvocationLog(
      ports,
      { unit, id: details.invocationId, user: details.service?.user, since },
      signal,
      logLimits,
    ).catch(logErrorAndUse(noLog)),
    state.activeState === 'active' ? undefined : run(context, strayLines),
  ]);
  const unowned = splitNonBlankLines(stray?.stdout ?? '').filter(line => !log.includes(line));
  return { ...state, log: condenseLog([...unowned, ...log]).map(shorten) };
}

type StateEvidence = Omit<UnitEvidence, 'log'>;

const noState = { loadState: 'unknown', activeState: 'unknown', subState: '' };

function toStateEvidence(unit: string, details: UnitDetails | undefined): StateEvidence {
  const { loadState, activeState, subState } = details ?? noState;
  const service = details?.service;
  const result = service?.result ?? '';
  const failedCommand = service?.failedCommand;
  return {
    loadState,
    activeState,
    subState,
    result,
    ...decodeExit(service),
    ...(failedCommand && { failedCommand }),
    unit,
  };
}

/**
 * Returns the exit status of a service's last main process, or the signal that killed it. systemd's ExecMainCode is 1
 * for an exit, and higher for a signal.
 */
function decodeExit(service: UnitDetails['service']): Pick<UnitEvidence, 'exitStatus' | 'signal'> {
  if (service?.mainPid !== 0) return { exitStatus: null, signal: null };
  const { mainExitCode, mainExitStatus } = service;
  return { exitStatus: mainExitCode === 1 ? mainExitStatus : null, signal: mainExitCode > 1 ? mainExitStatus : null };
}

function wasStarted({ loadState, activeState, result }: StateEvidence): boolean {
  if (loadState !== 'loaded') return false;
  return activeState !== 'inactive' || (result !== 'success' && result !== '');
}

async function collectToolOutput(
  context: CollectContext,
  argv: Argv,
  keep = (all: string[]) => all,
): Promise<CommandOutputEvidence> {
  const { stdout = '', stderr = '', exitCode = null, ...end } = await run(context, argv);
  const all = keep(splitNonBlankLines(`${stdout}\n${stderr}`));
  const lines = all.slice(0, maxLines).map(shorten);
  return {
    command: argv.join(' '),
    exitCode,
    problem: describeToolFailure(end),
    lines,
    cut: all.length - lines.length,
  };
}

function run({ ports, signal }: CollectContext, argv: Argv): Promise<Partial<CommandResult>> {
  const options = { timeout: diagnosticToolTimeoutMs, signal, maxOutput: 64 * 1024 };
  return ports.commands.run(argv, options).catch(logErrorAndUse({ spawnError: 'aborted' }));
}

function describeToolFailure({ timedOut: late, spawnError, signal }: Partial<CommandResult>): string {
  if (late) return noAnswer;
  if (spawnError !== undefined) return spawnError === 'ENOENT' ? 'not installed' : `cannot be run (${spawnError})`;
  return signal === undefined ? '' : `killed by ${signal}`;
}

function shorten(line: string): string {
  const safe = redactSecrets(line);
  return safe.length > maxLineLength ? `${safe.slice(0, maxLineLength - 1)}…` : safe;
}

/** Matches the lines that every healthy start of corosync and pacemaker logs. */
const routineLinePattern = new RegExp(
  [
    String.raw`^\s*\[(?:SERV|WD|QB) *\] (?:Service engine (?:un)?loaded|Unloading all|server name|withdrawing|resource |no resources|Watchdog not enabled by configuration)`,
    String.raw`^\s*\[(?:MAIN|KNET|TOTEM) *\] (?:Corosync built-in|pmtud: MTU manually|link: Resetting MTU|Configuring link|totemknet initialized|Initializing transport|Please migrate)`,
    String.raw`^\s*\[QUORUM\] (?:Sync|Using quorum provider|Members\[0\])`,
    String.raw`^\s*notice: (?:Starting Pacemaker|Additional logging|Connecting to corosync|OCF resource agent search|Setting #|Recorded local|Calculated transition|Transition \d|Disconnect|Cluster does not have watchdog)`,
    String.raw`successfully started and accepting connections|Blind faith: not fencing unseen`,
  ].join('|'),
);

/**
 * When muster shortens a unit's log for the report, it keeps this many lines from the top, where the cause usually is.
 * The rest comes from the end, which shows the exit.
 */
const firstLines = 15;

/**
 * Shortens a unit's log to at most 40 lines. It drops routine start-up lines and repeats that differ only in numbers,
 * because they would bury the error of a restarting daemon.
 */
export function condenseLog(log: readonly string[]): string[] {
  const seen = new Set<string>();
  const lines = log.filter(line => {
    const kind = line.replace(/\d+/g, '0');
    if (routineLinePattern.test(line) || seen.has(kind)) return false;
    seen.add(kind);
    return true;
  });

  const cut = lines.length - maxLines + 1;
  return lines.length <= maxLines ? lines : lines.toSpliced(firstLines, cut, `(${cut} lines left out)`);
}
