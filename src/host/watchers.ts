/** Reports changes of paths and mounts. */
import { watch as watchFolder, type FSWatcher } from 'node:fs';
import { lstat, readlink, stat, statfs } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { ignoreAbort, oneAtATime } from '../lib/async.ts';
import type { Files, Ports } from '../ports.ts';
import { isInSandbox } from './boot-unit.ts';
import { systemClock } from './clock.ts';
import { hostCommands } from './commands.ts';
import { isAbsence } from './error-code.ts';
import { followPath } from './follow-path.ts';

/** Types of statfs(2) where inotify misses changes, because other machines write there, or the kernel itself. */
const silentTypes: ReadonlySet<number> = new Set([
  0x6969, // nfs
  0xff534d42, // cifs
  0xfe534d42, // smb2
  0x00c36400, // ceph
  0x01021997, // 9p
  0x65735546, // fuse: glusterfs, sshfs
  0x01161970, // gfs2
  0x7461636f, // ocfs2
  0x0bd00bd0, // lustre
  0x62656572, // sysfs
  0x9fa0, // proc
  0x27e0eb, // cgroup
  0x63677270, // cgroup2
]);

/**
 * Watches a path by inotify, even if it does not exist. It watches each folder of the path, and of the targets of its
 * links, down to the first missing one. After any change there, it follows the path again. Where inotify misses
 * changes, it also does so after `pollInterval`.
 */
export function createPathWatcher(mounts: MountWatcher, pollInterval = 2000): Files['watch'] {
  return (path, changed, signal) => {
    /** This is a function, because TypeScript would assume that the value cannot change during a wait. */
    const isAborted = () => signal.aborted;
    const watchers = new Map<string, FSWatcher>();
    /** The watches that the latest walk needs, and whether inotify may miss a change on that path. */
    let way = { keys: new Set<string>(), isSilent: false };
    let timer: NodeJS.Timeout | undefined;

    const walk = oneAtATime(async () => {
      clearTimeout(timer);
      if (isAborted()) return;
      way = { keys: new Set(), isSilent: false };
      await followPath(path, step).catch(pollAfterError);
      closeUnused();
      if (isAborted()) return;
      if (way.isSilent) timer = setTimeout(walk, pollInterval);
      // No event has reported the changes before the last folder was watched, so the caller must check now.
      changed();
    });

    /** Watches a folder before it reads an entry in it, so that no change falls between the two. */
    async function step(next: string): Promise<string> {
      await arm(dirname(next), basename(next)).catch(pollAfterError);
      return (await lstat(next)).isSymbolicLink() ? readlink(next) : '';
    }

    async function arm(folder: string, name: string): Promise<void> {
      const { dev, ino } = await stat(folder);
      // The key includes the inode, because a folder that was replaced or mounted over needs a new watch.
      const key = `${dev}:${ino}:${folder}:${name}`;
      way.keys.add(key);
      const { type } = await statfs(folder).catch(() => ({ type: 0 }));
      const isSilent = silentTypes.has(type >>> 0);
      way.isSilent ||= isSilent;
      if (isSilent || isAborted() || watchers.has(key)) return;
      const watcher = watchFolder(folder, (_event, about) => {
        if (about === basename(folder)) {
          // The watched folder itself was moved or removed, and a new folder in its place may get the same inode.
          watcher.close();
          if (watchers.get(key) === watcher) watchers.delete(key);
        } else if (about !== null && about !== name && name !== '*') return;
        walk();
      });
      watchers.set(key, watcher);
      watcher.on('error', walk);
    }

    /**
     * Switches to polling after an error. No event says when the server of a file system is back, or when inotify
     * watches are available again (ENOSPC).
     */
    function pollAfterError(error: unknown): void {
      way.isSilent ||= !isAbsence(error);
    }

    function closeUnused(): void {
      clearTimeout(timer);
      for (const [key, watcher] of watchers) {
        if (way.keys.has(key) && !isAborted()) continue;
        watcher.close();
        watchers.delete(key);
      }
    }

    if (isAborted()) return;
    mounts.listen(walk, signal);
    signal.addEventListener('abort', closeUnused, { once: true });
    walk();
  };
}

/**
 * findmnt does not say when it has begun to listen. So muster reports a possible change after these delays, to cover
 * that gap.
 */
const notifyAnywayAfter = [1000, 4000];
/**
 * If findmnt is missing or dies, muster starts it again after this time, and checks the paths as if a mount had
 * changed.
 */
const startAgainAfter = 2000;

type MountWatcher = { readonly listen: Files['watchMounts'] };
type Needed = Pick<Ports, 'clock' | 'commands'>;

/**
 * inotify says nothing when something is mounted over a watched folder. Node cannot wait for the POLLPRI that the
 * kernel raises on mountinfo, but findmnt (util-linux) can. One runs for all paths, while any is watched.
 */
export function createMountWatcher(ports: Needed = { clock: systemClock, commands: hostCommands }): MountWatcher {
  const listeners = new Set<() => void>();
  const notify = (): void => [...listeners].forEach(changed => changed());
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

async function followMounts({ clock, commands }: Needed, notify: () => void, signal: AbortSignal): Promise<void> {
  // A drop-in with ReadWritePaths= gives muster its own table of mounts, which a remount outside does not change.
  const table = isInSandbox() ? ['--tab-file=/proc/1/mountinfo'] : [];
  const notifyAnyway = async (until: AbortSignal) => {
    for (const delay of notifyAnywayAfter) await clock.sleep(delay, until).then(notify, ignoreAbort(until));
  };

  while (!signal.aborted) {
    const over = new AbortController();
    void notifyAnyway(AbortSignal.any([signal, over.signal]));
    await commands.follow(
      ['findmnt', '--poll', ...table, '--noheadings', '--raw', '--output', 'TARGET'],
      notify,
      signal,
    );
    over.abort();
    await clock.sleep(startAgainAfter, signal);
    notify();
  }
}
