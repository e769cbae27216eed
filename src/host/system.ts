/**
 * Gives muster access to the real machine: clock, files, network, programs, host name and boot id. It also provides the
 * lock against a second muster, signal handling, /dev/console and sd_notify.
 */
import { spawn, type SpawnOptions } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  closeSync,
  constants,
  ftruncateSync,
  lstatSync,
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
import { lifePath, signLine, type Sign } from '../gate/signs-of-life.ts';
import type { Stop } from '../engine/context.ts';
import { logError } from '../lib/debug-log.ts';
import { printable } from '../lib/terminal-text.ts';
import { searchPath, type Program } from '../ports.ts';
import type { Patience } from '../systemd/systemd.ts';
import { isBootUnit } from './boot-unit.ts';
import { runChildMuster } from './child-muster.ts';
import { systemClock } from './clock.ts';
import { hostCommands } from './commands.ts';
import { hostFiles } from './files.ts';
import { logProgram } from './logged-commands.ts';
import { hostNetwork } from './network.ts';

/**
 * Returns the object through which muster's commands reach the real machine. run-process.ts passes it to the code that
 * handles the command line.
 */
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
    // muster sends sd_notify messages only if systemd started it. From a shell it may have inherited the NOTIFY_SOCKET
    // of another service, and would then speak in that service's name.
    notify: isService ? notify : undefined,
    giveSign,
    program: runningProgram,
    runChecksInChild: runChildMuster,
    refuseSuspend(refused: () => void) {
      process.on('SIGTSTP', refused);
      return () => void process.off('SIGTSTP', refused);
    },
    stopOnSignals(stop: Stop, onHangup?: () => void) {
      process.on('SIGINT', () => stop.request('SIGINT'));
      process.on('SIGTERM', () => stop.request('SIGTERM'));
      // SIGHUP means that the terminal is gone. muster handles it, because by default it would kill muster, perhaps
      // after starting corosync but before starting pacemaker.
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
  // O_NONBLOCK keeps a serial console without a reader from blocking the write. O_NOCTTY keeps /dev/console from
  // becoming muster's controlling terminal.
  const flag = constants.O_WRONLY | constants.O_NONBLOCK | constants.O_NOCTTY;
  await writeFile('/dev/console', `${printable(line)}\r\n`, { flag }).catch(logError);
}

let signs = 0;

/**
 * Writes muster's heartbeat file under /run, which shows that muster is still alive. The write is synchronous, so that
 * no sign can overtake the last one.
 */
function giveSign(sign: Sign, invocationId = process.env['INVOCATION_ID'] ?? ''): void {
  const unfinished = `${lifePath}.${process.pid}`;
  try {
    writeFileSync(unfinished, signLine(sign, ++signs, invocationId));
    renameSync(unfinished, lifePath);
  } catch (error) {
    // If the heartbeat file cannot be written, muster counts as dead, and systemd starts the cluster without it.
    logError(error);
  }
}

/**
 * The time limit for one call of systemd-notify. systemd normally answers within 10 ms, and a hanging systemd must not
 * hold up muster.
 */
const notifyLimit = 5000;
type Notify = (assignments: readonly string[]) => Promise<void>;

/**
 * Returns a function that sends sd_notify(3) messages, or undefined if NOTIFY_SOCKET is not set. That function resolves
 * when systemd has taken the message or will not take it, and never rejects. NOTIFY_SOCKET is removed from
 * `environment`, so that no child process can notify in muster's name.
 */
export function notifier(environment: NodeJS.ProcessEnv, program = 'systemd-notify'): Notify | undefined {
  const { NOTIFY_SOCKET } = environment;
  delete environment['NOTIFY_SOCKET'];
  if (NOTIFY_SOCKET === undefined || NOTIFY_SOCKET === '') return undefined;
  const env = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', NOTIFY_SOCKET };
  const options = { cwd: '/', env, stdio: 'ignore', timeout: notifyLimit, killSignal: 'SIGKILL' } as const;
  // muster runs systemd-notify, because Node cannot open a Unix datagram socket and systemd 252 has no OpenFile= to
  // pass one. No message is lost: from version 246 on systemd-notify waits until systemd has identified the sender,
  // and before that CAP_SYS_ADMIN lets it send in muster's name.
  return async assignments => {
    await exitCodeOf(program, assignments, options).catch(logError);
  };
}

