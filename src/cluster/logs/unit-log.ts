/** Reads what the daemons have logged, in the journal and in their own files. */
import { createAbortScope, timedOut, withTimeout } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import { redactConfigText } from '../../lib/text/redact.ts';
import type { CommandOptions, FileSystemPort, Ports } from '../../system/ports.ts';
import type { UnitDetails } from '../../system/systemd/systemd.ts';
import { parseCorosyncConfSections, readCorosyncConf } from '../corosync-conf.ts';
import { corosync, pacemaker, pacemakerRemote, qdevice, sbdUnits } from '../unit-names.ts';
import { buildJournalMatchesForUnitUsers, journalMatchForRoot } from './log-users.ts';

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** True if a log line such as `Dec 21 09:14:03…` is not older than `since`. It has local time without a year. */
export function isLogLineSince(line: string, since: Date): boolean {
  const [, month = '', day = '', time = ''] = /^(\w{3}) +(\d+) ([\d:]{8})/.exec(line) ?? [];
  if (!months.includes(month)) return false;
  // The log line has no year. So a month up to five months after that of the start time `since` counts as later, even
  // across New Year.
  const monthsLater = (months.indexOf(month) - since.getMonth() + 12) % 12;
  if (monthsLater > 0) return monthsLater < 6;
  return `${day.padStart(2, '0')} ${time}` >= since.toLocaleString('sv-SE').slice('2026-12-'.length);
}

export interface LogPorts extends Pick<Ports, 'commands'> {
  readonly files: Pick<FileSystemPort, 'read'>;
}

/**
 * Returns corosync's log file, or undefined if it logs to the journal. With `to_syslog: no`, only that file has the
 * reason for an exit.
 */
async function corosyncLogFile(files: Pick<FileSystemPort, 'read'>): Promise<string | undefined> {
  const text = await readCorosyncConf(files).catch(logError);
  const logging = parseCorosyncConfSections(text ?? '').findLast(({ path }) => path === 'logging')?.values;
  const path = logging?.get('logfile');
  return logging?.get('to_syslog') === 'no' && path?.startsWith('/') ? path : undefined;
}

interface DaemonLogFile {
  readonly path: string | typeof corosyncLogFile;
  /**
   * Matches the relevant lines of a daemon's own log file. Its capture group is the message as the journal would show
   * it.
   */
  readonly form: RegExp;
  readonly isSince: typeof isLogLineSince;
}

/**
 * Lists the log file and line format of each daemon that may log the reason for its exit there instead of in the
 * journal.
 */
