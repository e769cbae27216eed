/**
 * Runs other programs with the library execa, which no other file imports. execa takes 35 ms to load, so muster imports
 * it only when it runs the first command.
 */
import { userInfo } from 'node:os';
import type { Readable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import { ignoreAbort, settleAllLoggingErrors, timedOut, withTimeout } from '../../../lib/async.ts';
import { logError, logErrorAndUse } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { programSearchPath, type CommandOptions, type CommandResult, type CommandRunner } from '../../ports.ts';
import { maxTimerDelayMs, systemClock } from '../clock.ts';
import { isInServiceSandbox } from '../detect-service.ts';
import { readMountsCached } from '../files/mounts.ts';
import { addDebugLogging, describeProgramExit, logProgramRun } from './log-program.ts';
import { findRemoteSearchPathFolders } from './search-path.ts';
import {
  buildMoveToScopeCommand,
  canCreateSystemdScope,
  hashProgramKey,
  hasStuckProcess,
  killOrphanedFileTools,
  programKeyEnvVariable,
  recordUnkillableProcesses,
  transientUnitPrefix,
} from './stuck-processes.ts';
import { convertShellExitToSpawnError, wrapInCleanEnvironment, wrapInShellExec } from './through-shell.ts';

const defaultMaxOutput = 1024 * 1024;
/** The time that a killed command gets to die, and that an ended command gets to empty its pipes. */
const gracePeriodMs: Milliseconds = 200;
const noEnd = { exitCode: undefined, signal: undefined, timedOut: false, spawnError: undefined };
const empty: CommandResult = { ...noEnd, stdout: '', stderr: '' };
const killed = { signal: 'SIGKILL', timedOut: true };

type TextListener = (text: string) => void;

interface RunOptions extends CommandOptions {
  /** The name under which muster records the program if it cannot be killed. */
  readonly key?: string;
  readonly variables?: Readonly<Record<string, string>>;
  readonly encoding?: BufferEncoding;
  readonly line?: TextListener;
}

let homeFolder: string | undefined;

/** muster looks the user up only once, because each lookup blocks the whole process while sssd or LDAP is slow. */
function getHomeFolder(): string {
  homeFolder ??= userInfo().homedir;
  return homeFolder;
}

/**
 * Returns the environment variables for every program that muster runs. None is inherited from muster, because a check
 * must give the same answer by hand and at boot.
 */
const buildEnvironment = (folders = programSearchPath) => ({
  PATH: folders.join(':'),
  LANG: 'C.UTF-8',
  HOME: getHomeFolder(),
});

/**
 * Before version 248, the tools of systemd obey systemd.log_level= and the like on the kernel command line. systemd-run
 * would then not say how a program has ended.
 */
const plainSystemdLog = {
  SYSTEMD_LOG_TARGET: 'console',
  SYSTEMD_LOG_LEVEL: 'info',
  SYSTEMD_LOG_COLOR: '0',
  SYSTEMD_LOG_LOCATION: '0',
  SYSTEMD_LOG_TIME: '0',
  SYSTEMD_LOG_TID: '0',
};

export const hostCommands: CommandRunner = addDebugLogging({
  async run(argv, options) {
    // The key changes with the mounts, because a program that is stuck on a detached mount may work on the new one.
    const remoteMounts = readMountsCached().filter(({ backing }) => backing === 'remote');
    const keyed = { ...options, key: hashProgramKey([...argv, ...remoteMounts.map(({ id }) => id)]) };
    if (options.outside !== true) return runUnlessStuck(runDirectly, argv, keyed);
    // At boot, systemd-run runs the program outside the sandbox of muster.service, and from a terminal muster runs it
    // directly. Both ways go through /bin/sh with the same PATH, so both find the same program.
    const run = isInServiceSandbox() ? runAsTransientUnit : runDirectly;
    return convertShellExitToSpawnError(
      await runUnlessStuck(run, wrapInCleanEnvironment(argv, buildEnvironment()), keyed),
    );
  },

  async follow(argv, line, signal) {
    const notRun: CommandResult = { ...empty, spawnError: 'ABORTED' };
    const end = await runDirectly(argv, { timeout: Infinity, signal, maxOutput: 4096, line }).catch(
      logErrorAndUse(notRun),
    );
    if (signal.aborted) return 'aborted';
    if (end.spawnError !== undefined) return `could not be started (${end.spawnError})`;
    const outcome = end.signal === undefined ? `exit ${end.exitCode ?? '?'}` : `killed by ${end.signal}`;
    return lastLine(end.stderr) === '' ? outcome : `${outcome}: ${lastLine(end.stderr)}`;
  },
});

const fileTools = new Map<AbortController, Promise<unknown>>();
const survivorSearches = new Map<number, Promise<unknown>>();
let isExiting = false;

/** Runs a tool that reads the mount with this id. Its output comes as latin1, which keeps every byte. */
export async function runFileTool(
  argv: readonly string[],
  mountId: string,
  timeout: Milliseconds,
  input = '',
): Promise<CommandResult> {
  if (isExiting) return { ...empty, spawnError: 'ABORTED' };
  const key = hashProgramKey([mountId]);
  const abort = new AbortController();
  const options = {
    timeout,
    input,
    signal: abort.signal,
    key,
    variables: { [programKeyEnvVariable]: key },
    maxOutput: Infinity,
    encoding: 'latin1',
  } as const;
  // `timeout` ends the tool even if muster is killed, as by a monitoring agent at its own timeout.
  // It sends SIGTERM first, because the one of Rust coreutils cannot send SIGKILL to the tool's children.
  const limited = ['timeout', '--kill-after=1', `${(2 * timeout) / 1000}`, ...argv];
  const running = logProgramRun(argv, () => runUnlessStuck(runDirectly, limited, options), describeProgramExit);
  fileTools.set(abort, running);
  return running.finally(() => fileTools.delete(abort));
}

/** Call this before muster exits. It kills the tools that still read a mount, and hands over what cannot be killed. */
export async function killChildrenBeforeExit(): Promise<void> {
  isExiting = true;
  for (const abort of fileTools.keys()) abort.abort();
  await settleAllLoggingErrors([...fileTools.values()]);
  for (const [group, key] of killOrphanedFileTools()) handOverSurvivors(key, group);
  await Promise.all(survivorSearches.values());
}

const stuckPollInterval: Milliseconds = 500;

/** If an earlier run of the program could not be killed, this one spends its time waiting for that to end. */
async function runUnlessStuck(
  run: typeof runDirectly,
  argv: readonly string[],
  options: RunOptions & { readonly key: string },
): Promise<CommandResult> {
  const deadline = systemClock.now() + options.timeout;
  let { timeout } = options;
  while (hasStuckProcess(options.key)) {
    await systemClock.sleep(Math.min(timeout, stuckPollInterval), options.signal);
    timeout = Math.floor(deadline - systemClock.now());
    if (timeout <= 0) return { ...empty, ...killed };
  }
  return run(argv, { ...options, timeout });
}

function handOverSurvivors(key: string, group: number): void {
  if (survivorSearches.has(group)) return;
  const handOver = async (): Promise<void> => {
    const pids = await recordUnkillableProcesses(key, group);
    if (pids.length === 0 || !canCreateSystemdScope()) return;
    await hostCommands.run(buildMoveToScopeCommand(key, pids), {
      timeout: 10_000,
      signal: new AbortController().signal,
    });
  };
  const search = handOver()
    .catch(logError)
    .finally(() => survivorSearches.delete(group));
  survivorSearches.set(group, search);
}

/** Node blocks until the program is found and loaded. So a shell does the search if that may reach a server. */
async function runDirectly(argv: readonly string[], options: RunOptions): Promise<CommandResult> {
  const remote = await findRemoteSearchPathFolders();
  if (remote.length === 0) return runChild(argv, programSearchPath, options);
  const local = programSearchPath.filter(folder => !remote.includes(folder));
  const result = await runChild(wrapInShellExec(argv), [...local, ...remote], options);
  return options.outside ? result : convertShellExitToSpawnError(result);
}

async function runChild(argv: readonly string[], folders: string[], options: RunOptions): Promise<CommandResult> {
  const { timeout, signal, maxOutput = defaultMaxOutput, key, encoding, line } = options;
  const { execa } = await import('execa');
  signal.throwIfAborted();

  const subprocess = execa(argv[0] ?? '', argv.slice(1), {
    cwd: '/',
    env: { ...buildEnvironment(folders), ...plainSystemdLog, ...options.variables },
    extendEnv: false,
    stdin: options.input === undefined ? 'ignore' : Buffer.from(options.input),
    // execa's `timeout` takes whole milliseconds only, and 0 means no limit.
    timeout: timeout > maxTimerDelayMs ? 0 : Math.max(1, Math.ceil(timeout)),
    cancelSignal: signal,
    killSignal: 'SIGKILL',
    // The first signal is already SIGKILL, so execa need not force a kill later. Its timer for that would keep muster
    // from exiting.
    forceKillAfterDelay: false,
    killDescendants: true,
    // execa's `cleanup` option stays off, because it would install signal handlers that compete with muster's own.
    cleanup: false,
    // With buffering, execa would kill a command that prints more than `maxBuffer`. muster collects the output itself,
    // lets the command continue, and drops the excess.
    buffer: false,
    reject: false,
  });
  if (subprocess.pid === undefined) return { ...empty, spawnError: (await subprocess).code ?? 'UNKNOWN' };

  const stdout = collect(subprocess.stdout, maxOutput, line);
  const stderr = collect(subprocess.stderr, maxOutput, line);

  let draining: NodeJS.Timeout | undefined;
  // Closes the child's pipes and stops waiting for the child, so that muster can exit even if the child is stuck in the
  // kernel.
  const detach = (): void => {
    clearTimeout(draining);
    subprocess.stdout.destroy();
    subprocess.stderr.destroy();
    subprocess.nodeChildProcess.unref();
  };
  // execa waits until stdout and stderr close, but a daemon that the command left behind may keep them open. So muster
  // closes them shortly after the command exits.
  subprocess.nodeChildProcess.once('exit', () => (draining = setTimeout(detach, gracePeriodMs).unref()));

  // execa waits for the command to exit, which never happens if it is stuck in the kernel. So muster applies a time
  // limit of its own.
  const end = await withTimeout(subprocess, timeout + gracePeriodMs, systemClock, signal)
    .catch(ignoreAbort(signal))
    .finally(detach);
  const isKilled = end === undefined || end === timedOut || end.timedOut;
  if (isKilled && key !== undefined) handOverSurvivors(key, subprocess.pid);
  if (end === undefined) signal.throwIfAborted();
  const outcome = isKilled ? killed : { exitCode: end.exitCode, signal: end.signal };
  return { ...noEnd, ...outcome, stdout: stdout().toString(encoding), stderr: stderr().toString() };
}

/** Keeps the first `limit` bytes of a stream, and passes every line to `line`. */
function collect(stream: Readable, limit: number, line: TextListener | undefined): () => Buffer {
  const split = line && createLineSplitter(line);
  const decoder = new StringDecoder();
  const kept: Buffer[] = [];
  let size = 0;
  stream.on('data', (chunk: Buffer) => {
    if (size < limit) kept.push(chunk.subarray(0, limit - size));
    size += chunk.length;
    split?.(decoder.write(chunk));
  });
  return () => Buffer.concat(kept);
}

/**
 * A line of a program's output that exceeds this length is passed on in pieces. Otherwise a program that never ends its
 * line would fill the memory, as it would with execa's `lines` option.
 */
const maxLineLength = 64 * 1024;

/**
 * Returns a function that takes text in any portions and passes on whole lines. It holds back a last line without a
 * line end.
 */
export function createLineSplitter(onLine: TextListener): TextListener {
  let rest = '';
  return text => {
    const lines = (rest + text).split('\n');
    rest = lines.pop() ?? '';
    lines.forEach(line => onLine(line));
    if (rest.length <= maxLineLength) return;
    onLine(rest);
    rest = '';
  };
}

function lastLine(text: string): string {
  return text.trim().split('\n').at(-1) ?? '';
}

/**
 * The extra time that systemd-run gets beyond the timeout of the program that it runs, so that it can report that
 * timeout. systemd-run itself hangs only if systemd does.
 */
const systemdRunGraceMs = 2000;
let unitCount = 0;

/**
 * Runs a program through systemd-run, outside the sandbox of muster.service, so that it behaves at boot as it did when
 * tried by hand. systemd-run passes on the program's output and reports how it ended. Each call makes systemd start a
 * unit, so frequent checks such as crm_mon do not use this function.
 */
async function runAsTransientUnit(argv: readonly string[], options: RunOptions): Promise<CommandResult> {
  const { timeout, signal, maxOutput = defaultMaxOutput, key = '' } = options;
  signal.throwIfAborted();
  unitCount += 1;
  // The name of the transient unit includes muster's process id, so that it cannot clash with a unit left by an earlier
  // muster process.
  const unit = `${transientUnitPrefix(key)}${process.pid}-${unitCount}.service`;

  const kill = (): void => {
    const limits = { timeout: systemdRunGraceMs, signal: new AbortController().signal };
    // On abort, muster has systemd kill the program's transient unit, and does not wait for the result.
    hostCommands.run(['systemctl', 'kill', '--signal=KILL', unit], limits).catch(logError);
  };
  signal.addEventListener('abort', kill, { once: true });

  try {
    const command = buildSystemdRunCommand(argv, { unit, timeout });
    return parseSystemdRunResult(
      await runDirectly(command, { ...options, timeout: timeout + systemdRunGraceMs }),
      unit,
      maxOutput,
    );
  } finally {
    signal.removeEventListener('abort', kill);
  }
}

type TransientUnit = Readonly<{ unit: string; timeout: Milliseconds }>;

/**
 * Returns the systemd-run command that runs a program as a transient unit. systemd kills all processes of that unit
 * when the program ends or times out, even if muster is gone.
 */
export function buildSystemdRunCommand(argv: readonly string[], { unit, timeout }: TransientUnit): string[] {
  const properties = [
    ...[`RuntimeMaxSec=${timeout}ms`, 'KillSignal=SIGKILL', 'WorkingDirectory=/'],
    // Keeps systemd from logging about the temporary unit that systemd-run creates. Each run of the program would
    // otherwise leave three lines in the journal.
    'LogLevelMax=emerg',
    // systemd ignores SIGPIPE by default. With the signal enabled, the writer of a pipeline ends when its reader has
    // ended, as in a shell.
    'IgnoreSIGPIPE=no',
    // A drop-in for all services may set Restart=, which would repeat a failing program for ever.
    ...['StartLimitBurst=1', 'StartLimitIntervalSec=1d'],
  ];
  return [
    ...['systemd-run', `--unit=${unit}`, '--collect', '--pipe', '--wait'],
    // The default description is the whole command line. systemd 239 logs it at each start, with any password in it.
    '--description=Check of a prerequisite (muster)',
    ...properties.map(property => `--property=${property}`),
    '--',
    // systemd expands variables in the command, and reads `$$` as one dollar sign.
    ...argv.map(word => word.replaceAll('$', () => '$$')),
  ];
}

const resultPattern = /^Finished with result: (\S+)\nMain processes terminated with: code=(\w+)(?:\/|, )status=(\S+)\n/;

/**
 * Converts the result of systemd-run into the result of the program itself. systemd-run reports on stderr, after the
 * program's own output.
 */
export function parseSystemdRunResult(result: CommandResult, unit: string, maxOutput: number): CommandResult {
  const stderr = result.stderr.replace(new RegExp(`^Running as unit: ${unit}.*\n`, 'm'), '');
  // Only the last "Finished with result" line on stderr counts as systemd-run's report, so that a program cannot fake
  // its result by printing one.
  const end = stderr.lastIndexOf('Finished with result: ');
  const [, outcome, code, status = ''] = resultPattern.exec(stderr.slice(end)) ?? [];
  if (result.spawnError !== undefined) return { ...result, stderr };

  const refusal = lastLine(stderr) || 'systemd does not answer';
  // If systemd-run did not say how the program ended, the program may never have run, so muster reports that it could
  // not start. Otherwise a failure of systemd-run would count as a failure of the program, and wrongly satisfy `not: {
  // command: … }`.
  if (outcome === undefined && (result.timedOut || Buffer.byteLength(stderr) < maxOutput))
    return { ...result, stderr: '', exitCode: undefined, timedOut: false, spawnError: refusal };
  if (outcome === undefined) return { ...result, stderr };

  const ended = { ...result, stderr: stderr.slice(0, end), exitCode: undefined };
  if (outcome === 'timeout') return { ...ended, ...killed };
  // For the signal that killed the program, systemd-run 252 prints `KILL`, and version 257 prints `9/KILL`.
  if (code !== 'exited') return { ...ended, signal: `SIG${status.split('/').at(-1) ?? ''}` };
  return { ...ended, exitCode: parseInt(status, 10) };
}
