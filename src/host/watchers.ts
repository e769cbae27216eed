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
 * links, down to the first missing one. After any change there, it follows the path again. Where inotify does not tell
 * all, it also does so after `lookEvery`.
 */
export function createPathWatcher(mounts: MountWatcher, lookEvery = 2000): Files['watch'] {
  return (path, changed, signal) => {
    /** A function, because TypeScript would assume that the value cannot change during a wait. */
    const isOver = () => signal.aborted;
    const watchers = new Map<string, FSWatcher>();
    /** What the latest walk has found. */
    let way = { keys: new Set<string>(), isSilent: false };
    let timer: NodeJS.Timeout | undefined;

    const walk = oneAtATime(async () => {
      clearTimeout(timer);
      if (isOver()) return;
      way = { keys: new Set(), isSilent: false };
      await followPath(path, step).catch(doubt);
      closeUnused();
      if (isOver()) return;
      if (way.isSilent) timer = setTimeout(walk, lookEvery);
      // What happened before the last folder was armed has told nobody: look now.
      changed();
    });

    /** Arms a folder before it looks into it, so that no change falls between. */
    async function step(next: string): Promise<string> {
      await arm(dirname(next), basename(next)).catch(doubt);
      return (await lstat(next)).isSymbolicLink() ? readlink(next) : '';
    }

    async function arm(folder: string, name: string): Promise<void> {
      const { dev, ino } = await stat(folder);
      // With the inode: a folder that was replaced, or mounted over, needs a new watch.
      const key = `${dev}:${ino}:${folder}:${name}`;
      way.keys.add(key);
      const { type } = await statfs(folder).catch(() => ({ type: 0 }));
      const isSilent = silentTypes.has(type >>> 0);
      way.isSilent ||= isSilent;
      if (isSilent || isOver() || watchers.has(key)) return;
      const watcher = watchFolder(folder, (_event, about) => {
        if (about === basename(folder)) {
          // It was itself moved or removed, and one that is made in its place may get the same inode.
          watcher.close();
          if (watchers.get(key) === watcher) watchers.delete(key);
        } else if (about !== null && about !== name && name !== '*') return;
        walk();
      });
      watchers.set(key, watcher);
      watcher.on('error', walk);
    }

    /** No event says when the server of a file system is back, or this user has inotify watches again (ENOSPC). */
    function doubt(error: unknown): void {
      way.isSilent ||= !isAbsence(error);
    }

    function closeUnused(): void {
      clearTimeout(timer);
      for (const [key, watcher] of watchers) {
        if (way.keys.has(key) && !isOver()) continue;
        watcher.close();
        watchers.delete(key);
      }
    }

    if (isOver()) return;
    mounts.listen(walk, signal);
    signal.addEventListener('abort', closeUnused, { once: true });
    walk();
  };
}

/**
 * findmnt does not say when it has begun to listen: a change in that gap is found by telling anyway after these delays.
 */
const tellAnywayAfter = [1000, 4000];
/** Without findmnt, or when it dies: so often it is tried again, and paths are looked at as if a mount had changed. */
const startAgainAfter = 2000;

type MountWatcher = { readonly listen: Files['watchMounts'] };
type Needed = Pick<Ports, 'clock' | 'commands'>;

/**
 * inotify says nothing when something is mounted over a watched folder. Node cannot wait for the POLLPRI that the
 * kernel raises on mountinfo, but findmnt (util-linux) can. One runs for all paths, while any is watched.
 */
export function createMountWatcher(ports: Needed = { clock: systemClock, commands: hostCommands }): MountWatcher {
  const listeners = new Set<() => void>();
  const tell = (): void => [...listeners].forEach(changed => changed());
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
      followMounts(ports, tell, running.signal).catch(ignoreAbort(running.signal));
    },
  };
}

async function followMounts({ clock, commands }: Needed, tell: () => void, signal: AbortSignal): Promise<void> {
  // A drop-in with ReadWritePaths= gives muster its own table of mounts, which a remount outside does not change.
  const table = isInSandbox() ? ['--tab-file=/proc/1/mountinfo'] : [];
  const tellAnyway = async (until: AbortSignal) => {
    for (const delay of tellAnywayAfter) await clock.sleep(delay, until).then(tell, ignoreAbort(until));
  };
  while (!signal.aborted) {
    const over = new AbortController();
    void tellAnyway(AbortSignal.any([signal, over.signal]));
    await commands.follow(['findmnt', '--poll', ...table, '--noheadings', '--raw', '--output', 'TARGET'], tell, signal);
    over.abort();
    await clock.sleep(startAgainAfter, signal);
    tell();
  }
}
