/**
 * Connects this process to its machine. It provides the ports, the identity, the lock, signals, the console and
 * notifications to systemd.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  closeSync,
  constants,
  ftruncateSync,
  mkdirSync,
  openSync,
  readFileSync,
  realpathSync,
  renameSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { dirname, resolve } from 'node:path';
import { isSea } from 'node:sea';
import { lifePath, signLine, type Sign } from '../boot/signs-of-life.ts';
import type { Stop } from '../engine/context.ts';
import { printable } from '../lib/terminal-text.ts';
import type { Program } from '../ports.ts';
import type { Patience } from '../systemd/systemd.ts';
import { isBootUnit } from './boot-unit.ts';
import { systemClock } from './clock.ts';
import { hostCommands } from './commands.ts';
import { hostFiles } from './files.ts';
import { hostNetwork } from './network.ts';

/** Returns the real system, which run-process.ts hands to the command line. */
export function createSystem(version: string) {
  const { env } = process;
  const notify = notifier(env);
  const isService = isBootUnit();
  return {
    host: { clock: systemClock, commands: hostCommands, files: hostFiles, network: hostNetwork, random: Math.random },
    // The D-Bus code loads on first use, because --help and --version do not need it.
    connect: async (bus: 'system' | 'user', patience: Patience) => {
      const { connectSystemd } = await import('../systemd/dbus-systemd.ts');
      return connectSystemd({ bus, patience });
    },
    identity: () => ({
      host: hostname(),
      bootId: readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim(),
      trigger: isService ? ('boot' as const) : ('manual' as const),
      pid: process.pid,
      version,
    }),
    userId: process.getuid?.() ?? -1,
    absolute: (path: string) => resolve(path),
    folders: (bus: 'system' | 'user') => folders(bus, env),
    lock: acquireLock,
    tellConsole,
    // A shell may have inherited the environment of another service, and muster must not notify systemd in its name.
    notify: isService ? notify : undefined,
    giveSign,
    program: runningProgram,
    refuseSuspend(refused: () => void) {
      process.on('SIGTSTP', refused);
      return () => void process.off('SIGTSTP', refused);
    },
    stopOnSignals(stop: Stop, onHangup?: () => void) {
      process.on('SIGINT', () => stop.request('SIGINT'));
      process.on('SIGTERM', () => stop.request('SIGTERM'));
      // SIGHUP means that the terminal is gone. The run must not die half-way between corosync and pacemaker then.
      process.on('SIGHUP', onHangup ?? (() => stop.request('SIGTERM')));
    },
  };
}

function folders(bus: 'system' | 'user', env: NodeJS.ProcessEnv): { runtime: string; boots: string } {
  if (bus === 'system') return { runtime: '/run/muster', boots: '/var/lib/muster/boots' };
  const state = env['XDG_STATE_HOME'] ?? `${env['HOME'] ?? '/'}/.local/state`;
  const runtime = env['XDG_RUNTIME_DIR'] ?? `${state}/run`;
  return { runtime: `${runtime}/muster`, boots: `${state}/muster/boots` };
}

/**
 * Writes one line to the machine's console. Does nothing if there is no console or it accepts no output. Never blocks
 * and never throws.
 */
async function tellConsole(line: string): Promise<void> {
  // A serial line without a reader would block the write, and a terminal without a session would become muster's
  // controlling terminal.
  const flag = constants.O_WRONLY | constants.O_NONBLOCK | constants.O_NOCTTY;
  await writeFile('/dev/console', `${printable(line)}\r\n`, { flag }).catch(() => undefined);
}

let signs = 0;

/** Writes at once, because checks of hanging mounts may have used up all threads. /run itself never hangs. */
function giveSign(sign: Sign, invocationId = process.env['INVOCATION_ID'] ?? ''): void {
  const unfinished = `${lifePath}.${process.pid}`;
  try {
    writeFileSync(unfinished, signLine(sign, ++signs, invocationId));
    renameSync(unfinished, lifePath);
  } catch {
    // The fallback then takes muster for dead, and starts the cluster.
  }
}

