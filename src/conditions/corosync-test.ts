/** Runs `corosync -t`, which reads corosync.conf as the daemon does, and judges whether the daemon would fail too. */
import { getCorosyncConf } from '../cluster/remedies.ts';
import { installHints } from '../lib/install-hints.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import type { CommandResult, Ports } from '../ports.ts';
import { corosync } from '../cluster/units.ts';
import { ownWords } from '../cluster/own-words.ts';
import { linesInOwnFile } from '../cluster/unit-log.ts';
import type { Observation } from './condition.ts';
import { usualConf } from '../cluster/corosync-file.ts';
import { clusterNodes } from './ring-addresses.ts';

export interface ConfFile {
  readonly path: string;
  /** Empty if it cannot be read. */
  readonly text: string;
}

export interface Tested extends Observation {
  /** The test has no result, so the daemon may start anyway. */
  readonly isUnproved?: true;
  /** The directory whose absence ended the test. */
  readonly lacks?: string;
  /** A missing ring address may be the reason. */
  readonly mayLackRing?: true;
}

export async function testConfig(
  conf: ConfFile,
  ports: Pick<Ports, 'commands' | 'files' | 'clock'>,
  timeout: Milliseconds,
  signal: AbortSignal,
): Promise<Tested> {
  const argv = ['corosync', '-t', ...(conf.path === usualConf ? [] : ['-c', conf.path])];
  const since = ports.clock.wallTime();
  const result = await ports.commands.run(argv, { timeout, signal, outside: true });
  if (result.exitCode === 0) return { status: 'met', reason: `${conf.path} is valid` };
  if (result.spawnError === 'ENOENT')
    return { status: 'broken', reason: 'corosync is not installed', hint: installHints.corosync };
  if (result.spawnError !== undefined)
    return { status: 'unknown', reason: `corosync -t could not be started (${result.spawnError})`, isUnproved: true };
  if (result.timedOut) {
    return {
      status: 'unmet',
      reason: `corosync -t did not answer within ${formatDuration(timeout)}`,
      hint: 'it probably waits for a name server; add all nodes to /etc/hosts, and remove dead servers from /etc/resolv.conf',
      isUnproved: true,
    };
  }
  const said = reasonFrom(`${result.stderr}\n${result.stdout}`);
  const isSilent = said === '' && refusals.includes(result.exitCode);
  return invalid(result, conf, isSilent ? await saidToLog(ports, since, signal) : said);
}

/** The daemon exits with these as well, because a directory or the configuration is wrong. */
const refusals: readonly (number | undefined)[] = [7, 8, 16];

/** What corosync 3 and 2 say if no node of the file is this one. Both say it of a file without nodes, too. */
const noOwnNode = /^No (?:valid name found for local host|interfaces defined)/;

/** Hints for messages of corosync from 2.4.5 to 3.1.10. */
const hints: readonly (readonly [RegExp, string])[] = [
  [noOwnNode, 'no node in the file has an address of this machine; the ring address is late, or the file is wrong'],
  [/^failed to parse (?:node|bindnet) address/, 'the name does not resolve; check the name server and /etc/hosts'],
  [/\uFEFF/, `remove the invisible byte order mark at its beginning: sed -i '1s/^\\xEF\\xBB\\xBF//' ${usualConf}`],
  [/^Can't read file \S+ (?:reason = \()?No such file/, getCorosyncConf],
  [/authkey/, 'copy /etc/corosync/authkey from another node of the cluster (owner root, mode 0400)'],
  [/^$/, 'to see the error, remove `to_stderr: no` from `logging` and run: corosync -t'],
];

/** The journal may be late. */
const mostReadings = 5;

/** With `to_stderr: no`, which crmsh writes, the reason is only where the daemon logs. Empty if it is not there either. */
async function saidToLog(ports: Pick<Ports, 'commands' | 'files'>, since: Date, signal: AbortSignal): Promise<string> {
  const options = { timeout: 5000, signal, maxOutput: 128 * 1024 };
  const ofCorosync = ['--identifier=corosync', `--since=@${Math.floor(since.getTime() / 1000)}`];
  const journal = ['journalctl', '--quiet', '--no-pager', '--output=cat', '--lines=10', ...ofCorosync];
  for (let reading = 1; reading <= mostReadings; reading += 1) {
    const [inJournal, inFile] = await Promise.all([
      ports.commands.run(journal, options),
      linesInOwnFile(corosync, ports, since, options),
    ]);
    const words = ownWords(corosync, [...inJournal.stdout.split('\n'), ...inFile]);
    if (words !== undefined) return reasonFrom(words);
    if (inJournal.exitCode !== 0) break;
  }
  return '';
}

function invalid(result: CommandResult, conf: ConfFile, said: string): Tested {
  const { exitCode, signal } = result;
  const what = /failed to parse \w+ address '(?![\d.]+')/.test(said)
    ? 'has a name that does not resolve'
    : 'is not valid';
  const reason = `${conf.path} ${what}: ${said || `corosync -t ended with ${exitCode ?? signal ?? 'no status'}`}`;
  if (!refusals.includes(exitCode))
    return { status: 'unmet', reason, hint: 'see the error: corosync -t', isUnproved: true };
  if (noOwnNode.test(said) && conf.text !== '' && clusterNodes(conf.text).length === 0)
    return { status: 'unmet', reason: `${reason}, because it has no nodelist`, hint: addNodelist };
  const known = hints.find(([pattern]) => pattern.test(said))?.[1];
  const hint = known ?? 'correct the file, and check it: corosync -t';
  const lacks = missingFolders.map(pattern => pattern.exec(said)?.[1]).find(Boolean);
  if (lacks !== undefined) return { status: 'unmet', reason, hint: `create the directory: mkdir ${lacks}`, lacks };
  return { status: 'unmet', reason, hint, ...((said === '' || noOwnNode.test(said)) && { mayLackRing: true }) };
}

const addNodelist = 'add a `nodelist` with the name and the addresses of each node, which corosync 3 needs';

const missingFolders = [
  // Before 3.1.2 without the reason.
  /^Cannot chdir to \w+ directory (\S+)\. +(?:No such file|Please make sure)/,
  /^Required directory not present (\S+)\. /,
  /^Can't open logfile '(.+)\/[^/]+' for reason: No such file/,
];

/** The first line that is not a warning, without time, severity, subsystem and what the reason already says. */
function reasonFrom(output: string): string {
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