/**
 * Returns how this muster runs (as a single executable, as a bundle under Node, or from source), with the paths of the
 * executable or bundle.
 */
function runningProgram(): Program {
  const { execPath, argv } = process;
  if (isSea()) return { form: 'executable', executable: execPath };
  const [, script] = argv;
  if (script === undefined || script.endsWith('.ts')) return { form: 'source' };
  return { form: 'bundle', bundle: realpathSync(script), runtime: execPath };
}

export type Lock =
  | { readonly acquired: true; readonly release: () => void }
  /**
   * Another process has the lock. `holder` is what that process wrote about itself into the lock file, or empty if it
   * has not written yet.
   */
  | { readonly acquired: false; readonly holder: string };

/** Only its owner may open a lock file, because anybody who can read a file can also lock it. */
const lockMode = 0o600;

/**
 * Takes the file lock that allows one `muster up` at a time, and writes `holder` (who, since when) into the file. Node
 * has no flock(2), so the program `flock` locks a descriptor that it shares with muster. The lock lasts until muster
 * releases it or dies. Throws if locking itself fails.
 */
export async function acquireLock(path: string, holder: string): Promise<Lock> {
  mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
  protectEarlierLocks(dirname(path));
  // muster never removes the lock file, because two processes could then lock different files of the same name.
  // O_NOFOLLOW keeps muster from overwriting another file through a symbolic link at this path.
  const { O_RDWR, O_APPEND, O_CREAT, O_NOFOLLOW } = constants;
  const descriptor = openSync(path, O_RDWR | O_APPEND | O_CREAT | O_NOFOLLOW, lockMode);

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

/**
 * Closes to other users both lock files that versions up to 0.3.0 left readable, so that an upgrade also protects the
 * lock of `muster up`. The files stay in place, because a run of such a version may hold them.
 */
function protectEarlierLocks(folder: string): void {
  for (const path of [`${folder}/lock`, `${folder}/install.lock`]) {
    try {
      if (lstatSync(path, { throwIfNoEntry: false })?.isFile()) chmodSync(path, lockMode);
    } catch (error) {
      // A mode that cannot be changed must not keep the node down.
      logError(error);
    }
  }
}

/** Runs `flock -n 3`, which exits with 0 if it took the lock, and with 1 if another process holds it. */
async function tryLock(descriptor: number, path: string): Promise<boolean> {
  // /usr/local comes last, because it may be on a server that hangs.
  const env = { PATH: searchPath.toReversed().join(':') };
  const flock = exitCodeOf('flock', ['-n', '3'], { cwd: '/', env, stdio: ['ignore', 'ignore', 'ignore', descriptor] });
  const code = await flock.catch((cause: unknown) => {
    throw new Error(`the lock ${path} cannot be tried: the program flock (util-linux) could not be run`, { cause });
  });
  if (code === 0 || code === 1) return code === 0;
  throw new Error(`the lock ${path} cannot be tried: flock ended with ${code ?? 'a signal'}`);
}

/** Runs a program without execa, which takes too long to load. Resolves with null if a signal has ended it. */
function exitCodeOf(program: string, args: readonly string[], options: SpawnOptions): Promise<number | null> {
  const run = async (): Promise<number | null> => {
    const [code] = (await once(spawn(program, args, options), 'exit')) as [number | null];
    return code;
  };
  return logProgram([program], run, code => (code === null ? 'killed' : `exit ${code}`));
}

/** Writes who holds the lock. If that fails, for example on a full /run, the lock still works. */
function note(descriptor: number, holder: string): void {
  try {
    ftruncateSync(descriptor);
    writeSync(descriptor, holder);
  } catch (error) {
    // A failed write to the lock file is harmless. Other processes still find it locked, but cannot see who holds it.
    logError(error);
  }
}
