/**
 * Parking also removes the job of a request for the cluster that comes meanwhile, so muster repeats that request. A flag
 * file leaves that to the next run if muster is killed in between.
 */
import { logError } from '../../../lib/debug-log.ts';
import { startRequestedTarget } from '../../../system/muster-units.ts';
import { isUp } from '../../../system/systemd/systemd.ts';
import { listConfiguredDaemons, type RunContext } from '../../context/run-context.ts';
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

async function repeatRequest({ config, ports }: RunContext): Promise<void> {
  const [requested] = await ports.systemd.list([startRequestedTarget]);
  if (!isUp(requested)) return;
  for (const unit of listConfiguredDaemons(config).toReversed()) await ports.systemd.start(unit);
}
