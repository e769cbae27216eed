/** The file lock that keeps two processes of muster from changing the node at once. */
import {
  chmodSync,
  closeSync,
  constants,
  ftruncateSync,
  lstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  writeSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { logError } from '../../lib/debug-log.ts';
import { programSearchPath } from '../ports.ts';
import { runForExitCode } from './programs/exit-code.ts';

type LockResult =
  | { readonly acquired: true; readonly update: (holder: string) => void; readonly release: () => void }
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
export async function acquireLock(path: string, holder: string): Promise<LockResult> {
  mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
  protectEarlierLocks(dirname(path));
  // muster never removes the lock file, because two processes could then lock different files of the same name.
  // O_NOFOLLOW keeps muster from overwriting another file through a symbolic link at this path.
  const { O_RDWR, O_CREAT, O_NOFOLLOW } = constants;
  const descriptor = openSync(path, O_RDWR | O_CREAT | O_NOFOLLOW, lockMode);

  let isHeld = false;
  try {
    isHeld = await tryLock(descriptor, path);
  } finally {
    if (!isHeld) closeSync(descriptor);
  }
  if (!isHeld) return { acquired: false, holder: readFileSync(path, 'utf8') };

  const update = (text: string): void => {
    if (isHeld) writeHolder(descriptor, text);
  };
  update(holder);
  const release = (): void => {
    if (!isHeld) return;
    isHeld = false;
    writeHolder(descriptor, '');
    closeSync(descriptor);
  };
  return { acquired: true, update, release };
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
  const env = { PATH: programSearchPath.toReversed().join(':') };
  const flock = runForExitCode('flock', ['-n', '3'], {
    cwd: '/',
    env,
    stdio: ['ignore', 'ignore', 'ignore', descriptor],
  });
  const code = await flock.catch((cause: unknown) => {
    throw new Error(`the lock ${path} cannot be tried: the program flock (util-linux) could not be run`, { cause });
  });
  if (code === 0 || code === 1) return code === 0;
  throw new Error(`the lock ${path} cannot be tried: flock ended with ${code ?? 'a signal'}`);
}

/** Writes who holds the lock. If that fails, for example on a full /run, the lock still works. */
function writeHolder(descriptor: number, holder: string): void {
  try {
    // A file that is never empty in between keeps its space, and always names its holder.
    ftruncateSync(descriptor, writeSync(descriptor, holder, 0));
  } catch (error) {
    // A failed write to the lock file is harmless. Other processes still find it locked, but cannot see who holds it.
    logError(error);
  }
}
