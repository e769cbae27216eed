import { setMaxListeners } from 'node:events';
import { fstatSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { isatty } from 'node:tty';
import { runCli } from './cli/program.ts';
import type { CliContext, Console } from './cli/context.ts';
import { restartStatus } from './engine/ending.ts';
import { createSystem } from './host/system.ts';
import { unblockedOutput, type Output } from './host/unblocked-output.ts';
import { labelled } from './messages/catalogue.ts';

/** The bundler defines this constant. It is absent when muster runs from source. */
declare const MUSTER_VERSION: string | undefined;
const version = typeof MUSTER_VERSION === 'string' ? MUSTER_VERSION : '0.0.0-source';

/**
 * A check of a hanging mount blocks its thread. Node's default of four would soon be used up, and more cost nothing.
 */
const threads = '16';

/** Runs the command line that this process was started with, and ends the process. */
export async function runProcess(): Promise<void> {
  process.env['UV_THREADPOOL_SIZE'] ??= threads;
  // Hundreds of checks may listen to one abort signal. Before version 24, Node would warn of a leak on stderr.
  setMaxListeners(0);
  // The status is 1 until muster sets its own, because Node would exit with 0 as soon as nothing is left to wait for.
  process.exitCode = 1;

  // A reader that goes away (`muster up | head`), or a full disk, must not end a run half-way.
  process.stderr.on('error', () => undefined);
  let written = true;
  process.stdout.on('error', ({ code, message }: NodeJS.ErrnoException) => {
    if (code === 'EPIPE') return;
    written = false;
    process.stderr.write(`muster: ${labelled('result-unwritten', { reason: message })}\n`);
  });

  const progress = unblockedOutput(2);
  const context: CliContext = { console: createConsole(progress), system: createSystem(version) };
  const exitCode = await runCli(process.argv.slice(2), context, version).catch((error: unknown) => {
    const trace = error instanceof Error ? error.stack : String(error);
    process.stderr.write(`muster: ${labelled('bug', { trace: trace ?? '' })}\n`);
    // At boot this status makes systemd restart muster, because the next attempt may not hit the bug.
    return context.system.identity().trigger === 'boot' ? restartStatus : 1;
  });

  // muster flushes its output and then exits explicitly, because a handle that was left open must not hold up a boot.
  await progress?.drained();
  const end = () => process.stderr.write('', () => exit(written ? exitCode : exitCode || 1));
  // An error of stdout reaches its listener a moment later than it reaches the callback.
  process.stdout.write('', () => setImmediate(end));
}

/**
 * `process.exit` waits for all threads, and nothing wakes one that asks a dead NFS server. So a shell replaces this
 * program then, and ends with the same status.
 */
function exit(code: number): void {
  const hasBusyThread = process.getActiveResourcesInfo().some(name => /^(FSReq|GetAddrInfo)/.test(name));
  // Node has `execve` from 22.15 on. With an older Node, the exit waits for the mount.
  const { execve } = process as { execve?: (file: string, args: readonly string[], environment: object) => never };
  if (hasBusyThread) execve?.('/bin/sh', ['sh', '-c', 'exit "$1"', 'sh', String(code)], {});
  process.exit(code);
}

/** `progress` takes the place of a stderr that could hold the run up. */
function createConsole(progress: Output | undefined): Console {
  const result = (text: string) => void process.stdout.write(text);
  return {
    // The result waits until all progress is written, because both may go to the same reader.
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
  const asking = createInterface({ input: process.stdin, output: process.stderr });
  const ended = Promise.withResolvers<string>();
  asking.once('SIGINT', () => ended.resolve(''));
  asking.once('close', () => ended.resolve(''));
  asking.question(question, answer => ended.resolve(answer));
  const answer = await ended.promise;
  asking.close();
  return /^y(es)?$/i.test(answer.trim());
}

/** systemd sets JOURNAL_STREAM to the device and inode of the stream that it connected to the journal. */
function isJournal(descriptor: number): boolean {
  const stream = process.env['JOURNAL_STREAM'];
  if (stream === undefined) return false;
  const { dev, ino } = fstatSync(descriptor);
  return stream === `${dev}:${ino}`;
}
