/** Keeps each alarm until its check has finished and cleared it, so that a busy node does not look repaired. */
import { logError } from '../lib/debug-log.ts';
import type { Obstacle } from '../messages/findings.ts';
import type { Files } from '../ports.ts';
import { isFinding, isReason, isUnfinished, type Checked, type Result } from './result.ts';

type Topic = 'boot' | 'cluster' | 'needs';
type BySubject<Alarm> = Partial<Record<string, readonly Alarm[]>>;

interface Update<Alarm> {
  readonly subject: string;
  readonly raised: readonly Alarm[];
  readonly stands: (earlier: Alarm) => boolean;
}

export interface FoundObstacles {
  readonly subject: string;
  readonly obstacles: readonly Obstacle[];
  readonly isFinished: boolean;
}

export function alarmsPath(topic: Topic): string {
  return `/run/muster/alarms-${topic}.json`;
}

/** Adds to each check of the next boot the earlier alarms that it has not cleared. */
export async function withStandingAlarms(checked: readonly Checked[], files: Files): Promise<Checked[]> {
  const updates = checked.map((check): Update<Result> => ({
    subject: check.subject,
    // Who starts the cluster decides which reasons are alarms, so a time-out must not change that either.
    raised: check.results.filter(result => isReason(result) || 'startedBy' in result),
    stands: earlier => isLeftOpen(earlier, check) && !check.results.some(result => replaces(result, earlier)),
  }));
  const standing = await updateAlarms('boot', updates, files);
  return checked.map(check => {
    const earlier = (standing[check.subject] ?? []).map(result => (isFinding(result) ? markAsEarlier(result) : result));
    return { ...check, results: [...check.results, ...earlier] };
  });
}

/** Returns the earlier obstacles of those checks of the running node that have not finished. */
export async function standingObstacles(
  topic: Topic,
  found: readonly FoundObstacles[],
  files: Files,
): Promise<Obstacle[]> {
  const updates = found.map(({ subject, obstacles, isFinished }): Update<Obstacle> => ({
    subject,
    raised: obstacles,
    stands: earlier => !isFinished && !obstacles.some(({ code }) => code === earlier.code),
  }));
  const standing = await updateAlarms(topic, updates, files);
  return found.flatMap(({ subject }) => standing[subject] ?? []).map(markAsEarlier);
}

function isLeftOpen(earlier: Result, check: Checked): boolean {
  if (isUnfinished(check)) return true;
  const openParts = check.results.filter(result => 'interruption' in result).map(getPartName);
  return openParts.includes(undefined) || openParts.includes(getPartName(earlier));
}

function replaces(result: Result, earlier: Result): boolean {
  if (!isFinding(result) || !isFinding(earlier)) return 'startedBy' in result && 'startedBy' in earlier;
  if (getPartName(result) === undefined) return result.message === earlier.message;
  return getPartName(result) === getPartName(earlier) && result.code === earlier.code;
}

function getPartName(result: Result): string | undefined {
  if ('part' in result) return result.part;
  return 'prerequisite' in result ? result.prerequisite : undefined;
}

function markAsEarlier<Alarm extends { readonly message: string }>(alarm: Alarm): Alarm {
  return { ...alarm, message: `${alarm.message} (found earlier; the last check did not finish)` };
}

/** Stores the alarms of now, and returns the earlier ones that stand. On a sound node it writes nothing. */
async function updateAlarms<Alarm>(
  topic: Topic,
  updates: readonly Update<Alarm>[],
  files: Files,
): Promise<BySubject<Alarm>> {
  const stored = (await readAlarms<Alarm>(topic, files).catch(logError)) ?? {};
  const standing: BySubject<Alarm> = {};
  const current: BySubject<Alarm> = {};
  for (const { subject, raised, stands } of updates) {
    const kept = stored[subject]?.filter(stands) ?? [];
    standing[subject] = kept;
    if (raised.length + kept.length > 0) current[subject] = [...raised, ...kept];
  }

  const text = JSON.stringify(current);
  // Alarms quote files that only root can read.
  if (text !== JSON.stringify(stored)) await files.write(alarmsPath(topic), text, 0o600).catch(logError);
  return standing;
}

async function readAlarms<Alarm>(topic: Topic, files: Files): Promise<BySubject<Alarm>> {
  const stored = JSON.parse((await files.read(alarmsPath(topic), Infinity)) ?? '{}') as BySubject<Alarm>;
  return Object.values(stored).every(Array.isArray) ? stored : {};
}
