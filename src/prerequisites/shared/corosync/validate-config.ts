/** Runs `corosync -t`, which reads corosync.conf as the daemon does, and decides whether the daemon would fail too. */
import { defaultCorosyncConfPath, parseCorosyncNodes } from '../../../cluster/corosync-conf.ts';
import { journalMatchForRoot } from '../../../cluster/logs/log-users.ts';
import { extractExitReason, logQuotePrefixes, readDaemonLogFile } from '../../../cluster/logs/unit-log.ts';
import { chooseIpVersionRemedy, missingCorosyncConfRemedy, packageInstallHints } from '../../../cluster/remedies.ts';
import { corosync } from '../../../cluster/unit-names.ts';
import { formatDuration, type Milliseconds } from '../../../lib/duration.ts';
import type { ReasonCode } from '../../../lib/reason-code.ts';
import { shellQuote } from '../../../lib/text/shell-quote.ts';
import type { CommandResult, Ports } from '../../../system/ports.ts';
import { broken, met, unknown, unmet, type Observation } from '../../condition.ts';

export interface CorosyncConfFile {
  readonly path: string;
  /** The content of corosync.conf, or an empty string if it cannot be read. */
  readonly text: string;
}

export interface CorosyncTestResult extends Observation {
  /**
   * True if `corosync -t` hung, could not run or ended with an unexpected status. corosync itself may then still be
   * able to start.
   */
  readonly isUnproved?: true;
  /** The directory that `corosync -t` reported as missing, such as the one for its log file. */
  readonly missingFolder?: string;
  /** True if `corosync -t` may have failed because the ring address of this node is on no interface. */
  readonly mayLackRing?: true;
}

export function buildCorosyncTestCommand({ path }: CorosyncConfFile): string[] {
  return ['corosync', '-t', ...(path === defaultCorosyncConfPath ? [] : ['-c', path])];
}

export async function runCorosyncConfigTest(
  conf: CorosyncConfFile,
  ports: Ports,
  timeout: Milliseconds,
  signal: AbortSignal,
): Promise<CorosyncTestResult> {
  const since = ports.clock.wallTime();
  const result = await ports.commands.run(buildCorosyncTestCommand(conf), { timeout, signal, outside: true });
  if (result.exitCode === 0) return met(`${conf.path} is valid`);
  if (result.spawnError === 'ENOENT') return broken('corosync is not installed', packageInstallHints.corosync);
  if (result.spawnError !== undefined)
    return { ...unknown(`corosync -t could not be started (${result.spawnError})`), isUnproved: true };
  if (result.timedOut) {
    const hint =
      'it probably waits for a name server; add all nodes to /etc/hosts, and remove dead servers from /etc/resolv.conf';
    return { ...unmet(`corosync -t did not answer within ${formatDuration(timeout)}`, hint), isUnproved: true };
  }

  const message = extractCorosyncError(`${result.stderr}\n${result.stdout}`);
  const isSilent = message === '' && configErrorExitCodes.includes(result.exitCode);
  const logged = isSilent ? await readErrorFromLog(ports, since, signal) : '';
  return explainFailedCorosyncTest(result, conf, { message: message || logged, isFromLog: logged !== '' });
}

/**
 * These exit statuses of `corosync -t` mean that a directory or the configuration is wrong, so the corosync daemon
 * would fail too.
 */
const configErrorExitCodes: readonly (number | undefined)[] = [7, 8, 16];

/**
 * Matches the errors of corosync 3 and 2 when no node in corosync.conf is this machine. Both also print them if the
 * file lists no nodes at all.
 */
const noOwnNode = /^No (?:valid name found for local host|interfaces defined)/;

/** Each entry pairs a message of corosync 2.4.5 to 3.1.10 with its remedy. */
const hints: readonly (readonly [RegExp, string])[] = [
  [noOwnNode, 'no node in the file has an address of this machine; the ring address is late, or the file is wrong'],
  [/^failed to parse (?:node|bindnet) address/, 'the name does not resolve; check the name server and /etc/hosts'],
  [/have different IP families/, chooseIpVersionRemedy],
  [
    /\uFEFF/,
    `remove the invisible byte order mark at its beginning: sed -i '1s/^\\xEF\\xBB\\xBF//' ${defaultCorosyncConfPath}`,
  ],
  [/^Can't read file \S+ (?:reason = \()?No such file/, missingCorosyncConfRemedy],
  [/authkey/, 'copy /etc/corosync/authkey from another node of the cluster (owner root, mode 0400)'],
  [/^$/, 'to see the error, remove `to_stderr: no` from `logging` and run: corosync -t'],
];

const missingFolders = [
  // Before 3.1.2, corosync ends "Cannot chdir" with "Please make sure…" and not with "No such file", so the pattern
  // accepts both.
  /^Cannot chdir to \w+ directory (\S+)\. +(?:No such file|Please make sure)/,
  /^Required directory not present (\S+)\. /,
  /^Can't open logfile '(.+)\/[^/]+' for reason: No such file/,
];

const badName = /failed to parse \w+ address '(?![\d.]+')/;
/** Until DNS or sssd answers, the node's own name may give a link-local address, and a user of uidgid.d is unknown. */
const lateNameService = /have different IP families|is not found in \/etc\/(?:passwd|group)/;

