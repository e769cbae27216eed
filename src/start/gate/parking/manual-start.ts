/**
 * systemd takes no request for a unit with RefuseManualStart=, such as pve-guests.service, although the boot had queued
 * it. So a drop-in lifts that setting while muster requests the unit. units/muster-fallback/manual-start.sh does the same.
 */
import { sbdUnits } from '../../../cluster/unit-names.ts';
import { settleAllLoggingErrors } from '../../../lib/async.ts';
import { logError } from '../../../lib/debug-log.ts';
import type { Ports } from '../../../system/ports.ts';
import type { JobRequestResult, Systemd } from '../../../system/systemd/systemd.ts';
import { reloadUnlessHarmful } from './safe-reload.ts';

const dropIn = '# Written by muster for one request.\n[Unit]\nRefuseManualStart=no\n';

export async function runWithManualStartAllowed<Result>(
  units: readonly string[],
  request: () => Promise<Result>,
  ports: Pick<Ports, 'clock' | 'files' | 'systemd'>,
): Promise<Result> {
  const { files, systemd } = ports;
  // sbd must never start without its daemon.
  const facts = await Promise.all(units.filter(unit => !sbdUnits.includes(unit)).map(unit => systemd.unit(unit)));
  const refusing = facts.filter(({ refuseManualStart }) => refuseManualStart).map(({ id }) => id);
  if (refusing.length === 0) return request();

  // The name comes after override.conf, because the last drop-in wins.
  const paths = refusing.map(unit => `/run/systemd/system/${unit}.d/zz-muster.conf`);
  await settleAllLoggingErrors(paths.map(path => files.write(path, dropIn, 0o644)));
  await reloadUnlessHarmful(ports).catch(logError);
  try {
    return await request();
  } finally {
    await settleAllLoggingErrors(paths.map(path => files.remove(path)));
    await reloadUnlessHarmful(ports).catch(logError);
  }
}

/** The drop-in needs a reload, which is not always possible. A start as a dependency needs none. */
export async function retryAsDependency(
  unit: string,
  result: JobRequestResult,
  systemd: Systemd,
  signal: AbortSignal,
): Promise<JobRequestResult> {
  if ('job' in result || result.refused.error !== 'OnlyByDependency' || sbdUnits.includes(unit)) return result;
  using start = await systemd.prepareStart(unit, { watched: [], conflicts: [] }, signal);
  const job = await start.send();
  return job ? { job } : result;
}
