/** Finds the mount that a path leads to, and hands the call to the queue of that mount. */
import { constants } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { logError } from '../lib/debug-log.ts';
import { systemClock } from './clock.ts';
import { runFileTool } from './commands.ts';
import { codeOf, isAbsence } from './error-code.ts';
import { lstat, readlink, statfs, type FileCall, type RunTool } from './file-calls.ts';
import { followPath } from './follow-path.ts';
import { callTimeout, MountQueues, noAnswerFrom } from './mount-queue.ts';
import { currentMounts, isSystemPath, mountOf, type Mount } from './mounts.ts';

const queues = new MountQueues(systemClock, toolsOf);

/** Makes a call that follows all symbolic links of the path. */
export async function access<Value>(call: FileCall<Value>, path: string): Promise<Value> {
  if (!mayHang(path)) return call.inProcess(path);
  const mount = mountOf(await locate(path));
  // Unlike the stat of Node, that of coreutils would describe the empty mount point. statfs triggers the mount.
  if (mount.type === 'autofs') await queues.run(mount, statfs, path).catch(rethrowTimeout);
  return queues.run(mount, call, path);
}

/** Makes a call that does not follow a link at the end of the path. */
export async function accessEntry<Value>(call: FileCall<Value>, path: string): Promise<Value> {
  if (!mayHang(path)) return call.inProcess(path);
  return queues.run(mountOf(join(await locate(dirname(path)), basename(path))), call, path);
}

/** Makes a call for a path whose links are resolved already. */
export function accessResolved<Value>(call: FileCall<Value>, path: string): Promise<Value> {
  return queues.run(mountOf(path), call, path);
}

/**
 * Call this before an operation that no child process can do for muster. It throws if the path hangs. It asks a server
 * with statfs, because no cache answers that.
 */
export async function ensureResponsive(path: string): Promise<void> {
  if (!mayHang(path)) return;
  const resolved = await locate(path);
  if (mountOf(resolved).backing === 'remote') await accessResolved(statfs, resolved).catch(rethrowTimeout);
}

/** Returns the target of a link whose folder is resolved already, or an empty text if the path is no link. */
export async function linkTarget(path: string): Promise<string> {
  if (mountOf(path).path === path) return '';
  const { mode } = await accessResolved(lstat, path);
  return (mode & constants.S_IFMT) === constants.S_IFLNK ? accessResolved(readlink, path) : '';
}

function mayHang(path: string): boolean {
  return !isSystemPath(path) && currentMounts().some(({ backing }) => backing !== 'system');
}

/**
 * Resolves one name at a time, so that a link to a dead mount does not block the mount that holds the link. This only
 * chooses the queue. The answer is left to the call, because the kernel may find a path that this walk does not.
 */
async function locate(path: string): Promise<string> {
  let reached = '/';
  try {
    return await followPath(path, next => {
      reached = next;
      return sharedLinkTarget(next);
    });
  } catch (error) {
    rethrowTimeout(error);
    return reached;
  }
}

const runningLinkReads = new Map<string, Promise<string>>();

/** Simultaneous callers share a call, because the matches of a pattern all have the same folders. */
function sharedLinkTarget(path: string): Promise<string> {
  if (isSystemPath(path)) return Promise.resolve('');
  const key = `${mountOf(path).id} ${path}`;
  const target = runningLinkReads.get(key) ?? linkTarget(path).finally(() => runningLinkReads.delete(key));
  runningLinkReads.set(key, target);
  return target;
}

function rethrowTimeout(error: unknown): void {
  if (codeOf(error) === 'ETIMEDOUT') throw error;
  if (!isAbsence(error)) logError(error);
}

export function toolsOf(mount: Mount): RunTool {
  return async (argv, input) => {
    const { exitCode, timedOut, spawnError, signal, stdout, stderr } = await runFileTool(
      argv,
      mount.id,
      callTimeout,
      input,
    );
    if (timedOut) throw noAnswerFrom(mount);
    // The complaint about a tool that is missing must not be read as one about a path that is missing.
    if (exitCode !== 0 && exitCode !== 1)
      throw new Error(`the program ${argv[0]} could not be run (${spawnError ?? signal ?? `exit ${exitCode}`})`);
    return { stdout: Buffer.from(stdout, 'latin1'), errors: exitCode === 0 ? [] : stderr.trimEnd().split('\n') };
  };
}