interface ErrorOutput {
  readonly message: string;
  /** Text from a log has to follow one of `logQuotePrefixes`, which keeps it from other users. */
  readonly isFromLog: boolean;
}

export function explainFailedCorosyncTest(
  { exitCode, signal }: CommandResult,
  conf: CorosyncConfFile,
  { message, isFromLog }: ErrorOutput,
): CorosyncTestResult {
  const lead = isFromLog ? `; ${logQuotePrefixes.corosync}` : ': ';
  const problem = badName.test(message) ? 'has a name that does not resolve' : 'is not valid';
  const detail = message || `corosync -t ended with ${exitCode ?? signal ?? 'no status'}`;
  const reason = `${conf.path} ${problem}${lead}${detail}`;
  if (!configErrorExitCodes.includes(exitCode))
    return { ...unmet(reason, 'see the error: corosync -t'), isUnproved: true };
  if (noOwnNode.test(message) && conf.text !== '' && parseCorosyncNodes(conf.text).length === 0) {
    const hint = 'add a `nodelist` with the name and the addresses of each node, which corosync 3 needs';
    return unmet(`${reason}, because it has no nodelist`, hint, 'conf-mistake');
  }

  const missingFolder = missingFolders.map(pattern => pattern.exec(message)?.[1]).find(Boolean);
  if (missingFolder !== undefined)
    return { ...unmet(reason, buildMkdirHint(missingFolder, isFromLog), 'conf-lacks-file'), missingFolder };

  const hint = hints.find(([pattern]) => pattern.test(message))?.[1] ?? 'correct the file, and check it: corosync -t';
  if (message === '' || noOwnNode.test(message))
    return { ...unmet(reason, hint, 'conf-lacks-name'), mayLackRing: true };
  return unmet(reason, hint, classifyError(message, conf));
}

function buildMkdirHint(folder: string, isFromLog: boolean): string {
  const text = isFromLog ? `create the directory that ${logQuotePrefixes.corosync}` : 'create the directory: ';
  return `${text}mkdir ${shellQuote(folder)}`;
}

function classifyError(message: string, conf: CorosyncConfFile): ReasonCode {
  if (badName.test(message) || lateNameService.test(message)) return 'conf-lacks-name';
  return conf.text === '' || message.includes('No such file') ? 'conf-lacks-file' : 'conf-mistake';
}

/**
 * muster searches corosync's log up to this many times for the error of `corosync -t`, because the line may reach the
 * journal late.
 */
const maxLogReads = 5;

/**
 * Returns the error from the daemon's log, or an empty string. With `to_stderr: no`, which crmsh writes, `corosync -t`
 * prints it nowhere else.
 */
async function readErrorFromLog(
  ports: Pick<Ports, 'commands' | 'files'>,
  since: Date,
  signal: AbortSignal,
): Promise<string> {
  const options = { timeout: 5000, signal, maxOutput: 128 * 1024 };
  const filters = ['--identifier=corosync', journalMatchForRoot, `--since=@${Math.floor(since.getTime() / 1000)}`];
  const journal = ['journalctl', '--quiet', '--no-pager', '--output=cat', '--lines=10', ...filters];

  for (let reading = 1; reading <= maxLogReads; reading += 1) {
    const [inJournal, inFile] = await Promise.all([
      ports.commands.run(journal, options),
      readDaemonLogFile(corosync, ports, since, options),
    ]);
    const text = extractExitReason(corosync, [...inJournal.stdout.split('\n'), ...inFile]);
    if (text !== undefined) return extractCorosyncError(text);
    if (inJournal.exitCode !== 0) break;
  }

  return '';
}

/**
 * Extracts the error from the output of corosync: the first line that is not a warning or a notice. It strips the time,
 * the severity, the subsystem and prefixes such as "parse error in config".
 */
export function extractCorosyncError(output: string): string {
  const isRemark = /^(?:\w{3} +\d+ [\d:.]+ +)?(?:warning|notice|info|debug) +\[/;
  const line = output.split('\n').find(text => text.trim() !== '' && !isRemark.test(text)) ?? '';
  return line
    .replace(/^\w{3} +\d+ [\d:.]+ +/, '')
    .replace(/^\w+ +\[\w+ *\] +/, '')
    .replace(/^parse error in config: /, '')
    .replace(/^parser error: \S+:(\d+): /, 'line $1: ')
    .trim()
    .slice(0, 160);
}
