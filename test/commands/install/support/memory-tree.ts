/** A file system in memory for what install writes and reads. Every change is told before it happens. */
import { createHash } from 'node:crypto';
import type { FileSystemPort } from '../../../../src/system/ports.ts';

interface MemoryFile {
  readonly text: string;
  readonly mode: number;
}

export interface MemoryTree extends FileSystemPort {
  readonly content: Map<string, MemoryFile>;
  /** Paths of `content` that are links to nothing. */
  readonly dangling: Set<string>;
  /** The folders that were empty when somebody asked to remove them. */
  readonly removedFolders: Set<string>;
  text(path: string): string | undefined;
  put(path: string, text: string, mode?: number): void;
}

export function memoryTree(onChange: (what: string) => void = () => undefined): MemoryTree {
  const content = new Map<string, MemoryFile>();
  const change = (what: string, apply: () => void): Promise<void> =>
    Promise.resolve().then(() => {
      onChange(what);
      apply();
    });
  const dangling = new Set<string>();
  const removedFolders = new Set<string>();
  const get = (path: string) => Promise.resolve(dangling.has(path) ? undefined : content.get(path));
  const unexpected = () => {
    throw new Error('not expected here');
  };
  return {
    content,
    dangling,
    removedFolders,
    text: path => content.get(path)?.text,
    put: (path, text, mode = 0o644) => void content.set(path, { text, mode }),
    digest: async path => {
      const file = await get(path);
      return file && { sha256: createHash('sha256').update(file.text).digest('hex'), mode: file.mode };
    },
    read: async path => (await get(path))?.text,
    realPath: async path => ((await get(path)) ? path : undefined),
    write: (path, text, mode = 0o644) => change(`write ${path}`, () => content.set(path, { text, mode })),
    copy: (from, to, mode) =>
      change(`copy ${from} ${to}`, () => {
        const source = content.get(from);
        if (!source) throw new Error(`ENOENT: ${from}`);
        content.set(to, { text: source.text, mode });
      }),
    remove: path => change(`remove ${path}`, () => content.delete(path)),
    removeFolder: path => {
      if (![...content.keys()].some(key => key.startsWith(`${path}/`))) removedFolders.add(path);
      return Promise.resolve();
    },
    syncFolder: path => change(`sync ${path}`, () => undefined),
    type: async path => ((await get(path)) ? 'file' : undefined),
    list: path => {
      const names = [...content.keys()].flatMap(key =>
        key.startsWith(`${path}/`) ? (key.slice(path.length + 1).split('/')[0] ?? []) : [],
      );
      return Promise.resolve(names.length === 0 ? undefined : [...new Set(names)]);
    },
    entry: path => {
      const file = content.get(path);
      const plain = { type: 'file', owner: 0, target: undefined, modifiedAt: 0, changedAt: 0 } as const;
      return Promise.resolve(file && { ...plain, mode: file.mode });
    },
    watch: unexpected,
    space: () => Promise.resolve(undefined),
    watchMounts: unexpected,
  };
}
