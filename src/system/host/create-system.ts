/**
 * Gives muster access to the real machine: clock, files, network, programs, host name and boot id. It also provides the
 * lock against a second muster, signal handling, /dev/console and sd_notify.
 */
import { constants, readFileSync, realpathSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { resolve } from 'node:path';
import { isSea } from 'node:sea';
import { logError } from '../../lib/debug-log.ts';
import { replaceControlCharacters } from '../../lib/text/terminal-text.ts';
import { formatHeartbeatLine, heartbeatPath, type HeartbeatStatus } from '../heartbeat-file.ts';
import type { RunningProgramFiles } from '../ports.ts';
import type { BusCallTimeouts } from '../systemd/systemd.ts';
import { systemClock } from './clock.ts';
import { isRunningAsService } from './detect-service.ts';
import { hostFiles } from './files/files.ts';
import { writeRecordSync } from './files/overflow.ts';
import { acquireLock } from './lock.ts';
import { hostNetwork } from './network/network.ts';
import { runChildMuster } from './programs/child-muster.ts';
import { hostCommands } from './programs/run-program.ts';
import { createSdNotifier } from './sd-notify.ts';

interface Stoppable {
  request(cause: 'SIGINT' | 'SIGTERM'): void;
}

/**
 * Returns the object through which muster's commands reach the real machine. run-process.ts passes it to the code that
 * handles the command line.
 */
export function createHostSystem(version: string) {
  const { env } = process;
  const notify = createSdNotifier(env);
  const isService = isRunningAsService();
  return {
    host: { clock: systemClock, commands: hostCommands, files: hostFiles, network: hostNetwork, random: Math.random },
    // The D-Bus code loads on first use, because --help and --version do not need it.
    connect: async (bus: 'system' | 'user', timeouts: BusCallTimeouts) => {
      const { connectSystemd } = await import('../systemd/dbus/client.ts');
      return connectSystemd({ bus, timeouts });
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
    folders: (bus: 'system' | 'user') => resolveStateFolders(bus, env),
    lock: acquireLock,
    writeToSystemConsole,
    // muster sends sd_notify messages only if systemd started it. From a shell it may have inherited the NOTIFY_SOCKET
    // of another service, and would then speak in that service's name.
    notify: isService ? notify : undefined,
    writeHeartbeat,
    program: findRunningProgram,
    runChecksInChild: runChildMuster,
    kill: (pid: number) => sendSignal(pid, 'SIGKILL'),
    requestHeartbeat: (pid: number) => sendSignal(pid, heartbeatRequest),
    onHeartbeatRequest: (handler: () => void) => handleSignal(heartbeatRequest, handler),
    refuseSuspend: (onRefused: () => void) => handleSignal('SIGTSTP', onRefused),
    onResume: (handler: () => void) => handleSignal('SIGCONT', handler),
    stopOnSignals(stop: Stoppable, onHangup?: () => void) {
      process.on('SIGINT', () => stop.request('SIGINT'));
      process.on('SIGTERM', () => stop.request('SIGTERM'));
      // SIGHUP means that the terminal is gone. muster handles it, because by default it would kill muster, perhaps
      // after starting corosync but before starting pacemaker.
      process.on('SIGHUP', onHangup ?? (() => stop.request('SIGTERM')));
    },
  };
}

function resolveStateFolders(bus: 'system' | 'user', env: NodeJS.ProcessEnv): { runtime: string; boots: string } {
  if (bus === 'system') return { runtime: '/run/muster', boots: '/var/lib/muster/boots' };
  const state = env['XDG_STATE_HOME'] ?? `${env['HOME'] ?? '/'}/.local/state`;
  const runtime = env['XDG_RUNTIME_DIR'] ?? `${state}/run`;
  return { runtime: `${runtime}/muster`, boots: `${state}/muster/boots` };
}

/**
 * Writes one line to the machine's console. Does nothing if there is no console or it accepts no output. Never blocks
 * and never throws.
 */
async function writeToSystemConsole(line: string): Promise<void> {
  // O_NONBLOCK keeps a serial console without a reader from blocking the write. O_NOCTTY keeps /dev/console from
  // becoming muster's controlling terminal.
  const flag = constants.O_WRONLY | constants.O_NONBLOCK | constants.O_NOCTTY;
  await writeFile('/dev/console', `${replaceControlCharacters(line)}\r\n`, { flag }).catch(logError);
}

/** A signal needs no space in /run, and a process without a handler ignores this one. */
const heartbeatRequest = 'SIGURG';

/** Returns the function that removes the handler. */
function handleSignal(signal: NodeJS.Signals, handler: () => void): () => void {
  process.on(signal, handler);
  return () => void process.off(signal, handler);
}

function sendSignal(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    logError(error);
  }
}

let heartbeatCount = 0;

/**
 * Writes muster's heartbeat file under /run, which shows that muster is still alive. The write is synchronous, so that
 * no heartbeat can overtake the last one.
 */
function writeHeartbeat(status: HeartbeatStatus, invocationId = process.env['INVOCATION_ID'] ?? ''): void {
  try {
    writeRecordSync(heartbeatPath, formatHeartbeatLine(status, ++heartbeatCount, invocationId));
  } catch (error) {
    // If the heartbeat file cannot be written, muster counts as dead, and systemd starts the cluster without it.
    logError(error);
  }
}

/**
 * Returns how this muster runs (as a single executable, as a bundle under Node, or from source), with the paths of the
 * executable or bundle.
 */
function findRunningProgram(): RunningProgramFiles {
  const { execPath, argv } = process;
  if (isSea()) return { form: 'executable', executable: execPath };
  const [, script] = argv;
  if (script === undefined || script.endsWith('.ts')) return { form: 'source' };
  return { form: 'bundle', bundle: realpathSync(script), runtime: execPath };
}
