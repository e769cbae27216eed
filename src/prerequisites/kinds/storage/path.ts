/**
 * `path: PATH` is met when the path exists, and has the `type:` if one is given. With `absent: true`, it must not
 * exist. muster follows inotify.
 */
import * as z from 'zod/mini';
import { rerunAndWait, timedOut, withStallTimeout, type CoalescedTask } from '../../../lib/async.ts';
import { formatDuration, type Milliseconds } from '../../../lib/duration.ts';
import { annotateSchema } from '../../../lib/zod-helpers.ts';
import type { FileSystemPort, Ports } from '../../../system/ports.ts';
import { met, unknown, unmet, type Condition, type Observation } from '../../condition.ts';
import { createRecheckHandler, defineEventDrivenKind } from '../../shared/event-driven.ts';
import {
  addCrossFieldRules,
  defineAbsolutePathField,
  defineContainsField,
  defineEnumField,
  defineOptionalField,
  matchesMultilineRegex,
  truncateWithEllipsis,
} from '../../shared/fields.ts';
import {
  countNeedsGlobMessage,
  createPathChecker,
  formatGlobWithCount,
  globCountField,
  type PathReader,
} from '../../shared/path-pattern.ts';
import { concealSecretSettings, revealSecretSettings } from '../../shared/secrets.ts';

/** muster reads at most this many bytes of a file for `contains`. */
const maxReadBytes = 1024 * 1024;
/** A disk or network file system may be silent this long before muster reports that it does not answer. */
const stallTimeoutMs: Milliseconds = 5000;
export const hangingPathHint = 'its disk or network file system hangs; see: findmnt; journalctl -k';

const fileType = defineEnumField(['file', 'directory', 'socket', 'fifo', 'block', 'character']);
const fields = z.strictObject({
  path: defineAbsolutePathField('/srv/data/.ready'),
  absent: annotateSchema(z._default(z.boolean(), false), { description: '`true`: the path must not exist' }),
  type: defineOptionalField(fileType, 'what the path must be; muster follows links'),
  contains: defineContainsField('the text of the file', '^ready$'),
  count: globCountField,
});
type Settings = z.infer<typeof fields>;

export const pathKind = defineEventDrivenKind({
  key: 'path',
  metWhen: 'the path exists, or with `absent: true` does not',
  schema: addCrossFieldRules(fields, ({ path, absent, type, contains, count }, refuse) => {
    if (count !== undefined && !path.includes('*')) refuse('count', countNeedsGlobMessage);
    if (count !== undefined && absent)
      refuse('absent', 'does not work with `count`: write `not: { path: PATTERN, count: 1 }`');
    if (contains !== undefined && (absent || (type ?? 'file') !== 'file'))
      refuse('contains', 'only a file that is there contains anything: leave out `contains`, `type` or `absent`');
    if (absent && type) refuse('type', 'a path that must be absent has no type: leave out `type` or `absent`');
  }),
  describe({ path, absent, type, contains, count }) {
    const words = ['path', formatGlobWithCount(path, count)];
    if (absent) words.push('absent');
    if (type) words.push(`(${type})`);
    if (contains !== undefined) words.push(`with /${truncateWithEllipsis(contains, 40)}/`);
    return words.join(' ');
  },
  conceal: settings => (settings.contains === undefined ? settings : concealSecretSettings(settings)),
  simulateResults: ({ path, absent, type = 'file' }) =>
    absent
      ? [`${path} does not exist`, unmet(`${path} still exists (${type})`)]
      : [`${path} exists (${type})`, unmet(`${path} does not exist`)],
  condition: createPathCondition,
});

function createPathCondition(settings: Settings, { files, clock }: Ports): Condition {
  /** The check that still hangs, as on a dead NFS server. A second one would only wait behind it. */
  let hanging: Promise<Observation> | undefined;
  let recheck: CoalescedTask | undefined;
  let answeredAt: Milliseconds = -Infinity;
  const reader = createNotifyingReader(files, () => (answeredAt = clock.now()));
  const paths = createPathChecker(settings.path, settings.count, reader, path => observe(path, settings, reader));

  const checkOnce = async (signal: AbortSignal): Promise<Observation> => {
    const checking = hanging ?? paths.check();
    const observation = await withStallTimeout(
      checking,
      { limit: stallTimeoutMs, progressAt: () => answeredAt },
      clock,
      signal,
    );
    if (observation !== timedOut) return observation;

    hanging ??= checking.finally(() => {
      hanging = undefined;
      recheck?.();
    });

    return unknown(`${settings.path} did not answer within ${formatDuration(stallTimeoutMs)}`, hangingPathHint);
  };

  return {
    check: checkOnce,
    watch(report, signal) {
      let isFirst = true;
      const checkUnlessHanging = () => {
        // While an earlier check hangs on the file system, muster skips this one, because it has already reported the
        // hang. A new check follows when the hanging one returns.
        if (hanging && !isFirst) return Promise.resolve(undefined);
        isFirst = false;
        return checkOnce(signal);
      };

      const needsRetry = ({ status }: Observation) => status === 'unknown' && !hanging;
      const changed = createRecheckHandler({ check: checkUnlessHanging, report, needsRetry }, clock, signal);
      recheck = changed;
      paths.watchEach((path, until) => files.watch(path, changed, until), signal);
      recheck();
    },
    catchUp: () => rerunAndWait(recheck),
  };
}

function createNotifyingReader(files: FileSystemPort, onAnswer: () => void): PathReader {
  const notify = <Answer>(answer: Answer): Answer => {
    onAnswer();
    return answer;
  };
  return {
    list: path => files.list(path).then(notify),
    type: path => files.type(path).then(notify),
    read: (...args) => files.read(...args).then(notify),
  };
}

async function observe(path: string, settings: Settings, files: PathReader): Promise<Observation> {
  const { absent, type, contains } = settings;
  const found = await files.type(path);
  if (found === undefined) return absent ? met(`${path} does not exist`) : unmet(`${path} does not exist`);
  if (absent) return unmet(`${path} still exists (${found})`);
  if (contains === undefined) {
    if (type === undefined || type === found) return met(`${path} exists (${found})`);
    return unmet(`${path} is a ${found}, not a ${type}`, `replace it, or set \`type: ${found}\``);
  }

  // Only files are read, because a pipe or a device could block the reader forever.
  if (found !== 'file') return unmet(`${path} is a ${found}, not a file`, 'replace it');

  const text = await files.read(path, maxReadBytes);
  if (text === undefined) return unmet(`${path} does not exist`);
  if (matchesMultilineRegex(revealSecretSettings(settings).contains ?? contains, text))
    return met(`${path} exists and matches /${truncateWithEllipsis(contains, 40)}/`);
  return unmet(`${path} exists, but does not match /${truncateWithEllipsis(contains, 40)}/`);
}
