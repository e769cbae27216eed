/**
 * Debian's packages of Pacemaker stop their daemon before an upgrade and start it afterwards, so that stop is no request
 * to stay down. The package of corosync and all .rpm packages restart their daemon instead.
 */
import { corosync, getResourceManagerUnit, pacemaker, pacemakerRemote } from '../../../cluster/unit-names.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import type { Ports } from '../../../system/ports.ts';
import { isInactive, isInactiveWithoutJob } from '../../../system/systemd/systemd.ts';
import { listConfiguredDaemons, type RunContext } from '../../context/run-context.ts';
import { isManagerRequested } from './daemon-changes.ts';

const packages: Readonly<Record<string, string>> = { [pacemaker]: 'pacemaker', [pacemakerRemote]: 'pacemaker-remote' };
const queryTimeoutMs: Milliseconds = 5000;
const pollIntervalMs: Milliseconds = 2000;

export async function isBeingUpgraded(
  daemon: string,
  { commands }: Pick<Ports, 'commands'>,
  signal: AbortSignal,
): Promise<boolean> {
  const name = packages[daemon];
  if (name === undefined) return false;
  const { stdout } = await commands.run(['dpkg-query', '--status', name], { timeout: queryTimeoutMs, signal });
  return /^Status: install \w+ (half-|unpacked)/m.test(stdout);
}

/** Call this after a stop of pacemaker. It waits for at most one `deadline` until an upgrade starts the daemon again. */
export async function waitForEndOfUpgrade(context: RunContext): Promise<void> {
  const { config, ports, wakeup, stop } = context;
  const daemon = getResourceManagerUnit(config);
  const giveUpAt = ports.clock.now() + config.deadline;
  while (ports.clock.now() < giveUpAt && (await isDownOrStopping(context, daemon))) {
    if (isCorosyncStopped(context) || !(await isBeingUpgraded(daemon, ports, stop.signal))) return;
    await wakeup.waitForChange(ports.clock, ports.clock.now() + pollIntervalMs, stop.signal);
  }
}

/** Call this if the unit's start job was cancelled. The upgrade may be over, so any new start of the daemon counts. */
export async function isRequestedAfterUpgrade(context: RunContext, unit: string): Promise<boolean> {
  if (unit !== getResourceManagerUnit(context.config)) return false;
  await waitForEndOfUpgrade(context);
  return isManagerRequested(context);
}

/** An upgrade only restarts corosync, so somebody has stopped the whole cluster. */
function isCorosyncStopped({ config, unitStates }: RunContext): boolean {
  const state = listConfiguredDaemons(config).includes(corosync) ? unitStates.get(corosync) : undefined;
  return state !== undefined && isInactiveWithoutJob(state);
}

async function isDownOrStopping({ ports, unitStates }: RunContext, daemon: string): Promise<boolean> {
  const known = unitStates.get(daemon);
  if (isInactive(known)) return true;
  if (known?.job === undefined) return false;
  // Signals omit the type of a job.
  const [state] = await ports.systemd.list([daemon]);
  return isInactive(state) || state?.job?.type === 'stop';
}