const daemonLogFiles: Readonly<Record<string, DaemonLogFile>> = {
  // A line of corosync's log file reads `Dec 21 09:14:03 [412] n1 corosync error [MAIN ] parse error`. corosync 3 adds
  // fractions of a second to the time.
  [corosync]: {
    path: corosyncLogFile,
    form: /^\w{3} +\d+ [\d:]{8}\S* \[\d+\] \S+ corosync *\w+ +(\[.*)$/,
    isSince: isLogLineSince,
  },
  // Since Pacemaker 2.1.6, pacemaker-remoted logs nothing to the journal.
  [pacemakerRemote]: {
    path: '/var/log/pacemaker/pacemaker.log',
    form: /\bpacemaker-remoted *\[\d+\] .*?\t((?:warning|error|crit): .*)/,
    isSince: isLogLineSince,
  },
  'pcsd.service': {
    path: '/var/log/pcsd/pcsd.log',
    form: /^(\w, \[\S+ #\d+\] +(?:ERROR|FATAL) -- :(?:.*\S)?)/s,
    // pcsd logs local time without a zone: `E, [2026-11-22T11:40:48.402`. The locale sv-SE formats `since` in the same
    // order, so the two compare as strings.
    isSince: (line, since) => line.slice('E, ['.length).replace('T', ' ') >= since.toLocaleString('sv-SE'),
  },
};

/** Identifies one run of a systemd unit, from its start to its end, so that muster reads only that run's log. */
interface UnitInvocation {
  readonly unit: string;
  /** systemd's invocation id, or an empty string if it is unknown. */
  readonly id: string;
  /** The id of the boot in which the unit ran, as the kernel writes it. Undefined means the current boot. */
  readonly bootId?: string | undefined;
  /** The id of the main process, which may have exited, or 0 if it is unknown. */
  readonly pid?: number;
  /** The User= of the unit. */
  readonly user?: string | undefined;
  /**
   * The time from which muster reads the unit's log, to exclude earlier runs. It filters the journal only if the
   * invocation id is unknown. If it is unset, muster skips the daemon's own log file.
   */
  readonly since?: Date;
  /**
   * True if the unit has failed. muster then expects systemd's `Failed with result` line, and reads the journal again
   * if that is still missing.
   */
  readonly hasFailed?: boolean;
}

/**
 * Picks from a unit's systemd properties what muster needs to find the log of its last run, such as invocation id and
 * PID.
 */
export function getUnitInvocation(
  { name, invocationId, activeState, service }: UnitDetails,
  bootId?: string,
): UnitInvocation {
  return {
    unit: name,
    id: invocationId,
    bootId,
    pid: service?.lastPid ?? 0,
    user: service?.user,
    hasFailed: activeState === 'failed',
  };
}

/** muster reads a log up to this many times, because the journal of a busy node can be a second late. */
const maxReads = 10;

/**
 * Reads the log of a unit that has just ended, and retries because the last lines may reach the journal late. It avoids
 * `journalctl --sync`, which can stop all logging in systemd 257 if a disk hangs.
 */
export async function readFinalUnitLog(
  ports: LogPorts & Pick<Ports, 'clock'>,
  invocation: UnitInvocation,
  signal: AbortSignal,
): Promise<string[]> {
  let log: string[] = [];
  for (let reading = 1; reading <= maxReads; reading++) {
    const began = ports.clock.now();
    const { lines, isWhole } = await readInvocationLog(ports, invocation, signal);
    log = lines;

    const isBehind = !log.some(line => systemdEndLine.test(line));
    const mayGrow =
      invocation.unit in exitReasonParsers
        ? mayStillLogExitReason(invocation.unit, log)
        : invocation.hasFailed && isBehind;
    // If the journal cannot be read, waiting does not help.
    if (!isWhole || !mayGrow) break;

    // Pause before the next try for ten times as long as journalctl took, at most 100ms. A slow read means a busy node,
    // whose journal lags more.
    const pause = isBehind ? Math.min(100, 10 * (ports.clock.now() - began)) : 0;
    if (pause > 0) await ports.clock.sleep(pause, signal);
  }
  return log;
}

/**
 * Returns the last log lines of one run of a unit, from the journal and then from the daemon's own log file. `isWhole`
 * is true if the journal could be read, even if it is empty. Time and size are limited, and an unreadable log gives no
 * lines.
 */
export async function readInvocationLog(
  ports: LogPorts,
  { unit, id, bootId, pid, user, since }: UnitInvocation,
  signal: AbortSignal,
  { timeout, lines } = { timeout: 5000, lines: 10 },
): Promise<{ readonly lines: string[]; readonly isWhole: boolean }> {
  const options = { timeout, signal, maxOutput: 128 * 1024 };

  const boot = bootId?.replaceAll('-', '');
  // Pass the boot id if it is known. In a container where muster's unit has its own /proc, a plain `journalctl --boot`
  // picks the wrong boot.
  const thisBoot = boot === undefined ? '--boot' : `--boot=${boot}`;
  const during = since ? `--since=@${toUnixSeconds(since)}` : thisBoot;
  // Match by process id too. On a busy node, journald cannot tell the unit of a process that exits right after its last
  // line.
  const users = await buildJournalMatchesForUnitUsers(unit, ports.files, user);
  const ofProcess = boot === undefined || !pid ? [] : ['+', `_PID=${pid}`, `_BOOT_ID=${boot}`, ...users];
  // All processes of another service count, because muster does not know to which users they change.
  const inUnit = unit in identifiers ? users : [];
  const ofRun = [
    `_SYSTEMD_INVOCATION_ID=${id}`,
    ...inUnit,
    '+',
    `INVOCATION_ID=${id}`,
    journalMatchForRoot,
    ...ofProcess,
  ];
  const match = id === '' ? ['--unit', unit, during, ...inUnit] : ofRun;

  const [inJournal, inFile] = await Promise.all([
    ports.commands.run(journalctl(lines, ...match), options),
    since ? readDaemonLogFile(unit, ports, since, options) : [],
  ]);

  const isWhole = inJournal.exitCode === 0;
  const journal = isWhole ? splitNonBlankLines(inJournal.stdout) : [];
  const more = inFile.filter(line => !journal.some(entry => entry.trim() === line));
  return { lines: [...journal, ...more], isWhole };
}

/** Returns the lines that the daemon has written to its own file after `since`. It reads only the last 50 lines. */
export async function readDaemonLogFile(
  unit: string,
  { commands, files }: LogPorts,
  since: Date,
  options: CommandOptions,
): Promise<string[]> {
  const file = daemonLogFiles[unit];
  const path = typeof file?.path === 'function' ? await file.path(files) : file?.path;
  if (file === undefined || path === undefined) return [];
  const lines = splitNonBlankLines(await readTail(path, commands, options)).slice(-50);
  return lines.filter(line => file.isSince(line, since)).flatMap(line => file.form.exec(line)?.[1] ?? []);
}

const endBytes = 64 * 1024;

/**
 * Another user may own the folder of a log, so this uses dd, which unlike tail can refuse a link and does not wait at a
 * FIFO. Programs do the reading, because they can be killed if the disk hangs.
 */
async function readTail(path: string, commands: LogPorts['commands'], options: CommandOptions): Promise<string> {
  const size = await commands.run(['stat', '--format=%s', path], options);
  if (size.exitCode !== 0) return '';
  const part = [`skip=${Math.max(0, Number(size.stdout) - endBytes)}`, `bs=${endBytes}`, 'count=1'];
  const end = await commands.run(['dd', `if=${path}`, 'iflag=nofollow,nonblock,skip_bytes', ...part], options);
  return end.exitCode === 0 ? end.stdout : '';
}

/**
 * The syslog identifiers of each unit's daemons. muster uses them to find journal lines that journald could not assign
 * to the unit.
 */
const identifiers: Readonly<Record<string, readonly string[]>> = {
  [corosync]: ['corosync'],
  [qdevice]: ['corosync-qdevice'],
  [pacemaker]: ['pacemakerd', 'pacemaker-based', 'pacemaker-controld'],
  [pacemakerRemote]: ['pacemaker-remoted'],
  ...Object.fromEntries(sbdUnits.map(unit => [unit, ['sbd']])),
};

/**
 * Builds the journalctl command for lines that `readInvocationLog` misses, because their process exited before journald could add
 * the invocation id. It matches them by unit or by syslog identifier. `sinceSeconds` is a Unix time, and may have a
 * fraction.
 */
export async function buildJournalCommandForUntaggedLines(
  unit: UnitDetails,
  sinceSeconds: number,
  { clock, files }: Pick<LogPorts, 'files'> & Pick<Ports, 'clock'>,
): Promise<string[]> {
  const { id, subState, inactiveExitAt, service } = unit;
  // Search the journal only from the unit's last start, because an earlier attempt may have failed for another reason.
  // After an automatic restart that time is unknown, because InactiveExitTimestamp then marks the last exit.
  const isStartKnown = inactiveExitAt > 0 && service?.restarts === 0 && !subState.startsWith('auto-restart');
  const started = isStartKnown ? clock.wallTime().getTime() - (clock.now() - inactiveExitAt) : 0;
  // If corosync's main process has not exited, do not search by the syslog name `corosync`, because the check `corosync
  // -t` logs under it too.
  const names = id === corosync && service?.mainExitCode === 0 ? [] : (identifiers[id] ?? []);
  const users = await buildJournalMatchesForUnitUsers(id, files, service?.user);
  const ofUnit = [`_SYSTEMD_UNIT=${id}`, ...(id in identifiers ? users : [])];
  const match = [...ofUnit, ...names.flatMap(name => ['+', `SYSLOG_IDENTIFIER=${name}`, ...users])];
  return journalctl(200, `--since=@${Math.max(sinceSeconds, Math.floor(started / 1000))}`, ...match);
}

function journalctl(lines: number, ...match: readonly string[]): string[] {
  return ['journalctl', '--quiet', '--no-pager', '--output=cat', `--lines=${lines}`, ...match];
}

export function toUnixSeconds(time: Date): number {
  return Math.floor(time.getTime() / 1000);
}

export function splitNonBlankLines(text: string): string[] {
  return text.split('\n').filter(line => line.trim() !== '');
}

/**
 * Extracts from a daemon's last log lines why it exited, or returns undefined if they do not say. This spares the
 * administrator a search through the logs.
 */
export function extractExitReason(unit: string, log: readonly string[]): string | undefined {
  const parse = exitReasonParsers[unit];
  return parse ? parse(log) : findLastProgramLine(log);
}

/** Returns all that `extractExitReason` may take from a log, whichever unit has written it. */
export function extractPossibleExitReasons(log: readonly string[]): string[] {
  return [...Object.values(exitReasonParsers), findLastProgramLine].flatMap(read => read(log) ?? []);
}

/** A quotation from a log begins with one of these, so that muster can keep it from other users. */
export const logQuotePrefixes = {
  unit: 'its last log line: ',
  agent: 'its agent printed: ',
  corosync: 'corosync logged: ',
} as const;

const maxLineLength = 160;

/** Returns the last line that the programs of a unit logged before systemd reported its failure. */
function findLastProgramLine(log: readonly string[]): string | undefined {
  if (!log.some(line => systemdFailureLine.test(line))) return undefined;
  const line = log.findLast(entry => !systemdLine.test(entry));
  return line && redactConfigText(line.trim()).slice(0, maxLineLength);
}

/**
 * Reads the log of a failed unit, and returns the reason in it. Waits for the journal only briefly, and never rejects.
 */
export async function readExitReasonFromLog(
  ports: LogPorts & Pick<Ports, 'clock'>,
  unit: UnitDetails,
  signal: AbortSignal,
): Promise<string | undefined> {
  using reading = createAbortScope(signal);

  const read = async () => {
    const bootId = (await ports.files.read('/proc/sys/kernel/random/boot_id'))?.trim();
    const log = await readFinalUnitLog(ports, { ...getUnitInvocation(unit, bootId), hasFailed: true }, reading.signal);
    return extractExitReason(unit.id, log) ?? findLastProgramLine(log);
  };

  const reason = await withTimeout(read(), 1000, ports.clock, signal).catch(logError);
  return reason === timedOut || reason === undefined ? undefined : redactConfigText(reason);
}

/**
 * True if a daemon's reason for exiting may still reach the journal, so muster should read it again. A killed daemon
 * gives no reason. pacemaker gives one only with exit status 100, for which systemd logs no `Main process exited` line.
 */
export function mayStillLogExitReason(unit: string, log: readonly string[]): boolean {
  if (exitReasonParsers[unit] === undefined || extractExitReason(unit, log) !== undefined) return false;
  const hasNone = unit === pacemaker ? /: Main process exited/ : /: Main process exited, code=(?:killed|dumped)/;
  return !log.some(line => hasNone.test(line));
}

/**
 * Matches the log lines that systemd itself writes about a unit. They begin with the unit's name, or with words such as
 * `Starting` or `Failed to start`.
 */
const systemdLine =
  /^(?:\S+\.(?:service|mount|socket|swap): |St(?:art|opp)(?:ing|ed) |Mounting |Failed to (?:start|mount|listen) )/;
const systemdEndLine = /^\S+\.\w+: (?:Failed with result|Deactivated|Succeeded)/;
const systemdFailureLine = /^\S+\.\w+: Failed with result/;
const pcsdError = /\bERROR -- : ((?:Unable to|Invalid) .*)$/;
const corosyncBindError = /ip addresses are now bound to localhost|Unable to create sockets, exiting/;

const exitReasonParsers: Readonly<Record<string, (log: readonly string[]) => string | undefined>> = {
  // corosync logs why it exits just before its line `exiting with status`. muster first drops systemd's lines, which
  // may lie between the two.
  [corosync]: log => {
    const own = log.filter(line => !systemdLine.test(line));
    const exits = own.findLastIndex(line => line.includes('Corosync Cluster Engine exiting with status'));
    // If corosync cannot bind its ring address or port, it logs no `exiting with status` line, so muster looks for
    // those errors directly.
    const last = own[exits - 1] ?? own.findLast(line => corosyncBindError.test(line)) ?? '';
    const ofService = /^\s*\[SERV *\] Service engine \S+ failed to load for reason '(.*)'/.exec(last)?.[1];
    return ofService ?? /^\s*\[(?:MAIN|TOTEM) *\] (.*)$/.exec(last)?.[1]?.trim();
  },
  // corosync-qdevice gives the reason for its exit in its last log line. On a busy machine, that line may come after
  // systemd's lines about the exit.
  [qdevice]: log => {
    if (!log.some(line => line.startsWith('corosync-qdevice.service: Main process exited'))) return undefined;
    const line = log.findLast(entry => !systemdLine.test(entry));
    return line?.trim().replace(/\.$/, '');
  },
  // Only the log shows pacemaker's fatal exit with status 100. systemd counts that status as success, and may forget
  // how a successful unit ended.
  [pacemaker]: log => {
    const last = log.findLast(line => !/^(?:pacemaker\.service: |Stopp(?:ing|ed) )/.test(line));
    return /\b(Shutting down and staying down after fatal error)\s*$/.exec(last ?? '')?.[1];
  },
  'pcsd.service': log => log.flatMap(line => pcsdError.exec(line)?.[1]?.trim() ?? []).at(-1),
};
