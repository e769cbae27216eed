/** Lets monitoring run another project's program once a day, and when its inputs or the installed packages change. */
import { hash } from 'node:crypto';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { FileSystemPort } from '../../system/ports.ts';
import type { PrerequisiteForecastContext } from './prerequisites/prerequisite-forecast.ts';

export interface DailyCacheRequest<Answer> {
  readonly key: string;
  /** The files that the program reads. A folder counts as changed when a name in it comes or goes. */
  readonly paths: readonly string[];
  /** The inputs that are no files, as JSON. Only their digest is stored. */
  readonly values?: unknown;
  /** Such an answer is not reused, so that any repair ends the alarm. */
  readonly isAlarm: (answer: Answer) => boolean;
}

interface Entry<Answer> {
  readonly digest: string;
  readonly expiresAt: Milliseconds;
  readonly answer?: Answer;
  /** True if the last answer that the program has given was an alarm. */
  readonly wasAlarm: boolean;
  /** The time-outs in a row with these inputs. */
  readonly timeouts: number;
}

const day: Milliseconds = 86_400_000;
/** A time-out may stem from a busy moment, but some programs never finish. */
const retryDelays: readonly Milliseconds[] = [0, 600_000, 3_600_000, 21_600_000];
/** Only an answer clears an alarm, so muster retries sooner while there is one. */
const maxDelayAfterAlarm: Milliseconds = 600_000;

/** A mere query of rpm touches the other files of its folder. */
const packageDatabases = [
  '/var/lib/dpkg/status',
  '/var/lib/rpm/rpmdb.sqlite',
  '/var/lib/rpm/Packages',
  '/var/lib/rpm/Packages.db',
];

/**
 * `run` returns JSON, or undefined for the time-out of a program that may never finish. Nothing is kept if it throws. A
 * thorough forecast always runs it, and so brings monitoring up to date.
 */
export async function runWithDailyCache<Answer>(
  { key, paths, values, isAlarm }: DailyCacheRequest<NonNullable<Answer>>,
  { ports: { files, clock }, isThorough }: Pick<PrerequisiteForecastContext, 'ports' | 'isThorough'>,
  run: () => Promise<Answer>,
): Promise<Answer> {
  const path = `/run/muster/answer-${hash('sha256', key).slice(0, 16)}.json`;
  const changes = await Promise.all([...paths, ...packageDatabases].map(input => readFileChangeTime(input, files)));
  const digest = hash('sha256', JSON.stringify([paths, changes, values]));
  const earlier = await readEntry<Answer>(path, files).catch(logError);
  const isSame = earlier?.digest === digest;
  if (isSame && !isThorough && clock.now() < earlier.expiresAt) return earlier.answer as Answer;

  const answer = await run();
  const earlierTimeouts = isSame ? earlier.timeouts : 0;
  const state =
    answer === undefined || answer === null
      ? { wasAlarm: earlier?.wasAlarm ?? false, timeouts: earlierTimeouts + 1 }
      : { wasAlarm: isAlarm(answer), timeouts: 0 };
  const entry: Entry<Answer> = { ...state, digest, answer, expiresAt: clock.now() + computeLifetime(state) };
  await files.write(path, JSON.stringify(entry), 0o600).catch(logError);
  return answer;
}

function computeLifetime({ wasAlarm, timeouts }: Pick<Entry<unknown>, 'wasAlarm' | 'timeouts'>): Milliseconds {
  if (timeouts === 0) return wasAlarm ? 0 : day;
  const delay = retryDelays[timeouts - 1] ?? day;
  return wasAlarm ? Math.min(delay, maxDelayAfterAlarm) : delay;
}

async function readEntry<Answer>(path: string, files: FileSystemPort): Promise<Entry<Answer> | undefined> {
  const text = await files.read(path);
  return text === undefined ? undefined : (JSON.parse(text) as Entry<Answer>);
}

/** Returns the time of the last change of a path or of its link's target, or 0 if it is missing. */
export async function readFileChangeTime(path: string, files: FileSystemPort): Promise<Milliseconds> {
  const entry = await files.entry(path);
  if (entry?.type !== 'symlink') return entry?.changedAt ?? 0;
  const real = await files.realPath(path);
  return real === undefined ? 0 : Math.max(entry.changedAt, (await files.entry(real))?.changedAt ?? 0);
}
