/** Lets a second process of this program do some work. It gets one request, and may send many replies. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { isSea } from 'node:sea';
import { isDebugLogOn, logError } from '../../../lib/debug-log.ts';
import { logProgramRun } from './log-program.ts';

const childArgument = '--child-for-checks';

/** It also requires the IPC channel, so that typing the argument in a shell does not start this mode. */
export function isChildMuster(): boolean {
  return process.argv[2] === childArgument && process.send !== undefined;
}

/** Resolves when the child has ended in any way, and kills it on abort. Rejects if it cannot start. */
export function runChildMuster(request: object, onReply: (reply: never) => void, signal: AbortSignal): Promise<void> {
  const script = isSea() ? [] : process.argv.slice(1, 2);
  const run = async (): Promise<void> => {
    // This path still leads to the running program after an upgrade has replaced its file.
    const child = spawn('/proc/self/exe', [...script, childArgument], {
      argv0: process.execPath,
      cwd: '/',
      stdio: ['ignore', 'ignore', isDebugLogOn() ? 'inherit' : 'ignore', 'ipc'],
      serialization: 'advanced',
      signal,
      killSignal: 'SIGKILL',
    });
    child.on('error', logError);
    await once(child, 'spawn');
    // A child that is stuck in the kernel never exits, so it reports its end itself.
    const ended = Promise.withResolvers<unknown>();
    child.on('message', (reply: unknown) => (reply === null ? ended.resolve(reply) : onReply(reply as never)));
    child.once('close', ended.resolve);
    child.send(request);
    await ended.promise;
    child.kill('SIGKILL');
  };
  return logProgramRun(['muster', childArgument], run, () => 'ended');
}

/** Runs in the child. A stray error ends nothing here, because the rest of the work is still of use. */
export async function serveParentProcess(
  work: (request: never, reply: (reply: object) => void) => Promise<void>,
): Promise<void> {
  process.on('uncaughtException', logError);
  // `process.exit` would wait for a thread that hangs on a dead file server.
  process.once('disconnect', () => process.kill(process.pid, 'SIGKILL'));
  const request = await new Promise<never>(resolve => process.once('message', resolve));
  await work(request, reply => process.send?.(reply)).catch(logError);
  process.send?.(null);
}
