/** Notifies callers when a watched file or folder changes, or when a file system is mounted or unmounted. */
import { watch as watchFolder, type FSWatcher } from 'node:fs';
import { basename, dirname } from 'node:path';
import { coalesceCalls, ignoreAbort } from '../../../lib/async.ts';
import { logError } from '../../../lib/debug-log.ts';
import type { FileSystemPort, Ports } from '../../ports.ts';
import { systemClock } from '../clock.ts';
import { isInServiceSandbox } from '../detect-service.ts';
import { isPathMissingError } from '../error-code.ts';
import { hostCommands } from '../programs/run-program.ts';
import { readLinkTarget, runFileCallOnResolvedPath } from './file-access.ts';
import { stat } from './file-calls.ts';
import { resolveSymlinksStepwise } from './follow-path.ts';
import { clearMountCache, findMountForPath, mayBeSharedWithOtherHosts } from './mounts.ts';

/** inotify misses the changes that the kernel makes in these file systems, so muster polls paths on them. */
const kernelTypes: ReadonlySet<string> = new Set(['sysfs', 'proc', 'cgroup', 'cgroup2']);

/**
 * Returns a function that watches a path with inotify, even if the path does not exist yet. It watches every existing
 * folder that leads to the path, also through symbolic links, and renews these watches after each change. On file
 * systems where inotify misses changes, it polls every `pollInterval`.
 */
export function createPathWatcher(mounts: MountWatcher, pollInterval = 2000): FileSystemPort['watch'] {
  return (path, changed, signal) => {
    /**
     * Wraps `signal.aborted` in a function, because TypeScript would otherwise assume that the value cannot change
     * across an `await`.
     */
    const isAborted = () => signal.aborted;
    const watchers = new Map<string, FSWatcher>();
    /**
     * Records which inotify watches the watched path needs now (`keys`), so that the others can be closed. `needsPolling`
     * is true if inotify may miss a change, as on NFS, so muster must also poll.
     */
    let needed = { keys: new Set<string>(), needsPolling: false };
    let timer: NodeJS.Timeout | undefined;

    const renewWatches = coalesceCalls(async () => {
      clearTimeout(timer);
      if (isAborted()) return;
      needed = { keys: new Set(), needsPolling: false };
      await resolveSymlinksStepwise(path, watchComponent).catch(pollAfterError);
      closeUnused();
      if (isAborted()) return;
      if (needed.needsPolling) timer = setTimeout(renewWatches, pollInterval);
      // The path may have changed before all inotify watches were in place, so muster tells the caller to check it now.
      changed();
    });

    /**
     * Handles one component of the watched path, and returns its target if it is a link. It watches the parent folder
     * before it reads the entry, so that no change is missed.
     */
    async function watchComponent(next: string): Promise<string> {
      // inotify misses what other machines write, and to set a watch on a dead server would block the event loop.
      if (findMountForPath(next).backing === 'remote') {
        needed.needsPolling = true;
        return '';
      }
      await addWatch(dirname(next), basename(next)).catch(pollAfterError);
      return readLinkTarget(next);
    }

    async function addWatch(folder: string, name: string): Promise<void> {
      const { ino } = await runFileCallOnResolvedPath(stat, folder);
      const mount = findMountForPath(folder);
      // muster identifies an inotify watch by the folder's inode and path, because a folder that was replaced or
      // mounted over needs a new watch.
      const key = `${mount.id}:${ino}:${folder}:${name}`;
      needed.keys.add(key);
      const needsPolling = mount.backing === 'remote' || kernelTypes.has(mount.type);
      needed.needsPolling ||= needsPolling || mayBeSharedWithOtherHosts(mount);
      if (needsPolling || isAborted() || watchers.has(key)) return;
      const watcher = watchFolder(folder, (_event, changedName) => {
        if (changedName === basename(folder)) {
          // The watched folder itself was moved or removed, so muster drops its inotify watch. A new folder there may
          // get the same inode, and would otherwise look watched already.
          watcher.close();
          if (watchers.get(key) === watcher) watchers.delete(key);
        } else if (changedName !== null && changedName !== name && name !== '*') return;
        renewWatches();
      });
      watchers.set(key, watcher);
      watcher.on('error', renewWatches);
    }

    /**
     * Switches to polling after an error. No event says when the server of a file system is back, or when inotify
     * watches are available again (ENOSPC).
     */
    function pollAfterError(error: unknown): void {
      if (isPathMissingError(error)) return;
      logError(error);
      needed.needsPolling = true;
    }

    function closeUnused(): void {
      clearTimeout(timer);
      for (const [key, watcher] of watchers) {
        if (needed.keys.has(key) && !isAborted()) continue;
        watcher.close();
        watchers.delete(key);
      }
    }

    if (isAborted()) return;
    mounts.listen(renewWatches, signal);
    signal.addEventListener('abort', closeUnused, { once: true });
    renewWatches();
  };
}

/**
 * `findmnt --poll` does not say when it is ready, so it may miss a mount just after its start. muster therefore has the
 * watched paths checked again after these delays.
 */
const notifyAnywayAfter = [1000, 4000];
/**
 * If findmnt is missing or dies, muster starts it again after this time, and checks the paths as if a mount had
 * changed.
 */
const restartDelayMs = 2000;

type MountWatcher = { readonly listen: FileSystemPort['watchMounts'] };
type MountWatcherPorts = Pick<Ports, 'clock' | 'commands'>;

/**
 * Returns a watcher of mounts, because inotify does not report a mount over a watched folder. It runs `findmnt --poll`,
 * because Node itself cannot wait for POLLPRI on /proc/self/mountinfo. One findmnt serves all listeners, and ends with
 * the last.
 */
export function createMountWatcher(
  ports: MountWatcherPorts = { clock: systemClock, commands: hostCommands },
): MountWatcher {
  const listeners = new Set<() => void>();
  const notify = (): void => {
    clearMountCache();
    [...listeners].forEach(changed => changed());
  };
  let running: AbortController | undefined;

  function remove(changed: () => void): void {
    listeners.delete(changed);
    if (listeners.size > 0) return;
    running?.abort();
    running = undefined;
  }

  return {
    listen(changed, signal) {
      listeners.add(changed);
      signal.addEventListener('abort', () => remove(changed), { once: true });
      if (running) return;
      running = new AbortController();
      followMounts(ports, notify, running.signal).catch(ignoreAbort(running.signal));
    },
  };
}

async function followMounts(
  { clock, commands }: MountWatcherPorts,
  notify: () => void,
  signal: AbortSignal,
): Promise<void> {
  // Inside muster.service, findmnt reads the mount table of process 1 and not its own. A drop-in with ReadWritePaths=
  // would give muster a separate mount namespace, in which a remount on the host is invisible.
  const table = isInServiceSandbox() ? ['--tab-file=/proc/1/mountinfo'] : [];
  const notifyAnyway = async (until: AbortSignal) => {
    for (const delay of notifyAnywayAfter) await clock.sleep(delay, until).then(notify, ignoreAbort(until));
  };

  while (!signal.aborted) {
    const findmntEnded = new AbortController();
    void notifyAnyway(AbortSignal.any([signal, findmntEnded.signal]));
    await commands.follow(
      ['findmnt', '--poll', ...table, '--noheadings', '--raw', '--output', 'TARGET'],
      notify,
      signal,
    );
    findmntEnded.abort();
    await clock.sleep(restartDelayMs, signal);
    notify();
  }
}
