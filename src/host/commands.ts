/**
 * Runs other programs. Only this file imports execa, and it waits for the first command, because loading takes 35 ms.
 */
import { userInfo } from 'node:os';
import type { Readable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import { timedOut, within } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { CommandOptions, CommandResult, Commands } from '../ports.ts';
import { isInSandbox } from './boot-unit.ts';
import { longestTimer, systemClock } from './clock.ts';
import { throughShell, withStartProblem } from './through-shell.ts';

const defaultMaxOutput = 1024 * 1024;
/** The time that a killed command gets to die, and that an ended command gets to empty its pipes. */
const grace: Milliseconds = 200;
const noEnd = { exitCode: undefined, signal: undefined, timedOut: false, spawnError: undefined };
const empty: CommandResult = { ...noEnd, stdout: '', stderr: '' };
const killed = { signal: 'SIGKILL', timedOut: true };

type TextListener = (text: string) => void;

/**
 * Returns the environment of every program. It inherits nothing, because a check must give the same answer by hand and
 * at boot.
 */
const environment = () => ({
  PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
  LANG: 'C.UTF-8',
  HOME: userInfo().homedir,
});

export const hostCommands: Commands = {
  async run(argv, options) {
    if (options.outside !== true) return runHere(argv, options);
    // The same command line starts the program by hand and at boot, so both find it, or miss it, in the same way.
    const run = isInSandbox() ? runOutside : runHere;
    return withStartProblem(await run(throughShell(argv, environment()), options));
  },

  async follow(argv, line, signal) {
    const notRun = (): CommandResult => ({ ...empty, spawnError: 'ABORTED' });
    const end = await runHere(argv, { timeout: Infinity, signal, maxOutput: 4096 }, line).catch(notRun);
    if (signal.aborted) return 'aborted';
    if (end.spawnError !== undefined) return `could not be started (${end.spawnError})`;
    const how = end.signal === undefined ? `exit ${end.exitCode ?? '?'}` : `killed by ${end.signal}`;
    return lastLine(end.stderr) === '' ? how : `${how}: ${lastLine(end.stderr)}`;
  },
};

async function runHere(argv: readonly string[], options: CommandOptions, line?: TextListener): Promise<CommandResult> {
  const { timeout, signal, maxOutput = defaultMaxOutput } = options;
  const { execa } = await import('execa');
  signal.throwIfAborted();

  const subprocess = execa(argv[0] ?? '', argv.slice(1), {
    cwd: '/',
    env: environment(),
    extendEnv: false,
    stdin: 'ignore',
    // execa takes whole numbers only, and 0 for no limit.
    timeout: timeout > longestTimer ? 0 : Math.max(1, Math.ceil(timeout)),
    cancelSignal: signal,
    killSignal: 'SIGKILL',
    // No signal is stronger than SIGKILL, and execa's timer would keep muster alive.
    forceKillAfterDelay: false,
    killDescendants: true,
    // execa's cleanup would install signal handlers beside those of muster.
    cleanup: false,
    // At `maxBuffer` execa kills the command. Here the command goes on, and the rest of its output is dropped.
    buffer: false,
    reject: false,
  });
  if (subprocess.pid === undefined) return { ...empty, spawnError: (await subprocess).code ?? 'UNKNOWN' };

  const stdout = collect(subprocess.stdout, maxOutput, line);
  const stderr = collect(subprocess.stderr, maxOutput, line);

  let draining: NodeJS.Timeout | undefined;
  // Releases the pipes and the event loop, even if the process is stuck in the kernel.
  const letGo = (): void => {
    clearTimeout(draining);
    subprocess.stdout.destroy();
    subprocess.stderr.destroy();
    subprocess.nodeChildProcess.unref();
  };
  // execa waits for the pipes, which a daemon that the command left behind may keep open.
  subprocess.nodeChildProcess.once('exit', () => (draining = setTimeout(letGo, grace).unref()));

  // execa also waits for the exit, which never comes if the process is stuck in the kernel.
  const end = await within(subprocess, timeout + grace, systemClock, signal).finally(letGo);
  const how = end === timedOut || end.timedOut ? killed : { exitCode: end.exitCode, signal: end.signal };
  return { ...noEnd, ...how, stdout: stdout(), stderr: stderr() };
}

/** Keeps the first `limit` bytes of a stream, and passes every line to `line`. */
function collect(stream: Readable, limit: number, line: TextListener | undefined): () => string {
  const split = line && createLineSplitter(line);
  const decoder = new StringDecoder();
  const kept: Buffer[] = [];
  let size = 0;
  stream.on('data', (chunk: Buffer) => {
    if (size < limit) kept.push(chunk.subarray(0, limit - size));
    size += chunk.length;
    split?.(decoder.write(chunk));
  });
  return () => Buffer.concat(kept).toString();
}

/**
 * A longer line is passed on in parts. With execa's `lines`, a program that never ends its line would fill the memory.
 */
const longestLine = 64 * 1024;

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
    if (rest.length <= longestLine) return;
    onLine(rest);
    rest = '';
  };
}

