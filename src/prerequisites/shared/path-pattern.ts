/**
 * Implements `count:` for `device` and `path` prerequisites. With it, the path is a pattern such as `/dev/mapper/*`,
 * and at least that many matching paths must pass the check.
 */
import * as z from 'zod/mini';
import { annotateSchema } from '../../lib/zod-helpers.ts';
import type { FileSystemPort } from '../../system/ports.ts';
import { createErrorToUnknownHandler, met, unknown, unmet, type Observation } from '../condition.ts';

/** muster considers at most this many paths that match a `*` pattern, because each needs its own inotify watch. */
export const maxGlobMatches = 5000;

export const globCountField = annotateSchema(z.optional(z.int().check(z.gte(1), z.lte(maxGlobMatches))), {
  description: 'makes the path a pattern, in which `*` stands for any part of a name; at least this many must match',
});

export const countNeedsGlobMessage = 'needs a pattern: write `*` for the part of the name that differs';

export type PathReader = Pick<FileSystemPort, 'list' | 'type' | 'read'>;

/** Names a path, or a pattern with its count: `60 of /dev/mapper/*`. */
export function formatGlobWithCount(path: string, count: number | undefined): string {
  return count === undefined ? path : `${count} of ${path}`;
}

/**
 * The functions with which a `path` or `device` prerequisite checks and watches its path, or all paths that match its
 * `*` pattern.
 */
interface PathChecker {
  readonly check: () => Promise<Observation>;
  /**
   * Calls `watchOne` for each path whose change could alter the result of the check. A path that ends in a `*`
   * component stands for all entries of that folder.
   */
  readonly watchEach: (watchOne: (path: string, signal: AbortSignal) => void, signal: AbortSignal) => void;
}

type Observe = (path: string) => Promise<Observation>;

export function createPathChecker(
  pattern: string,
  count: number | undefined,
  files: PathReader,
  observe: Observe,
): PathChecker {
  const checkOne = (path: string) => observe(path).catch(createErrorToUnknownHandler(`${path} cannot be checked`));
  if (count === undefined)
    return { check: () => checkOne(pattern), watchEach: (watchOne, signal) => watchOne(pattern, signal) };

  let updateWatches: ((paths: ReadonlySet<string>) => void) | undefined;
  const checkAll = async () => {
    const { listed, matches } = await expandPathGlob(pattern, files);
    updateWatches?.(new Set([...listed, ...matches]));
    return judgeMatches(pattern, count, await Promise.all(matches.map(checkOne)));
  };

  return {
    check: () => checkAll().catch(createErrorToUnknownHandler(`${pattern} cannot be checked`)),
    watchEach(watchOne, signal) {
      const watches = new Map<string, AbortController>();
      updateWatches = paths => {
        for (const [path, watch] of watches) {
          if (paths.has(path)) continue;
          watches.delete(path);
          watch.abort();
        }

        for (const path of paths) {
          if (signal.aborted || watches.has(path)) continue;
          const watch = new AbortController();
          watches.set(path, watch);
          watchOne(path, watch.signal);
        }
      };

      signal.addEventListener('abort', () => updateWatches?.(new Set()), { once: true });
    },
  };
}

export async function expandPathGlob(
  pattern: string,
  files: Pick<FileSystemPort, 'list'>,
): Promise<{ listed: string[]; matches: string[] }> {
  const listed: string[] = [];
  let matches = [''];

  for (const part of pattern.split('/').slice(1)) {
    const below = matches.map(async folder => {
      if (!part.includes('*')) return [`${folder}/${part}`];
      listed.push(`${folder}/*`);
      const names = (await files.list(folder || '/')) ?? [];
      return names.filter(name => matchesName(part, name)).map(name => `${folder}/${name}`);
    });
    matches = (await Promise.all(below)).flat().sort().slice(0, maxGlobMatches);
  }

  return { listed, matches };
}

/**
 * True if the file name matches the pattern. As in a shell, `*` does not match a leading dot. That keeps out the
 * temporary dot names under which udev first creates its links.
 */
function matchesName(pattern: string, name: string): boolean {
  const [first = '', ...middle] = pattern.split('*');
  const last = middle.pop() ?? '';
  if (!name.startsWith(first) || (first === '' && name.startsWith('.'))) return false;

  let rest = name.slice(first.length);
  for (const piece of middle) {
    if (!rest.includes(piece)) return false;
    rest = rest.slice(rest.indexOf(piece) + piece.length);
  }

  return rest.endsWith(last);
}

function judgeMatches(pattern: string, count: number, observations: readonly Observation[]): Observation {
  const {
    met: found = [],
    unknown: unchecked = [],
    unmet: wrong = [],
  } = Object.groupBy(observations, ({ status }) => status);
  const summary = `${pattern}: ${found.length} found, ${count} needed`;
  if (found.length >= count) return met(summary);
  const other = unchecked[0] ?? wrong[0];
  const reason = other ? `${summary}; ${other.reason}` : summary;
  const mayBeMet = found.length + unchecked.length >= count;
  return mayBeMet ? unknown(reason, other?.hint) : unmet(reason, other?.hint);
}
