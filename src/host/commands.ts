/** Running other programs. The only importer of execa, loaded at the first command: it takes 35 ms. */
import type { ChildProcess } from 'node:child_process';
import { access, constants } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import type { Milliseconds } from '../lib/duration.ts';
import type { CommandOptions, CommandResult, Commands } from '../ports.ts';
import { nodeView, seenPath } from './node-view.ts';

const defaultMaxOutput = 1024 * 1024;
/** After its end, what a command wrote is still in the pipes; who keeps them open for longer is a daemon it left behind. */
const drainFor = 200;

/** What a program may rely on. Nothing of the caller's: a check must give the same answer by hand and at boot. */
const environment = () => ({
  PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
  LANG: 'C.UTF-8',
  HOME: userInfo().homedir,
});

export const hostCommands: Commands = {
  run: (argv, options) =>
    options.outside === true && nodeView() !== '' ? runOutside(argv, options) : runHere(argv, options),

  async follow(argv, line, signal) {
    const spawned = await spawn(argv, signal).catch(() => ({ error: 'ABORTED' }));
    if ('error' in spawned) return signal.aborted ? 'aborted' : `could not be started (${spawned.error})`;
    const { child } = spawned;
    child.stdout?.setEncoding('utf8').on('data', createLineSplitter(line));
    const complaint = createLineSplitter(line);
    child.stderr?.on('data', (chunk: Buffer) => complaint(chunk.toString()));
    const stderr = collect(child.stderr, 4096);
    const aborted = Promise.withResolvers<undefined>();
    const onAbort = (): void => aborted.resolve(undefined);
    signal.addEventListener('abort', onAbort, { once: true });
    const ending = await Promise.race([ended(child), aborted.promise]);
    signal.removeEventListener('abort', onAbort);
    if (!ending) killGroup(child);
    letGo(child);
    return ending ? describeEnd(ending, stderr()) : 'aborted';
  },
};

/** systemd-run gets more time than the program, so that it can report a timeout. It hangs only if systemd does. */
const patienceForSystemd = 2000;

async function runOutside(argv: readonly string[], options: CommandOptions): Promise<CommandResult> {
  const { timeout, signal, maxOutput = defaultMaxOutput } = options;
  const problem = await startProblem(argv[0] ?? '', environment().PATH);
  signal.throwIfAborted();
  if (problem !== undefined) return { ...empty, spawnError: problem };
  const unit = nextUnit();
  const kill = (): void => void killUnit(unit);
  signal.addEventListener('abort', kill, { once: true });
  try {
    const asked = outsideArgv(argv, { unit, timeout, environment: environment() });
    return resultOutside(await runHere(asked, { ...options, timeout: timeout + patienceForSystemd }), unit, maxOutput);
  } finally {
    signal.removeEventListener('abort', kill);
  }
}

/** Nobody waits for it. */
async function killUnit(unit: string): Promise<void> {
  const signal = AbortSignal.timeout(patienceForSystemd);
  const argv = ['systemctl', 'kill', '--signal=KILL', unit];
  await runHere(argv, { timeout: patienceForSystemd, signal }).catch(() => undefined);
}

async function runHere(
  argv: readonly string[],
  { timeout, signal, maxOutput = defaultMaxOutput }: CommandOptions,
): Promise<CommandResult> {
  const spawned = await spawn(argv, signal);
  if ('error' in spawned) return { ...empty, spawnError: spawned.error };
  const { child } = spawned;
  const stdout = collect(child.stdout, maxOutput);
  const stderr = collect(child.stderr, maxOutput);
  return new Promise((resolve, reject) => {
    const end = (): void => {
      clearTimeout(timer);
      signal.removeEventListener('abort', onAbort);
      letGo(child);
    };
    const onAbort = (): void => {
      killGroup(child);
      end();
      reject(signal.reason as Error);
    };
    const finish = (ending: Partial<CommandResult>): void => {
      end();
      resolve({ ...empty, stdout: stdout(), stderr: stderr(), ...ending });
    };
    const timer = setTimeout(() => {
      killGroup(child);
      finish({ signal: 'SIGKILL', timedOut: true });
    }, timeout);
    signal.addEventListener('abort', onAbort, { once: true });
    void ended(child).then(finish);
  });
}

const empty: CommandResult = {
  exitCode: undefined,
  signal: undefined,
  timedOut: false,
  spawnError: undefined,
  stdout: '',
  stderr: '',
};

/** The child once it runs, or why it could not be started. */
async function spawn(
  [program = '', ...args]: readonly string[],
  signal: AbortSignal,
): Promise<{ readonly child: ChildProcess } | { readonly error: string }> {
  const { execa } = await import('execa');
  signal.throwIfAborted();
  const subprocess = execa(program, args, {
    cwd: '/',
    env: environment(),
    extendEnv: false,
    detached: true,
    cleanup: false,
    stdin: 'ignore',
    buffer: false,
    reject: false,
  });
  // Use this only for a failed start, because execa's result waits for the pipes, and a daemon may keep them open.
  const result = subprocess.then(({ code }) => code ?? 'UNKNOWN');
  return subprocess.pid === undefined ? { error: await result } : { child: subprocess.nodeChildProcess };
}

/** How it ended, with its pipes drained. A child that cannot be reaped (hung in the kernel) ends never. */
function ended(child: ChildProcess): Promise<Partial<CommandResult>> {
  return new Promise(resolve => {
    child.once('exit', (code: number | null, signal: string | null) => {
      const ending = { exitCode: code ?? undefined, signal: signal ?? undefined };
      const timer = setTimeout(() => resolve(ending), drainFor);
      child.once('close', () => {
        clearTimeout(timer);
        resolve(ending);
      });
    });
  });
}