function lastLine(text: string): string {
  return text.trim().split('\n').at(-1) ?? '';
}

/** systemd-run gets more time than the program, so that it can report a timeout. It hangs only if systemd does. */
const patienceForSystemd = 2000;
let units = 0;

/**
 * Runs a program as a unit of its own, outside the sandbox of muster's boot unit. A command that an administrator tried
 * by hand must see and do the same at boot. systemd-run passes on the pipes and reports how the program ended. Each try
 * is a start for systemd, so frequent checks such as crm_mon stay inside.
 */
async function runOutside(argv: readonly string[], options: CommandOptions): Promise<CommandResult> {
  const { timeout, signal, maxOutput = defaultMaxOutput } = options;
  signal.throwIfAborted();
  units += 1;
  // No unit of an earlier process can have this name.
  const unit = `muster-look-${process.pid}-${units}.service`;

  const kill = (): void => {
    const limits = { timeout: patienceForSystemd, signal: new AbortController().signal };
    // muster does not wait for the kill.
    runHere(['systemctl', 'kill', '--signal=KILL', unit], limits).catch(() => undefined);
  };
  signal.addEventListener('abort', kill, { once: true });

  try {
    const asked = outsideArgv(argv, { unit, timeout });
    return resultOutside(await runHere(asked, { ...options, timeout: timeout + patienceForSystemd }), unit, maxOutput);
  } finally {
    signal.removeEventListener('abort', kill);
  }
}

type Outside = Readonly<{ unit: string; timeout: Milliseconds }>;

/**
 * Returns the systemd-run command for a program. All its processes end with it, at the latest at the timeout, even if
 * muster is gone.
 */
export function outsideArgv(argv: readonly string[], { unit, timeout }: Outside): string[] {
  const properties = [
    ...[`RuntimeMaxSec=${timeout}ms`, 'KillSignal=SIGKILL', 'WorkingDirectory=/'],
    // Each try would leave three lines in the journal.
    'LogLevelMax=emerg',
    // As in a shell, the writer of a pipeline ends when its reader has ended.
    'IgnoreSIGPIPE=no',
  ];
  return [
    ...['systemd-run', `--unit=${unit}`, '--collect', '--pipe', '--wait'],
    ...properties.map(property => `--property=${property}`),
    '--',
    // systemd expands variables in the command, and reads `$$` as one dollar sign.
    ...argv.map(word => word.replaceAll('$', () => '$$')),
  ];
}

const ending = /^Finished with result: (\S+)\nMain processes terminated with: code=(\w+)(?:\/|, )status=(\S+)\n/;

/**
 * Converts the result of systemd-run into the result of the program itself. systemd-run reports on stderr, after the
 * program's own output.
 */
export function resultOutside(result: CommandResult, unit: string, maxOutput: number): CommandResult {
  const own = result.stderr.replace(new RegExp(`^Running as unit: ${unit}.*\n`, 'm'), '');
  // Only the last such line counts, so that a program cannot fake its own result.
  const end = own.lastIndexOf('Finished with result: ');
  const [, how, code, status = ''] = ending.exec(own.slice(end)) ?? [];
  if (result.spawnError !== undefined) return { ...result, stderr: own };

  const refusal = lastLine(own) || 'systemd does not answer';
  // The program may never have run: its exit status would be that of systemd-run, and `not` would take it for a no.
  if (how === undefined && (result.timedOut || Buffer.byteLength(own) < maxOutput))
    return { ...result, stderr: '', exitCode: undefined, timedOut: false, spawnError: refusal };
  if (how === undefined) return { ...result, stderr: own };

  const ended = { ...result, stderr: own.slice(0, end), exitCode: undefined };
  if (how === 'timeout') return { ...ended, ...killed };
  // systemd 252 prints `KILL`, and 257 prints `9/KILL`.
  if (code !== 'exited') return { ...ended, signal: `SIG${status.split('/').at(-1) ?? ''}` };
  return { ...ended, exitCode: parseInt(status, 10) };
}
