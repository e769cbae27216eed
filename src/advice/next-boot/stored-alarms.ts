/** Keeps each alarm until its check has finished and cleared it, so that a busy node does not look repaired. */
import { logError } from '../../lib/debug-log.ts';
import type { ClusterObstacle } from '../../lib/messages/findings/findings.ts';
import type { FileSystemPort } from '../../system/ports.ts';
import {
  isCheckUnfinished,
  isFinding,
  predictsBootFailure,
  type CheckReport,
  type CheckResultItem,
} from '../checks/result.ts';

type Topic = 'boot' | 'cluster' | 'needs';
type BySubject<Alarm> = Partial<Record<string, readonly Alarm[]>>;

interface Update<Alarm> {
  readonly subject: string;
  readonly raised: readonly Alarm[];
  readonly stands: (earlier: Alarm) => boolean;
}

export interface ObstacleCheckResult {
  readonly subject: string;
  readonly obstacles: readonly ClusterObstacle[];
  readonly isFinished: boolean;
}

export function getStoredAlarmsPath(topic: Topic): string {
  return `/run/muster/alarms-${topic}.json`;
}

/** Adds to each check of the next boot the earlier alarms that it has not cleared. */
export async function storeAndCarryOverAlarms(
  checked: readonly CheckReport[],
  files: FileSystemPort,
): Promise<CheckReport[]> {
  const updates = checked.map((check): Update<CheckResultItem> => ({
    subject: check.subject,
    // Who starts the cluster decides which reasons are alarms, so a time-out must not change that either.
    raised: check.results.filter(result => predictsBootFailure(result) || 'startedBy' in result),
    stands: earlier => isLeftOpen(earlier, check) && !check.results.some(result => replaces(result, earlier)),
  }));
  const standing = await updateAlarms('boot', updates, files);
  return checked.map(check => {
    const earlier = (standing[check.subject] ?? []).map(result => (isFinding(result) ? markAsEarlier(result) : result));
    return { ...check, results: [...check.results, ...earlier] };
  });
}

/** Returns the earlier obstacles of those checks of the running node that have not finished. */
export async function storeAndCarryOverObstacles(
  topic: Topic,
  found: readonly ObstacleCheckResult[],
  files: FileSystemPort,
): Promise<ClusterObstacle[]> {
  const updates = found.map(({ subject, obstacles, isFinished }): Update<ClusterObstacle> => ({
    subject,
    raised: obstacles,
    stands: earlier => !isFinished && !obstacles.some(({ code }) => code === earlier.code),
  }));
  const standing = await updateAlarms(topic, updates, files);
  return found.flatMap(({ subject }) => standing[subject] ?? []).map(markAsEarlier);
}

function isLeftOpen(earlier: CheckResultItem, check: CheckReport): boolean {
  if (isCheckUnfinished(check)) return true;
  const openParts = check.results.filter(result => 'interruption' in result).map(getPartName);
  return openParts.includes(undefined) || openParts.includes(getPartName(earlier));
}

function replaces(result: CheckResultItem, earlier: CheckResultItem): boolean {
  if (!isFinding(result) || !isFinding(earlier)) return 'startedBy' in result && 'startedBy' in earlier;
  if (getPartName(result) === undefined) return result.message === earlier.message;
  return getPartName(result) === getPartName(earlier) && result.code === earlier.code;
}

function getPartName(result: CheckResultItem): string | undefined {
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
  files: FileSystemPort,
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
  if (text !== JSON.stringify(stored)) await files.write(getStoredAlarmsPath(topic), text, 0o600).catch(logError);
  return standing;
}

async function readAlarms<Alarm>(topic: Topic, files: FileSystemPort): Promise<BySubject<Alarm>> {
  const stored = JSON.parse((await files.read(getStoredAlarmsPath(topic), Infinity)) ?? '{}') as BySubject<Alarm>;
  return Object.values(stored).every(Array.isArray) ? stored : {};
}
