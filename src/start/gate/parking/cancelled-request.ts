/**
 * Parking also removes the job of a request for the cluster that comes meanwhile, so muster repeats that request. A flag
 * file leaves that to the next run if muster is killed in between.
 */
import { logError } from '../../../lib/debug-log.ts';
import { startRequestedTarget } from '../../../system/muster-units.ts';
import { isUp, type Systemd } from '../../../system/systemd/systemd.ts';
import { listConfiguredDaemons, type RunContext } from '../../context/run-context.ts';
import { findDaemonsInConflict, repeatStopsOfConflicts } from '../stops/conflicting-unit.ts';
import { settleOverruledUnits } from '../stops/overruled-units.ts';
import { resolvePerBootPath } from './parked-list.ts';

const flagName = 'parking-daemons';

/** Call this only if nobody has requested the cluster yet. */
export async function parkWithoutLosingRequest<Result>(
  context: RunContext,
  park: () => Promise<Result>,
): Promise<Result> {
  const { files } = context.ports;
  const flagPath = await resolvePerBootPath(flagName, context.ports);
  await files.write(flagPath, '').catch(logError);
  try {
    const result = await park();
    await repeatRequest(context);
    return result;
  } finally {
    await files.remove(flagPath).catch(logError);
  }
}

export async function repeatRequestOfKilledParking(context: RunContext): Promise<void> {
  const { files } = context.ports;
  const flagPath = await resolvePerBootPath(flagName, context.ports);
  const flag = await files.read(flagPath).catch(logError);
  if (flag === undefined) return;
  await files.remove(flagPath).catch(logError);
  await repeatRequest(context);
}

async function repeatRequest(context: RunContext): Promise<void> {
  const { config, ports, finished } = context;
  const { systemd } = ports;
  if (!(await isClusterRequested(systemd))) return;
  const { activeEnterAt: requestedAt } = await systemd.unit(startRequestedTarget);
  const checkedAt = ports.clock.now();
  const daemonsInConflict = await findDaemonsInConflict(context, requestedAt);
  if (daemonsInConflict.length > 0) return;

  const daemons = listConfiguredDaemons(config);
  const conflicts = await settleOverruledUnits(context, requestedAt);
  for (const daemon of daemons.toReversed()) {
    using start = await systemd.prepareStart(daemon, { watched: daemons, conflicts }, finished);
    if (!(await isClusterRequested(systemd))) return;
    const job = await start.send();
    if (job === undefined && (await isClusterRequested(systemd))) await systemd.start(daemon);
  }
  await repeatStopsOfConflicts(context, checkedAt);
}

async function isClusterRequested(systemd: Systemd): Promise<boolean> {
  const [target] = await systemd.list([startRequestedTarget]);
  return isUp(target) && target?.job?.type !== 'stop';
}
