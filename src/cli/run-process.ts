import { setMaxListeners } from 'node:events';
import { fstatSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { isatty } from 'node:tty';
import type { CliContext, ProcessConsole } from '../commands/shared/process.ts';
import { logError, setDebugOutput } from '../lib/debug-log.ts';
import { formatCodeAndMessage } from '../lib/messages/catalogue.ts';
import { exitCodeForSystemdRestart } from '../start/run/ending.ts';
import { createHostSystem } from '../system/host/create-system.ts';
import { openNonBlockingOutput, type NonBlockingOutput } from '../system/host/non-blocking-output.ts';
import { isChildMuster, serveParentProcess } from '../system/host/programs/child-muster.ts';
import { killChildrenBeforeExit } from '../system/host/programs/run-program.ts';
import { runCli } from './program.ts';

/**
 * The bundler replaces MUSTER_VERSION with muster's version at build time. It is undefined when muster runs from
 * source.
 */
declare const MUSTER_VERSION: string | undefined;
const version = typeof MUSTER_VERSION === 'string' ? MUSTER_VERSION : '0.0.0-source';

/** The size of Node's thread pool. Name lookups get half of it, so the default of four would allow only two at a time. */
const threadPoolSize = '16';

/** Runs the command line that this process was started with, and ends the process. */
export async function runCliAndExit(): Promise<void> {
  process.env['UV_THREADPOOL_SIZE'] ??= threadPoolSize;
  // The number of listeners grows with the prerequisites, and Node would warn of a leak.
  setMaxListeners(0);

  // Catch write errors on stdout and stderr. A closed pipe (`muster up | head`) or a full disk must not abort a cluster
  // start half-way.
  process.stderr.on('error', () => undefined);
  let isStdoutWritten = true;
  process.stdout.on('error', ({ code, message }: NodeJS.ErrnoException) => {
    if (code === 'EPIPE') return;
    isStdoutWritten = false;
    process.stderr.write(`muster: ${formatCodeAndMessage('result-unwritten', { reason: message })}\n`);
  });

  const progress = openNonBlockingOutput(2);
  const context: CliContext = { console: createConsole(progress), system: createHostSystem(version) };
  startDebugLog(context.console);
  if (isChildMuster()) {
    const { runChecksForParentProcess } = await import('./child-checks.ts');
    return serveParentProcess((request, reply) => runChecksForParentProcess(context.system, request, reply));
  }

  const ends = [rejectOnCrash(), runCli(process.argv.slice(2), context, version)];
  const exitCode = await Promise.race(ends).catch((error: unknown) => {
    const trace = error instanceof Error ? error.stack : String(error);
    process.stderr.write(`muster: ${formatCodeAndMessage('bug', { trace: trace ?? '' })}\n`);
    // After an unexpected exception at boot, exit with `exitCodeForSystemdRestart`, which makes systemd restart muster. The next
    // invocation may not hit the bug.
    return context.system.identity().trigger === 'boot' ? exitCodeForSystemdRestart : 1;
  });

  // Node would report success if its event loop ran empty during the next steps.
  process.exitCode = exitCode;
  await killChildrenBeforeExit().catch(logError);
  // muster flushes its output and then exits explicitly, because a handle that was left open must not hold up a boot.
  await progress?.drained();
  const end = () => process.stderr.write('', () => exit(isStdoutWritten ? exitCode : exitCode || 1));
  // Node calls the write callback before it emits stdout's `error` event. `setImmediate` waits for that event, so that
  // a failed write changes the exit status.
  process.stdout.write('', () => setImmediate(end));
}

/**
 * Rejects at a bug that nothing awaits. Node itself would exit with 1 or 0 then. systemd restarts muster after neither, so
 * the fallback would start the cluster without its prerequisites.
 */
function rejectOnCrash(): Promise<never> {
  return new Promise((_resolve, reject) => {
    process.on('uncaughtException', reject);
    process.on('unhandledRejection', reject);
    process.once('beforeExit', () => reject(new Error('muster waits for something that can never happen')));
  });
}

function startDebugLog({ environment, err, errIsJournal }: ProcessConsole): void {
  if (!/^(1|true|yes|on)$/i.test(environment['MUSTER_DEBUG'] ?? '')) return;
  // <7> is the journal's priority `debug`.
  const priority = errIsJournal ? '<7>' : '';
  setDebugOutput({
    write: line => err(`${priority}debug ${process.uptime().toFixed(3)}s: ${line}\n`),
    now: () => performance.now(),
  });
}

/**
 * Ends the process even if a thread is stuck, for example on a dead name server. `process.exit` would wait for that
 * thread, so muster then uses `execve` to become a shell that exits with `code`.
 */
function exit(code: number): void {
  const hasBusyThread = process.getActiveResourcesInfo().some(name => /^(FSReq|GetAddrInfo)/.test(name));
  if (!hasBusyThread) process.exit(code);
  try {
    process.execve?.('/bin/sh', ['sh', '-c', 'exit "$1"', 'sh', String(code)], {});
  } catch (error) {
    logError(error);
  }
  // Only a signal can still end the process.
  process.kill(process.pid, 'SIGKILL');
}

/**
 * Connects muster's commands to stdin, stdout and stderr. If given, `progress` is a non-blocking writer that replaces
 * stderr, so that a slow reader cannot delay the cluster start.
 */
function createConsole(progress: NonBlockingOutput | undefined): ProcessConsole {
  const result = (text: string) => void process.stdout.write(text);
  return {
    // Write to stdout only after all queued progress messages have reached stderr. Both streams may go to the same
    // reader, who must see them in order.
    out: progress ? text => void progress.drained().then(() => result(text)) : result,
    err: progress?.write ?? (text => void process.stderr.write(text)),
    outIsOpen: () => process.stdout.writable,
    outIsTerminal: process.stdout.isTTY,
    errIsTerminal: process.stderr.isTTY,
    errIsJournal: isJournal(2),
    // Reading `process.stdin.isTTY` would create a stream for stdin, so this uses `isatty`.
    confirm: isatty(0) && process.stderr.isTTY ? confirm : undefined,
    columns: () => process.stderr.columns || process.stdout.columns || 80,
    rows: () => process.stderr.rows || process.stdout.rows || 24,
    environment: process.env,
  };
}

/** Asks a question on the terminal. Anything but a yes counts as a no, including the end of the input and Ctrl-C. */
async function confirm(question: string): Promise<boolean> {
  const prompt = createInterface({ input: process.stdin, output: process.stderr });
  const ended = Promise.withResolvers<string>();
  prompt.once('SIGINT', () => ended.resolve(''));
  prompt.once('close', () => ended.resolve(''));
  prompt.question(question, answer => ended.resolve(answer));
  const answer = await ended.promise;
  prompt.close();
  return /^y(es)?$/i.test(answer.trim());
}

/**
 * Checks whether a file descriptor leads to the journal. systemd sets JOURNAL_STREAM to the device and inode of the
 * stream that it connected there.
 */
function isJournal(descriptor: number): boolean {
  const stream = process.env['JOURNAL_STREAM'];
  if (stream === undefined) return false;
  const { dev, ino } = fstatSync(descriptor);
  return stream === `${dev}:${ino}`;
}
