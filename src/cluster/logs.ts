/** What the daemons have logged, in the journal and in their own files. */
import { scope, timedOut, within } from '../lib/async.ts';
import { redactFileText } from '../lib/redact.ts';
import type { Clock, CommandOptions, Files, Ports } from '../ports.ts';
import type { UnitDetails } from '../systemd/systemd.ts';
import { confSections, readCorosyncConf } from './corosync-conf.ts';
import { corosync, pacemaker, pacemakerRemote, qdevice, sbds } from './units.ts';

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** True if a line of a log file, `Dec 21 09:14:03…`, is not older than `since`. It has local time without a year. */
export function isSince(line: string, since: Date): boolean {
  const [, month = '', day = '', time = ''] = /^(\w{3}) +(\d+) ([\d:]{8})/.exec(line) ?? [];
  if (!months.includes(month)) return false;
  // January comes after December.
  const monthsLater = (months.indexOf(month) - since.getMonth() + 12) % 12;
  if (monthsLater > 0) return monthsLater < 6;
  return `${day.padStart(2, '0')} ${time}` >= since.toLocaleString('sv-SE').slice('2026-12-'.length);
}

export interface LogPorts extends Pick<Ports, 'commands'> {
  readonly files: Pick<Files, 'read'>;
}

/** With `to_syslog: no`, only this file has the reason for an exit. Undefined if corosync logs to the journal. */
async function corosyncLogFile(files: Pick<Files, 'read'>): Promise<string | undefined> {
  const text = await readCorosyncConf(files).catch(() => undefined);
  const logging = confSections(text ?? '').findLast(({ path }) => path === 'logging')?.values;
  const path = logging?.get('logfile');
  return logging?.get('to_syslog') === 'no' && path?.startsWith('/') ? path : undefined;
}

interface OwnFile {
  readonly path: string | typeof corosyncLogFile;
  /** Matches the lines that matter. Its group is the line as the journal would have it. */
  readonly form: RegExp;
  readonly isSince: typeof isSince;
}

