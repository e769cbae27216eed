import { basename, dirname } from 'node:path';
import { emptyFileSystem } from '../../../src/commands/rehearse/fake-checks.ts';
import type { Clock, FileSystemPort } from '../../../src/system/ports.ts';
import { fileEntry } from '../../support/file-entry.ts';

export interface MemoryStores {
  readonly files: FileSystemPort;
  /** The text of a file by its whole path. */
  text(path: string): string | undefined;
  put(path: string, text: string): void;
  /** All files by their whole path. */
  names(): string[];
  /** From now on whatever is asked about the folder fails. */
  fail(folder: string, message: string): void;
}

/** Folders of muster's own, in memory. */
export function memoryStores(
  clock: Clock,
  written: (path: string, text: string) => void = () => undefined,
): MemoryStores {
  const files = new Map<string, { readonly text: string; readonly modifiedMs: number }>();
  const broken = new Map<string, string>();
  const watches = new Map<string, Set<() => void>>();
  const put = (path: string, text: string) => {
    files.set(path, { text, modifiedMs: clock.wallTime().getTime() + files.size / 1000 });
    written(path, text);
    for (const changed of watches.get(path) ?? []) queueMicrotask(changed);
  };
  const attempt = <Value>(path: string, work: () => Value) =>
    Promise.resolve().then(() => {
      const message = broken.get(path) ?? broken.get(dirname(path));
      if (message !== undefined) throw new Error(message);
      return work();
    });
  return {
    put,
    text: path => files.get(path)?.text,
    names: () => [...files.keys()].toSorted(),
    fail: (folder, message) => void broken.set(folder, message),
    files: {
      ...emptyFileSystem,
      list: folder =>
        attempt(folder, () => [...files.keys()].filter(path => dirname(path) === folder).map(path => basename(path))),
      entry: path => attempt(path, () => files.get(path) && fileEntry(files.get(path)?.modifiedMs)),
      read: (path, limit = 2 ** 20) => attempt(path, () => files.get(path)?.text.slice(0, limit)),
      write: (path, text) => attempt(path, () => put(path, text)),
      remove: path => attempt(path, () => void files.delete(path)),
      watch(path, changed, signal) {
        const listeners = watches.get(path) ?? new Set();
        watches.set(path, listeners.add(changed));
        signal.addEventListener('abort', () => listeners.delete(changed), { once: true });
        queueMicrotask(changed);
      },
    },
  };
}
