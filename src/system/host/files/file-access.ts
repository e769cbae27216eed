/** Finds the mount that a path leads to, and hands the call to the queue of that mount. */
import { constants } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { logError } from '../../../lib/debug-log.ts';
import { systemClock } from '../clock.ts';
import { getErrorCode, isPathMissingError } from '../error-code.ts';
import { runFileTool } from '../programs/run-program.ts';
import { createAutomountTrigger } from './automount-trigger.ts';
import { lstat, readlink, statfs, type FileCall, type FileToolRunner } from './file-calls.ts';
import { resolveSymlinksStepwise } from './follow-path.ts';
import { createMountTimeoutError, fileCallTimeoutMs, PerMountCallQueues } from './mount-queue.ts';
import { findMountForPath, isKernelOrRuntimePath, readMountsCached, type KernelMount } from './mounts.ts';

const queues = new PerMountCallQueues(systemClock, createFileToolRunner);
const triggerAutomount = createAutomountTrigger(systemClock, mount => queues.run(mount, statfs, mount.path));

const isDirectAutomount = ({ type, isIndirect }: KernelMount): boolean => type === 'autofs' && !isIndirect;

/** Makes a call that follows all symbolic links of the path. */
export async function runFileCall<Value>(call: FileCall<Value>, path: string): Promise<Value> {
  if (!mayHang(path)) return call.inProcess(path);
  const mount = findMountForPath(await locate(path));
  // Unlike the stat of Node, that of coreutils would describe the empty mount point. statfs triggers the mount.
  if (isDirectAutomount(mount)) await triggerAutomount(mount);
  else if (mount.type === 'autofs') await queues.run(mount, statfs, path).catch(rethrowTimeout);
  return queues.run(mount, call, path);
}

/** Makes a call that does not follow a link at the end of the path. */
export async function runFileCallNoFollow<Value>(call: FileCall<Value>, path: string): Promise<Value> {
  if (!mayHang(path)) return call.inProcess(path);
  return runWithoutFollowing(call, path, join(await locate(dirname(path)), basename(path)));
}

/** Makes a call for a path whose links are resolved already. */
export function runFileCallOnResolvedPath<Value>(call: FileCall<Value>, path: string): Promise<Value> {
  return runWithoutFollowing(call, path, path);
}

async function runWithoutFollowing<Value>(call: FileCall<Value>, path: string, resolved: string): Promise<Value> {
  const mount = findMountForPath(resolved);
  if (isDirectAutomount(mount) && resolved !== mount.path) await triggerAutomount(mount);
  return queues.run(mount, call, path);
}

/**
 * Call this before an operation that no child process can do for muster. It throws if the path hangs. It asks a server
 * with statfs, because no cache answers that.
 */
export async function ensureMountResponds(path: string): Promise<void> {
  if (!mayHang(path)) return;
  const resolved = await locate(path);
  if (findMountForPath(resolved).backing === 'remote')
    await runFileCallOnResolvedPath(statfs, resolved).catch(rethrowTimeout);
}

/** Returns the target of a link whose folder is resolved already, or an empty text if the path is no link. */
export async function readLinkTarget(path: string): Promise<string> {
  if (findMountForPath(path).path === path) return '';
  const { mode } = await runFileCallOnResolvedPath(lstat, path);
  return (mode & constants.S_IFMT) === constants.S_IFLNK ? runFileCallOnResolvedPath(readlink, path) : '';
}

function mayHang(path: string): boolean {
  return !isKernelOrRuntimePath(path) && readMountsCached().some(({ backing }) => backing !== 'system');
}

/**
 * Resolves one name at a time, so that a link to a dead mount does not block the mount that holds the link. This only
 * chooses the queue. The answer is left to the call, because the kernel may find a path that this walk does not.
 */
async function locate(path: string): Promise<string> {
  let reached = '/';
  try {
    return await resolveSymlinksStepwise(path, next => {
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
  if (isKernelOrRuntimePath(path)) return Promise.resolve('');
  const key = `${findMountForPath(path).id} ${path}`;
  const target = runningLinkReads.get(key) ?? readLinkTarget(path).finally(() => runningLinkReads.delete(key));
  runningLinkReads.set(key, target);
  return target;
}

function rethrowTimeout(error: unknown): void {
  if (getErrorCode(error) === 'ETIMEDOUT') throw error;
  if (!isPathMissingError(error)) logError(error);
}

export function createFileToolRunner(mount: KernelMount): FileToolRunner {
  return async (argv, input) => {
    const { exitCode, timedOut, spawnError, signal, stdout, stderr } = await runFileTool(
      argv,
      mount.id,
      fileCallTimeoutMs,
      input,
    );
    if (timedOut) throw createMountTimeoutError(mount);
    // The complaint about a tool that is missing must not be read as one about a path that is missing.
    if (exitCode !== 0 && exitCode !== 1)
      throw new Error(`the program ${argv[0]} could not be run (${spawnError ?? signal ?? `exit ${exitCode}`})`);
    return { stdout: Buffer.from(stdout, 'latin1'), errors: exitCode === 0 ? [] : stderr.trimEnd().split('\n') };
  };
}