/** Daemons that log the reason for their exit only in a file of their own. */
const ownFiles: Readonly<Record<string, OwnFile>> = {
  // `Dec 21 09:14:03 [412] n1 corosync error   [MAIN  ] parse error`, with parts of a second in corosync 3.
  [corosync]: { path: corosyncLogFile, form: /^\w{3} +\d+ [\d:]{8}\S* \[\d+\] \S+ corosync *\w+ +(\[.*)$/, isSince },
  // Since Pacemaker 2.1.6, this daemon logs nothing to the journal.
  [pacemakerRemote]: {
    path: '/var/log/pacemaker/pacemaker.log',
    form: /\bpacemaker-remoted *\[\d+\] .*?\t((?:warning|error|crit): .*)/,
    isSince,
  },
  'pcsd.service': {
    path: '/var/log/pcsd/pcsd.log',
    form: /^(\w, \[\S+ #\d+\] +(?:ERROR|FATAL) -- :(?:.*\S)?)/s,
    // Local time without a zone: `E, [2026-11-22T11:40:48.402`. The Swedish locale uses the same format.
    isSince: (line, since) => line.slice('E, ['.length).replace('T', ' ') >= since.toLocaleString('sv-SE'),
  },
};

/** One run of a unit. */
export interface Invocation {
  readonly unit: string;
  /** The invocation id of systemd. Empty if unknown. */
  readonly id: string;
  /** The boot in which it ran, as the kernel writes it. Undefined for the current one. */
  readonly bootId?: string | undefined;
  /** Its main process, which may have exited. 0 if unknown. */
  readonly pid?: number;
  /** Earlier lines belong to another run. Needed to read the daemon's file. Limits the journal if `id` is unknown. */
  readonly since?: Date;
  /** systemd logs each failure, so the log is not complete without that line. */
  readonly hasFailed?: boolean;
}

/** The last one of a unit. */
export function invocationOf({ name, invocationId, activeState, service }: UnitDetails, bootId?: string): Invocation {
  return { unit: name, id: invocationId, bootId, pid: service?.lastPid ?? 0, hasFailed: activeState === 'failed' };
}

/** On a busy node, the journal can be a second late. */
const mostReadings = 10;

/**
 * Reads the log of a unit that has just ended, again if needed, because systemd may report the end before the journal
 * has the last lines. `journalctl --sync` is not used: with a disk that hangs, systemd 257 could then log nothing at
 * all.
 */
export async function lastLog(
  ports: LogPorts & Pick<Ports, 'clock'>,
  invocation: Invocation,
  signal: AbortSignal,
): Promise<string[]> {
  let log: string[] = [];
  for (let reading = 1; reading <= mostReadings; reading++) {
    const began = ports.clock.now();
    const { lines, isWhole } = await readLog(ports, invocation, signal);
    log = lines;
    const isBehind = !log.some(line => systemdEnds.test(line));
    const mayGrow = invocation.unit in known ? mayYetSpeak(invocation.unit, log) : invocation.hasFailed && isBehind;
    // If the journal cannot be read, waiting does not help.
    if (!isWhole || !mayGrow) break;
    // The time of a read shows how busy the node is.
    const pause = isBehind ? Math.min(100, 10 * (ports.clock.now() - began)) : 0;
    if (pause > 0) await ports.clock.sleep(pause, signal);
  }
  return log;
}

/**
 * The last log lines of one invocation of a unit, those of systemd about it, and then those in a file of the daemon.
 * Empty if nothing can be read. `isWhole`: the journal could be read, even if it is empty. Bounded in time and size.
 */
export async function readLog(
  ports: LogPorts,
  { unit, id, bootId, pid, since }: Invocation,
  signal: AbortSignal,
  { timeout, lines } = { timeout: 5000, lines: 10 },
): Promise<{ readonly lines: string[]; readonly isWhole: boolean }> {
  const options = { timeout, signal, maxOutput: 128 * 1024 };
  const boot = bootId?.replaceAll('-', '');
  // In a container, if a drop-in gives muster a /proc of its own, journalctl takes another boot for the current one.
  const thisBoot = boot === undefined ? '--boot' : `--boot=${boot}`;
  const during = since ? `--since=@${secondsOf(since)}` : thisBoot;
  // On a busy node, the journal cannot tell the unit of a process that exits right after its last line.
  const ofProcess = boot === undefined || !pid ? [] : ['+', `_PID=${pid}`, `_BOOT_ID=${boot}`];
  const match =
    id === '' ? ['--unit', unit, during] : [`_SYSTEMD_INVOCATION_ID=${id}`, '+', `INVOCATION_ID=${id}`, ...ofProcess];
  const [inJournal, inFile] = await Promise.all([
    ports.commands.run(journalctl(lines, ...match), options),
    since ? linesInOwnFile(unit, ports, since, options) : [],
  ]);
  const isWhole = inJournal.exitCode === 0;
  const told = isWhole ? linesOf(inJournal.stdout) : [];
  const more = inFile.filter(line => !told.some(each => each.trim() === line));
  return { lines: [...told, ...more], isWhole };
}

/** Of the last 50 lines those that the daemon wrote since then. */
export async function linesInOwnFile(
  unit: string,
  { commands, files }: LogPorts,
  since: Date,
  options: CommandOptions,
): Promise<string[]> {
  const file = ownFiles[unit];
  const path = typeof file?.path === 'function' ? await file.path(files) : file?.path;
  if (file === undefined || path === undefined) return [];
  const { exitCode, stdout } = await commands.run(['tail', '--lines=50', path], options);
  const lines = exitCode === 0 ? linesOf(stdout).filter(line => file.isSince(line, since)) : [];
  return lines.flatMap(line => file.form.exec(line)?.[1] ?? []);
}

/** The names under which daemons log by syslog(3). */
const identifiers: Readonly<Record<string, readonly string[]>> = {
  [corosync]: ['corosync'],
  [qdevice]: ['corosync-qdevice'],
  [pacemaker]: ['pacemakerd', 'pacemaker-based', 'pacemaker-controld'],
  [pacemakerRemote]: ['pacemaker-remoted'],
  ...Object.fromEntries(sbds.map(unit => [unit, ['sbd']])),
};

/**
 * Finds the lines that `readLog` misses, because their process had exited when the journal took them. Such a line has
 * no invocation id. From standard output it still has its unit, and from syslog(3) only the name of the daemon.
 */
export function strayLinesCommand(unit: UnitDetails, since: Date, clock: Clock): string[] {
  const { id, subState, inactiveExitAt, service } = unit;
  // An earlier attempt may have failed for another reason. With Restart=, systemd's time is that of the last exit.
  const isStartKnown = inactiveExitAt > 0 && service?.restarts === 0 && !subState.startsWith('auto-restart');
  const started = isStartKnown ? clock.wallTime().getTime() - (clock.now() - inactiveExitAt) : 0;
  // `corosync -t` logs under the name of the daemon, too.
  const names = id === corosync && service?.mainExitCode === 0 ? [] : (identifiers[id] ?? []);
  const match = [`_SYSTEMD_UNIT=${id}`, ...names.flatMap(name => ['+', `SYSLOG_IDENTIFIER=${name}`])];
  return journalctl(200, `--since=@${Math.max(secondsOf(since), Math.floor(started / 1000))}`, ...match);
}

function journalctl(lines: number, ...match: readonly string[]): string[] {
  return ['journalctl', '--quiet', '--no-pager', '--output=cat', `--lines=${lines}`, ...match];
}

export function secondsOf(time: Date): number {
  return Math.floor(time.getTime() / 1000);
}

export function linesOf(text: string): string[] {
  return text.split('\n').filter(line => line.trim() !== '');
}

/**
 * The reason that a daemon gives for its exit, from its last log lines. Undefined if it gives none. An exit status
 * alone sends an administrator to the journal, and pcsd's reason is not even there.
 */
export function ownWords(unit: string, log: readonly string[]): string | undefined {
  const ofDaemon = known[unit];
  return ofDaemon ? ofDaemon(log) : lastOwnLine(log);
}

const longestLine = 160;

/** The last line that the programs of a unit have logged before systemd reported its failure. */
function lastOwnLine(log: readonly string[]): string | undefined {
  if (!log.some(line => systemdFails.test(line))) return undefined;
  const line = log.findLast(each => !systemdSays.test(each));
  return line && redactFileText(line.trim()).slice(0, longestLine);
}

/** The same for a unit that has failed, with its log read first. Waits for the journal only briefly, and never rejects. */
export async function askLastWords(
  ports: LogPorts & Pick<Ports, 'clock'>,
  unit: UnitDetails,
  signal: AbortSignal,
): Promise<string | undefined> {
  using reading = scope(signal);
  const read = async () => {
    const bootId = (await ports.files.read('/proc/sys/kernel/random/boot_id'))?.trim();
    const log = await lastLog(ports, { ...invocationOf(unit, bootId), hasFailed: true }, reading.signal);
    return ownWords(unit.id, log) ?? lastOwnLine(log);
  };
  const words = await within(read(), 1000, ports.clock, signal).catch(() => undefined);
  return words === timedOut || words === undefined ? undefined : redactFileText(words);
}

/**
 * True if the daemon usually gives a reason but has not yet, because the journal may be late. A killed daemon gives
 * none. pacemaker gives one only with exit status 100, which systemd does not count as a failure.
 */
export function mayYetSpeak(unit: string, log: readonly string[]): boolean {
  if (known[unit] === undefined || ownWords(unit, log) !== undefined) return false;
  const hasNone = unit === pacemaker ? /: Main process exited/ : /: Main process exited, code=(?:killed|dumped)/;
  return !log.some(line => hasNone.test(line));
}

/** Lines of systemd begin with the name of the unit, or with what systemd does to it. */
const systemdSays =
  /^(?:\S+\.(?:service|mount|socket|swap): |St(?:art|opp)(?:ing|ed) |Mounting |Failed to (?:start|mount|listen) )/;
const systemdEnds = /^\S+\.\w+: (?:Failed with result|Deactivated|Succeeded)/;
const systemdFails = /^\S+\.\w+: Failed with result/;
const pcsdSaysWhy = /\bERROR -- : ((?:Unable to|Invalid) .*)$/;
const endsAtOnce = /ip addresses are now bound to localhost|Unable to create sockets, exiting/;

const known: Readonly<Record<string, (log: readonly string[]) => string | undefined>> = {
  // It logs the cause just before the line about its exit. Lines of systemd may be between them.
  [corosync]: log => {
    const own = log.filter(line => !systemdSays.test(line));
    const exits = own.findLastIndex(line => line.includes('Corosync Cluster Engine exiting with status'));
    // Without its ring address or port, it ends without that line.
    const last = own[exits - 1] ?? own.findLast(line => endsAtOnce.test(line)) ?? '';
    const ofService = /^\s*\[SERV *\] Service engine \S+ failed to load for reason '(.*)'/.exec(last)?.[1];
    return ofService ?? /^\s*\[(?:MAIN|TOTEM) *\] (.*)$/.exec(last)?.[1]?.trim();
  },
  // Its last line after it has exited. On a busy machine, the journal may have it after systemd's lines about the exit.
  [qdevice]: log => {
    if (!log.some(line => line.startsWith('corosync-qdevice.service: Main process exited'))) return undefined;
    const line = log.findLast(each => !systemdSays.test(each));
    return line?.trim().replace(/\.$/, '');
  },
  // Exit status 100 counts as success, and systemd forgets how a successful unit ended if nothing refers to it.
  [pacemaker]: log => {
    const last = log.findLast(line => !/^(?:pacemaker\.service: |Stopp(?:ing|ed) )/.test(line));
    return /\b(Shutting down and staying down after fatal error)\s*$/.exec(last ?? '')?.[1];
  },
  'pcsd.service': log => log.flatMap(line => pcsdSaysWhy.exec(line)?.[1]?.trim() ?? []).at(-1),
};
