/**
 * systemd takes no request for a unit with RefuseManualStart=, such as pve-guests.service, although the boot had queued
 * it. So a drop-in lifts that setting while muster requests the unit. units/muster-fallback/manual-start.sh does the same.
 */
import { sbdUnits } from '../../../cluster/unit-names.ts';
import { settleAllLoggingErrors } from '../../../lib/async.ts';
import { logError } from '../../../lib/debug-log.ts';
import type { Ports } from '../../../system/ports.ts';
import type { Systemd } from '../../../system/systemd/systemd.ts';
import { isUpOrStarting } from '../stops/stopped-units.ts';

const dropIn = '# Written by muster for one request.\n[Unit]\nRefuseManualStart=no\n';

export async function runWithManualStartAllowed<Result>(
  units: readonly string[],
  request: () => Promise<Result>,
  { files, systemd }: Pick<Ports, 'files' | 'systemd'>,
): Promise<Result> {
  const areRefusing = await Promise.all(units.map(unit => refusesWantedStart(unit, systemd)));
  const refusing = units.filter((_, index) => areRefusing[index]);
  if (refusing.length === 0) return request();

  // The name comes after override.conf, because the last drop-in wins.
  const paths = refusing.map(unit => `/run/systemd/system/${unit}.d/zz-muster.conf`);
  await settleAllLoggingErrors(paths.map(path => files.write(path, dropIn, 0o644)));
  await systemd.reload().catch(logError);
  try {
    return await request();
  } finally {
    await settleAllLoggingErrors(paths.map(path => files.remove(path)));
    await systemd.reload().catch(logError);
  }
}

/** A unit that only parked units pull in comes back with those. */
async function refusesWantedStart(unit: string, systemd: Systemd): Promise<boolean> {
  const { refuseManualStart, wantedBy, requiredBy } = await systemd.unit(unit);
  if (!refuseManualStart || sbdUnits.includes(unit)) return false;
  return (await systemd.list([...wantedBy, ...requiredBy])).some(isUpOrStarting);
}