/** systemd answers within 10 ms; one that hangs must not hold up muster, too. */
const notifyLimit = 5000;
type Notify = (assignments: readonly string[]) => Promise<void>;

/**
 * Returns sd_notify(3) for the service whose main process this is, or undefined if systemd does not listen. A
 * notification resolves when systemd has taken the message or will not take it, and never rejects. NOTIFY_SOCKET is
 * removed from `environment`, so that no program that muster runs can notify in its name.
 */
export function notifier(environment: NodeJS.ProcessEnv, program = 'systemd-notify'): Notify | undefined {
  const { NOTIFY_SOCKET } = environment;
  delete environment['NOTIFY_SOCKET'];
  if (NOTIFY_SOCKET === undefined || NOTIFY_SOCKET === '') return undefined;
  const env = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', NOTIFY_SOCKET };
  const options = { cwd: '/', env, stdio: 'ignore', timeout: notifyLimit, killSignal: 'SIGKILL' } as const;
  // Node opens no datagram socket of the unix kind, and systemd 252 has no OpenFile= to pass one. From version 246 on,
  // this program stays until systemd has looked up whose message it is.
  const notify = async (assignments: readonly string[]) => once(spawn(program, assignments, options), 'exit');
  return async assignments => {
    await notify(assignments).catch(() => undefined);
  };
}

/** Returns the files that this process runs from. */
function runningProgram(): Program {
  const { execPath, argv } = process;
  if (isSea()) return { form: 'executable', executable: execPath };
  const [, script] = argv;
  if (script === undefined || script.endsWith('.ts')) return { form: 'source' };
  return { form: 'bundle', bundle: realpathSync(script), runtime: execPath };
}

export type Lock =
  | { readonly acquired: true; readonly release: () => void }
  /** `holder` is the text that the holder wrote about itself. It is empty if the holder has not written it yet. */
  | { readonly acquired: false; readonly holder: string };

/**
 * Takes the lock that allows one run at a time. Node has no flock(2), so the program `flock` locks a descriptor that it
 * shares with this process. The lock outlasts that program, and ends with this process, however it dies. `holder` shows
 * others who has the lock and since when. Throws if locking itself fails.
 */
export async function acquireLock(path: string, holder: string): Promise<Lock> {
  mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
  // Not even the holder removes the file, because another process may then hold a lock on the older file of that name.
  // O_NOFOLLOW keeps muster from emptying and writing a file that somebody else has linked here.
  const { O_RDWR, O_APPEND, O_CREAT, O_NOFOLLOW } = constants;
  const descriptor = openSync(path, O_RDWR | O_APPEND | O_CREAT | O_NOFOLLOW, 0o644);

  let isHeld = false;
  try {
    isHeld = await tryLock(descriptor, path);
  } finally {
    if (!isHeld) closeSync(descriptor);
  }
  if (!isHeld) return { acquired: false, holder: readFileSync(path, 'utf8') };

  note(descriptor, holder);
  const release = (): void => {
    if (!isHeld) return;
    isHeld = false;
    note(descriptor, '');
    closeSync(descriptor);
  };
  return { acquired: true, release };
}

/** Runs `flock -n 3`, which exits with 0 if it took the lock, and with 1 if another process holds it. */
async function tryLock(descriptor: number, path: string): Promise<boolean> {
  const flock = spawn('flock', ['-n', '3'], { cwd: '/', stdio: ['ignore', 'ignore', 'ignore', descriptor] });
  const [code] = (await once(flock, 'exit').catch((cause: unknown) => {
    throw new Error(`the lock ${path} cannot be tried: the program flock (util-linux) could not be run`, { cause });
  })) as [number | null];
  if (code === 0 || code === 1) return code === 0;
  throw new Error(`the lock ${path} cannot be tried: flock ended with ${code ?? 'a signal'}`);
}

/** Writes who holds the lock. If that fails, for example on a full /run, the lock still works. */
function note(descriptor: number, holder: string): void {
  try {
    ftruncateSync(descriptor);
    writeSync(descriptor, holder);
  } catch {
    // Others then see the lock without its holder.
  }
}
