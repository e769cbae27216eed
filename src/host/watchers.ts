/** Reports changes of paths and mounts. */
import { watch as watchFolder, type FSWatcher } from 'node:fs';
import { stat, statfs } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { oneAtATime } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { Files, Ports } from '../ports.ts';
import { systemClock } from './clock.ts';
import { hostCommands } from './commands.ts';
import { isAbsence, linkTarget, nodeView, partsOf } from './node-view.ts';

// Watches one path by inotify, even if it does not exist. It watches each folder of the path, and of the targets of its links, down to the first
// missing one. After any change there, it follows the path again.

const mostLinks = 40;

/** One folder on the way, and the name in it that matters. */
interface Step {
  readonly folder: string;
  readonly name: string;
}

/** Where inotify does not tell all: how often it is looked at. */
const lookEvery = 2000;

export function createPathWatcher(mounts: MountWatcher = createMountWatcher(), every = lookEvery): Files['watch'] {
  return (path, changed, signal) => {
    if (!signal.aborted) watchPath(resolve(path), { changed, signal, mounts, every });
  };
}

interface Listener {
  readonly changed: () => void;
  readonly signal: AbortSignal;
  readonly mounts: MountWatcher;
  readonly every: Milliseconds;
}

function watchPath(path: string, { changed, signal, mounts, every }: Listener): void {
  let timer: NodeJS.Timeout | undefined;
  const walk = oneAtATime(async () => {
    clearTimeout(timer);
    if (signal.aborted) return;
    armed.begin();
    await walkTo(path, armed.arm).catch(armed.doubt);
    armed.end();
    if (isOver(signal)) return;
    if (armed.silent) timer = setTimeout(walk, every);
    // What happened before the last folder was armed has told nobody: look now.
    changed();
  });
  const armed = createArmed(walk, signal);
  mounts.listen(walk, signal);
  signal.addEventListener(
    'abort',
    () => {
      clearTimeout(timer);
      armed.closeAll();
    },
    { once: true },
  );
  walk();
}

/** A function, because TypeScript would assume that the value cannot change during a wait. */
function isOver(signal: AbortSignal): boolean {
  return signal.aborted;
}

/** Calls `arm` for each folder before it looks into it, so that no change falls between. */
async function walkTo(path: string, arm: (step: Step) => Promise<void>): Promise<void> {
  let folder = '/';
  let links = 0;
  const names = partsOf(path);
  for (let name = names.shift(); name !== undefined && links <= mostLinks; name = names.shift()) {
    await arm({ folder, name });
    const target = await linkTarget(nodeView() + join(folder, name));
    if (target === undefined) return;
    if (target === '') {
      folder = join(folder, name);
    } else {
      links += 1;
      names.unshift(...partsOf(resolve(folder, target)));
      folder = '/';
    }
  }
}

/** The watches of one path. What a walk from `begin` to `end` did not arm again is closed. */
function createArmed(changed: () => void, signal: AbortSignal) {
  const watchers = new Map<string, FSWatcher>();
  const used = new Set<string>();
  let silent = false;

  function closeAllBut(kept: ReadonlySet<string>): void {
    for (const [key, watcher] of watchers) {
      if (kept.has(key)) continue;
      watcher.close();
      watchers.delete(key);
    }
  }

  /** What is not simply absent, such as a network file system whose server is away, tells nobody when it is back. */
  function doubt(error: unknown): void {
    silent ||= !isAbsence(error);
  }

  async function arm(step: Step): Promise<void> {
    const key = await keyOf(step).catch(doubt);
    if (key === undefined) return;
    used.add(key);
    if (await isSilentFileSystem(nodeView() + step.folder)) silent = true;
    else if (!isOver(signal) && !watchers.has(key)) open(key, step);
  }

  function open(key: string, { folder, name }: Step): void {
    try {
      const watcher = watchFolder(nodeView() + folder, (_event, about) => {
        if (about === basename(folder)) {
          // It was itself moved or removed, and one that is made in its place may get the same inode.
          watcher.close();
          if (watchers.get(key) === watcher) watchers.delete(key);
        } else if (about !== null && about !== name && name !== '*') return;
        changed();
      });
      watchers.set(key, watcher);
      watcher.on('error', changed);
    } catch (error) {
      // Above all ENOSPC: this user has no inotify watches left.
      doubt(error);
    }
  }

  return {
    begin(): void {
      used.clear();
      silent = false;
    },
    arm,
    doubt,
    end: (): void => closeAllBut(signal.aborted ? new Set() : used),
    closeAll: (): void => closeAllBut(new Set()),
    /** Inotify does not tell all that happens on the way: it is looked at from time to time. */
    get silent(): boolean {
      return silent;
    },
  };
}

/** With the inode: a folder that was replaced, or mounted over, needs a new watch. */
async function keyOf({ folder, name }: Step): Promise<string> {
  const { dev, ino } = await stat(nodeView() + folder);
  return `${dev}:${ino}:${folder}:${name}`;
}

// Tells of changed mounts: inotify says nothing when something is mounted over a watched folder. Node cannot wait for the
// POLLPRI that the kernel raises on mountinfo, but findmnt (util-linux) can; one for all paths, while any is watched.

/** findmnt does not say when it has begun to listen: a change in that gap is found by telling anyway after these delays. */
const tellAnywayAfter = [1000, 4000];
/** Without findmnt, or when it dies: so often it is tried again, and paths are looked at as if a mount had changed. */
const startAgainAfter = 2000;

interface MountWatcher {
  /** Calls back whenever a mount may have changed, until abort. */
  listen(changed: () => void, signal: AbortSignal): void;
}

type Needed = Pick<Ports, 'clock' | 'commands'>;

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
      void followMounts(ports, tell, running.signal);
    },
  };
}

async function followMounts({ clock, commands }: Needed, tell: () => void, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const over = new AbortController();
    void tellAnyway(clock, tell, AbortSignal.any([signal, over.signal]));
    await commands.follow(pollArgv(nodeView()), tell, signal);
    over.abort();
    if (await isAborted(clock, startAgainAfter, signal)) return;
    tell();
  }
}

/** In muster's sandbox a remount outside changes nothing: there the table of process 1 is followed. */
function pollArgv(view: string): string[] {
  const table = view === '' ? [] : [`--tab-file=${view}/proc/1/mountinfo`];
  return ['findmnt', '--poll', ...table, '--noheadings', '--raw', '--output', 'TARGET'];
}

async function tellAnyway(clock: Ports['clock'], tell: () => void, signal: AbortSignal): Promise<void> {
  for (const delay of tellAnywayAfter) {
    if (await isAborted(clock, delay, signal)) return;
    tell();
  }
}

/** Waits; true when the wait ended by the abort. */
async function isAborted(clock: Ports['clock'], delay: Milliseconds, signal: AbortSignal): Promise<boolean> {
  await clock.sleep(delay, signal).catch(() => undefined);
  return signal.aborted;
}

// File systems that tell inotify nothing of what others than this machine's programs do there.

/** Magic numbers of statfs(2): network and cluster file systems (others write there), and those the kernel itself fills. */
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

async function isSilentFileSystem(folder: string): Promise<boolean> {
  try {
    const { type } = await statfs(folder);
    return silentTypes.has(type >>> 0);
  } catch {
    return false;
  }
}
