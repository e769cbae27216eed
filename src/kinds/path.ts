/** `path: PATH`: it exists, with `type:` as that type, or with `absent: true` it does not. Lives on inotify. */
import * as z from 'zod/mini';
import { ignoreAbort, lookAgain, oneAtATime, timedOut, within, type OneAtATime } from '../lib/async.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { noted } from '../lib/schema.ts';
import { messageOf } from '../lib/words.ts';
import type { Files, FileType, Ports } from '../ports.ts';
import { simplifyPath } from '../systemd/unit-name.ts';
import { withHint, type Condition, type Kind, type Observation } from './condition.ts';
import { absolutePathPattern, expression, matches } from './fields.ts';
import { onceLater } from './poll.ts';

// `count:` of `device` and `path`: the path is a pattern, and that many of its matches must be met.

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

const types = ['file', 'directory', 'socket', 'fifo', 'block', 'character'] as const satisfies FileType[];

export interface PathSettings {
  readonly path: string;
  readonly absent: boolean;
  /** Links are followed. */
  readonly type: (typeof types)[number] | undefined;
  /** A regular expression that the text of the file has to match. */
  readonly contains?: string | undefined;
  readonly count?: number | undefined;
}

/** Of a file with `contains`. */
const mostRead = 1024 * 1024;

export function absolutePath(example: string): z.ZodMiniType<string> {
  return z.pipe(
    noted(
      z.string({ error: `must be a path from the root, such as \`${example}\`` }).check(
        z.refine(text => simplifyPath(text) !== undefined, {
          error: issue =>
            `\`${String(issue.input).slice(0, 60)}\` must be a path from the root without \`..\`, such as \`${example}\``,
        }),
      ),
      { pattern: absolutePathPattern, examples: [example] },
    ),
    z.transform(text => simplifyPath(text) ?? text),
  );
}

const schema = z.pipe(
  z
    .strictObject({
      path: absolutePath('/srv/data/.ready'),
      absent: noted(z._default(z.boolean(), false), {
        description: '`true`: the path must not exist',
      }),
      type: noted(
        z.optional(z.enum(types, { error: `must be one of ${types.map(type => `\`${type}\``).join(', ')}` })),
        { description: 'what the path must be; muster follows links' },
      ),
      contains: noted(z.optional(expression('^ready$')), {
        description: 'a regular expression for the text of the file',
        examples: ['^ready$'],
      }),
      count: countField,
    })
    .check(
      z.refine(({ path, count }) => count === undefined || path.includes('*'), needsPattern),
      z.refine(({ absent, count }) => !absent || count === undefined, {
        path: ['absent'],
        error: 'does not work with `count`: write `not: { path: PATTERN, count: 1 }`',
      }),
      z.refine(({ absent, type, contains }) => contains === undefined || (!absent && (type ?? 'file') === 'file'), {
        path: ['contains'],
        error: 'only a file that is there contains anything: leave out `contains`, `type` or `absent`',
      }),
      z.refine(({ absent, type }) => !(absent && type !== undefined), {
        path: ['type'],
        error: 'a path that must be absent has no type: leave out `type` or `absent`',
      }),
    ),
  z.transform((given): PathSettings => ({ ...given, type: given.type })),
);

export const path: Kind<PathSettings> = {
  key: 'path',
  metWhen: 'the path exists, or with `absent: true` does not',
  polled: false,
  schema,
  describe: ({ path, absent, type, contains, count }) =>
    `path ${describePattern(path, count)}${absent ? ' absent' : ''}${type ? ` (${type})` : ''}${contains === undefined ? '' : ` with ${shown(contains)}`}`,
  condition: (settings, _polling, ports) => pathCondition(settings, ports),
};

/** How long a disk or network file system may take before muster reports that it does not answer. */
const patience: Milliseconds = 5000;

/** Used after a failed check. */
const retryAfter: Milliseconds = 2000;

function pathCondition(settings: PathSettings, { files, clock }: Pick<Ports, 'files' | 'clock'>): Condition {
  /** A check that hangs blocks a thread of this process, so there is never a second one. */
  let hanging: Promise<Observation> | undefined;
  let lookNow: OneAtATime | undefined;
  const paths = pathsOf(settings.path, settings.count, files);
  const look = async (signal: AbortSignal): Promise<Observation> => {
    const looking = hanging ?? paths.observe(path => observe({ ...settings, path }, files));
    const seen = await within(looking, patience, clock, signal);
    if (seen !== timedOut) return seen;
    hanging ??= looking.finally(() => {
      hanging = undefined;
      lookNow?.();
    });
    return silent(settings);
  };
  return {
    look,
    watch(tell, signal) {
      let told = false;
      const retry = onceLater(() => lookNow?.(), retryAfter, clock, signal);
      lookNow = oneAtATime(async () => {
        // It is known to hang. Its answer calls this function again.
        if (told && hanging) return;
        const observation = await look(signal).catch(ignoreAbort(signal));
        if (!observation || signal.aborted) return;
        told = true;
        tell(observation);
        // An error may end without an event.
        if (observation.status === 'unknown' && !hanging) retry();
      });
      const changed = lookNow;
      paths.watch((path, until) => files.watch(path, changed, until), signal);
      lookNow();
    },
    freshFor: undefined,
    catchUp: () => lookAgain(lookNow),
  };
}

async function observe(settings: PathSettings, files: Files): Promise<Observation> {
  try {
    const { path, contains } = settings;
    const found = await files.type(path);
    // Only files are read, because a pipe or a device could block the reader forever.
    if (contains === undefined || found !== 'file') return judge(settings, found);
    const text = await files.read(path, mostRead);
    return text === undefined ? judge(settings, undefined) : judgeText(path, contains, text);
  } catch (error) {
    const why = messageOf(error);
    return { status: 'unknown', reason: `${settings.path} cannot be checked: ${why}` };
  }
}

function silent({ path }: PathSettings): Observation {
  return {
    status: 'unknown',
    reason: `${path} did not answer within ${formatDuration(patience)}`,
    hint: 'its disk or network file system hangs; see: findmnt; journalctl -k',
  };
}

function judgeText(path: string, contains: string, text: string): Observation {
  if (matches(contains, text)) return { status: 'met', reason: `${path} exists and matches ${shown(contains)}` };
  return { status: 'unmet', reason: `${path} exists, but does not match ${shown(contains)}` };
}

function shown(contains: string): string {
  return `/${contains.length > 40 ? `${contains.slice(0, 39)}…` : contains}/`;
}

function judge({ path, absent, type, contains }: PathSettings, found: FileType | undefined): Observation {
  if (absent) {
    if (found === undefined) return { status: 'met', reason: `${path} does not exist` };
    return { status: 'unmet', reason: `${path} still exists (${found})` };
  }
  if (found === undefined) return { status: 'unmet', reason: `${path} does not exist` };
  const wanted = contains === undefined ? type : 'file';
  if (wanted === undefined || wanted === found) return { status: 'met', reason: `${path} exists (${found})` };
  return {
    status: 'unmet',
    reason: `${path} is a ${found}, not a ${wanted}`,
    hint: `replace it${contains !== undefined ? '' : `, or set \`type: ${found}\``}`,
  };
}
