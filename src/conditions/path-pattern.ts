/** `count:` of `device` and `path`: the path is a pattern, and that many of its matches must be met. */
import * as z from 'zod/mini';
import { messageOf } from '../lib/message-of.ts';
import { noted } from '../lib/schema-notes.ts';
import type { Files } from '../ports.ts';
import type { Observation } from './condition.ts';
import { withHint } from './network-hint.ts';

/** Each match needs its own watch. */
const mostMatches = 5000;

export const countField = noted(z.optional(z.int().check(z.gte(1), z.lte(mostMatches))), {
  description: 'makes the path a pattern, in which `*` stands for any part of a name; at least this many must match',
});

export const needsPattern = {
  path: ['count'],
  error: 'needs a pattern: write `*` for the part of the name that differs',
};

/** `60 of /dev/mapper/*`. */
export function describePattern(path: string, count: number | undefined): string {
  return count === undefined ? path : `${count} of ${path}`;
}

type WatchOne = (path: string, signal: AbortSignal) => void;

/** One path, or the matches of a pattern. */
export interface Paths {
  observe(one: (path: string) => Promise<Observation>): Promise<Observation>;
  /** Calls `one` for each path that an observation depends on. A last name `*` stands for all names in its folder. */
  watch(one: WatchOne, signal: AbortSignal): void;
}

export function pathsOf(pattern: string, count: number | undefined, files: Pick<Files, 'list'>): Paths {
  if (count === undefined) return { observe: one => one(pattern), watch: (one, signal) => one(pattern, signal) };
  let follow: ((paths: ReadonlySet<string>) => void) | undefined;
  return {
    async observe(one) {
      try {
        const { listed, matches } = await expand(pattern, files);
        follow?.(new Set([...listed, ...matches]));
        return tally(pattern, count, await Promise.all(matches.map(one)));
      } catch (error) {
        return { status: 'unknown', reason: `${pattern} cannot be checked: ${messageOf(error)}` };
      }
    },
    watch(one, signal) {
      const watches = new Map<string, AbortController>();
      follow = paths => {
        for (const [path, watch] of watches) if (!paths.has(path) && watches.delete(path)) watch.abort();
        for (const path of paths) {
          if (signal.aborted || watches.has(path)) continue;
          const watch = new AbortController();
          watches.set(path, watch);
          one(path, watch.signal);
        }
      };
      signal.addEventListener('abort', () => follow?.(new Set()), { once: true });
    },
  };
}

async function expand(pattern: string, files: Pick<Files, 'list'>): Promise<{ listed: string[]; matches: string[] }> {
  const listed: string[] = [];
  let matches = [''];
  for (const part of pattern.split('/').slice(1)) {
    const below = matches.map(async folder => {
      if (!part.includes('*')) return [`${folder}/${part}`];
      listed.push(`${folder}/*`);
      const names = (await files.list(folder || '/')) ?? [];
      return names.filter(name => fits(part, name)).map(name => `${folder}/${name}`);
    });
    matches = (await Promise.all(below)).flat().sort().slice(0, mostMatches);
  }
  return { listed, matches };
}

/** As in a shell, `*` does not match a leading dot. udev makes its links under such names first. */
function fits(pattern: string, name: string): boolean {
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

function tally(pattern: string, count: number, seen: readonly Observation[]): Observation {
  const { met = [], unknown = [], unmet = [] } = Object.groupBy(seen, ({ status }) => status);
  const share = `${pattern}: ${met.length} found, ${count} needed`;
  if (met.length >= count) return { status: 'met', reason: share };
  const [other] = [...unknown, ...unmet];
  return {
    status: met.length + unknown.length >= count ? 'unknown' : 'unmet',
    reason: other ? `${share}; ${other.reason}` : share,
    ...withHint(other?.hint),
  };
}
