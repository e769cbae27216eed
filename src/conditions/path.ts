/** `path: PATH`: it exists, with `type:` as that type, or with `absent: true` it does not. Lives on inotify. */
import * as z from 'zod/mini';
import { absolutePathPattern } from './patterns.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { timedOut, within } from '../lib/race.ts';
import { noted } from '../lib/schema-notes.ts';
import { simplifyPath } from '../systemd/unit-name.ts';
import { lookAgain, oneAtATime, type OneAtATime } from '../lib/one-at-a-time.ts';
import { onceLater } from './once-later.ts';
import { countField, describePattern, needsPattern, pathsOf } from './path-pattern.ts';
import { ignoreAbort } from './until-aborted.ts';
import { expression, matches } from './expression.ts';
import type { Condition, Kind, Observation } from './condition.ts';
import type { Files, FileType, Ports } from '../ports.ts';
import { messageOf } from '../lib/message-of.ts';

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
