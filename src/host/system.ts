import { spawn } from 'node:child_process';
import { constants, readFileSync, realpathSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { hostname } from 'node:os';
import { resolve } from 'node:path';
import { isSea } from 'node:sea';
import type { Stop } from '../engine/stop.ts';
import { printable } from '../lib/terminal-text.ts';
import type { Program } from '../ports.ts';
import type { Patience } from '../systemd/bus-link.ts';
import { systemClock } from './clock.ts';
import { hostCommands } from './commands.ts';
import { hostFiles } from './files.ts';
import { acquireLock } from './lock.ts';
import { hostNetwork } from './network.ts';
import { nodeView } from './node-view.ts';

/** This machine, for run-process.ts to put in. */
export function createSystem(version: string) {
  const { env } = process;
  const userId = process.getuid?.() ?? -1;
  const notify = notifier(env);
  // systemd sets INVOCATION_ID for what it runs; a shell in a user session may inherit one, but not as our parent.
  const isService = env['INVOCATION_ID'] !== undefined && process.ppid === 1;
  return {
    host: { clock: systemClock, commands: hostCommands, files: hostFiles, network: hostNetwork, random: Math.random },
    // Loaded on use: --help and --version need no D-Bus.
    connect: async (bus: 'system' | 'user', patience: Patience) => {
      const { connectSystemd } = await import('../systemd/dbus-systemd.ts');
      return connectSystemd({ bus, patience });
    },
    identity: () => ({
      host: hostname(),
      bootId: readBootId(),
      trigger: isService ? ('boot' as const) : ('manual' as const),
      pid: process.pid,
      version,
    }),
    userId,
    absolute: (path: string) => resolve(path),
    folders: (bus: 'system' | 'user') => folders(bus, env),
    lock: acquireLock,
    tellConsole: (line: string) => tellConsole(line),
    // Somebody else's service, whose environment a shell has inherited, is not ours to speak for.
    notify: isService ? notify : undefined,
    program: runningProgram,
    refuseSuspend(refused: () => void) {
      process.on('SIGTSTP', refused);
      return () => void process.off('SIGTSTP', refused);
    },
    stopOnSignals(stop: Stop, onHangup?: () => void) {
      process.on('SIGINT', () => stop.request('SIGINT'));
      process.on('SIGTERM', () => stop.request('SIGTERM'));
      // A terminal that is gone: the run must not die half-way between corosync and pacemaker.
      process.on('SIGHUP', onHangup ?? (() => stop.request('SIGTERM')));
    },
  };
}

/** From the view, because in a container the /proc of the sandbox has the boot id of the host. */
function readBootId(): string {
  return readFileSync(`${nodeView()}/proc/sys/kernel/random/boot_id`, 'utf8').trim();
}

function folders(bus: 'system' | 'user', env: NodeJS.ProcessEnv): { runtime: string; boots: string } {
  if (bus === 'system') return { runtime: '/run/muster', boots: '/var/lib/muster/boots' };
  const state = env['XDG_STATE_HOME'] ?? `${env['HOME'] ?? '/'}/.local/state`;
  const runtime = env['XDG_RUNTIME_DIR'] ?? `${state}/run`;
  return { runtime: `${runtime}/muster`, boots: `${state}/muster/boots` };
}

/** One line on the machine's console, or nothing when there is none, or one that takes nothing. Never waits, never throws. */
async function tellConsole(line: string, path = `${nodeView()}/dev/console`): Promise<void> {
  try {
    // A serial line without a reader would hold the write, and a terminal that has no session would become ours.
    await using console = await open(path, constants.O_WRONLY | constants.O_NONBLOCK | constants.O_NOCTTY);
    await console.write(`${printable(line)}\r\n`);
  } catch {
    return;
  }
}

/** systemd answers within 10 ms; one that hangs must not hold up muster, too. */
const limit = 5000;

/**
 * sd_notify(3) for the service that this process is the main process of; undefined when systemd does not listen. Resolves when
 * systemd has taken the message, or will not; never rejects. Takes the variable out of `environment`, so that no program
 * that muster runs can speak for it.
 */
export function notifier(
  environment: NodeJS.ProcessEnv,
  program = 'systemd-notify',
): ((assignments: readonly string[]) => Promise<void>) | undefined {
  const { NOTIFY_SOCKET } = environment;
  delete environment['NOTIFY_SOCKET'];
  if (NOTIFY_SOCKET === undefined || NOTIFY_SOCKET === '') return undefined;
  const env = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', NOTIFY_SOCKET };
  // Node opens no datagram socket of the unix kind. From version 246 on, this program stays until systemd has looked up whose message it is.
  return assignments =>
    new Promise(resolve => {
      try {
        const options = { cwd: '/', env, stdio: 'ignore', timeout: limit, killSignal: 'SIGKILL' } as const;
        spawn(program, assignments, options)
          .once('error', () => resolve())
          .once('exit', () => resolve());
      } catch {
        resolve();
      }
    });
}

/** What this process runs from. */
function runningProgram(): Program {
  const { execPath, argv } = process;
  if (isSea()) return { form: 'executable', executable: execPath };
  const [, script] = argv;
  if (script === undefined || script.endsWith('.ts')) return { form: 'source' };
  return { form: 'bundle', bundle: realpathSync(script), runtime: execPath };
}