function collect(stream: Readable | null, limit: number): () => string {
  const chunks: Buffer[] = [];
  let size = 0;
  stream?.on('data', (chunk: Buffer) => {
    const part = chunk.subarray(0, Math.max(0, limit - size));
    size += part.length;
    if (part.length > 0) chunks.push(part);
  });
  return () => Buffer.concat(chunks).toString();
}

function killGroup(child: ChildProcess): void {
  try {
    if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
  } catch {
    // It is gone already.
  }
}

/** Releases the pipes and the event loop, even if the process is stuck in the kernel. */
function letGo(child: ChildProcess): void {
  child.stdout?.destroy();
  child.stderr?.destroy();
  child.unref();
}

function describeEnd(ending: Partial<CommandResult>, stderr: string): string {
  const how = ending.signal === undefined ? `exit ${ending.exitCode ?? '?'}` : `killed by ${ending.signal}`;
  const said = stderr.trim().split('\n').at(-1) ?? '';
  return said === '' ? how : `${how}: ${said}`;
}

// Running a program as a unit of its own, outside of the sandbox of muster's boot unit: what an administrator tried by hand must see
// and do at boot what it saw and did then. systemd-run (systemd) hands on the pipes and tells how the program ended.

let units = 0;

/** Of this process only: no unit of an earlier one can have it. */
function nextUnit(): string {
  units += 1;
  return `muster-look-${process.pid}-${units}.service`;
}

export interface Outside {
  readonly unit: string;
  readonly timeout: Milliseconds;
  readonly environment: Readonly<Record<string, string>>;
}

/** All that it starts ends with it, at the latest at the timeout, which holds even where muster is gone. */
export function outsideArgv(argv: readonly string[], { unit, timeout, environment }: Outside): string[] {
  const properties = [
    `RuntimeMaxSec=${timeout}ms`,
    'KillSignal=SIGKILL',
    // Each try would leave three lines in the journal.
    'LogLevelMax=emerg',
    'WorkingDirectory=/',
  ];
  return [
    ...['systemd-run', `--unit=${unit}`, '--collect', '--pipe', '--wait'],
    ...Object.entries(environment).map(([name, value]) => `--setenv=${name}=${value}`),
    ...properties.map(property => `--property=${property}`),
    '--',
    // systemd puts in variables; `$$` is a dollar.
    ...argv.map(word => word.replaceAll('$', () => '$$')),
  ];
}

const begin = 'Finished with result: ';
const ending = /^Finished with result: (\S+)\nMain processes terminated with: code=(\w+)(?:\/|, )status=(\S+)\n/;

/** What the program itself would have answered; what systemd-run says of it is in its stderr, after the program's own. */
export function resultOutside(result: CommandResult, unit: string, maxOutput: number): CommandResult {
  const own = result.stderr.replace(new RegExp(`^Running as unit: ${unit}.*\n`, 'm'), '');
  // The last that is said, so that no program makes up its own end.
  const end = own.lastIndexOf(begin);
  const [, how, code, status = ''] = ending.exec(own.slice(end)) ?? [];
  if (result.spawnError !== undefined) return { ...result, stderr: own };
  // The program may never have run: its exit status would be that of systemd-run, and `not` would take it for a no.
  if (how === undefined && (result.timedOut || Buffer.byteLength(own) < maxOutput))
    return { ...result, stderr: '', exitCode: undefined, timedOut: false, spawnError: refusalIn(own) };
  if (how === undefined) return { ...result, stderr: own };
  const ended = { ...result, stderr: own.slice(0, end), exitCode: undefined };
  if (how === 'timeout') return { ...ended, signal: 'SIGKILL', timedOut: true };
  // 252 says `KILL`, 257 `9/KILL`.
  if (code !== 'exited') return { ...ended, signal: `SIG${status.split('/').at(-1) ?? ''}` };
  const exitCode = parseInt(status, 10);
  // What systemd answers for a program that cannot be executed (a wrong interpreter); a program of its own seldom does.
  return exitCode === 203 ? { ...ended, spawnError: 'ENOEXEC' } : { ...ended, exitCode };
}

function refusalIn(stderr: string): string {
  return stderr.trim().split('\n').at(-1) || 'systemd does not answer';
}

/** Why a program could not be started, before systemd is asked to: its answer for all reasons is 203. */
export async function startProblem(program: string, path: string): Promise<string | undefined> {
  const places = program.includes('/') ? [program] : path.split(':').map(folder => join(folder, program));
  let problem = 'ENOENT';
  for (const place of places) {
    try {
      await access(await seenPath(place), constants.X_OK);
      return undefined;
    } catch (error) {
      const { code = 'UNKNOWN' } = error as NodeJS.ErrnoException;
      if (code !== 'ENOENT' && code !== 'ENOTDIR') problem = code;
    }
  }
  return problem;
}

/** A line longer than this is told in parts: a program that never ends its line must not fill the memory. */
const longestLine = 64 * 1024;

/** Takes text in any portions and tells whole lines; the last one without its end is not told. */
export function createLineSplitter(tell: (line: string) => void): (text: string) => void {
  let rest = '';
  return text => {
    const lines = (rest + text).split('\n');
    rest = lines.pop() ?? '';
    lines.forEach(line => tell(line));
    if (rest.length <= longestLine) return;
    tell(rest);
    rest = '';
  };
}
