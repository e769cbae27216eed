/**
 * Detects `pcs cluster stop` while a boot waits. Nothing runs yet, so the only sign is that a target stops which is
 * part of corosync.
 */
import { fallbackUnit, waitingTarget } from '../boot/units.ts';
import { corosync } from '../cluster/units.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { isUp } from '../systemd/systemd.ts';
import { isBoot, isRestarted, unitsOf, type RunContext } from './context.ts';
import type { Ending } from './ending.ts';
import { isDown } from './stop-in-order.ts';

/** Returns an ending once an administrator has stopped the cluster. */
export type HeldByStop = () => Ending | undefined;

const held: Ending = {
  outcome: 'held',
  reason: 'the cluster was stopped on this node while muster waited, so muster does not start it in this boot',
  advice: 'to start it: muster up',
};

/** An upgrade may take this long, because apt unpacks all packages before it runs their scripts. */
const longestUpgrade: Milliseconds = 30 * 60_000;

/** Listens for stops until the next request for corosync. Resolves when it knows of those that came before this run. */
export async function heedStops(context: RunContext): Promise<HeldByStop> {
  const { config, ports, unitStates, wakeup, progress } = context;
  if (!isBoot(context) || !unitsOf(config).includes(corosync)) return () => undefined;

  const requestsBefore = progress.attempts.get(corosync);
  const atFirst = unitFileChangedAt(context);
  let isHeld = false;

  const handleStop = async (): Promise<void> => {
    // One upgrade may stop corosync several times, so the target has to be active again.
    if (await mayBeUpgrade(context, await atFirst)) {
      await ports.systemd.start(waitingTarget);
      return;
    }
    isHeld = true;
    wakeup.poke();
  };
  const handleStopIfStillDown = async (): Promise<void> => {
    // Ask systemd, because `systemctl restart corosync` stops the target too, and starts it again.
    const states = await ports.systemd.list([waitingTarget, corosync]);
    if (states.every(isDown)) await handleStop();
  };

  await unitStates.follow([waitingTarget]);
  if (unitStates.get(waitingTarget)?.loadState !== 'loaded') return () => undefined;

  const wasUpAtFirst = isUp(unitStates.get(waitingTarget));
  let wasUp = wasUpAtFirst;
  unitStates.onChange(waitingTarget, state => {
    wasUp ||= isUp(state);
    const stillWaits = progress.attempts.get(corosync) === requestsBefore;
    if (wasUp && isDown(state) && stillWaits) handleStopIfStillDown().catch(() => undefined);
  });

  if (progress.isUntouched && (await hasMissedStop(context, wasUpAtFirst))) await handleStop();
  // muster itself has stopped the target if it has stopped corosync, in an earlier attempt or in a run by hand.
  else if (!wasUp) await ports.systemd.start(waitingTarget);
  return () => (isHeld ? held : undefined);
}

/** True if the stop came while no run listened: before muster began, or between two attempts of muster.service. */
async function hasMissedStop(context: RunContext, isTargetUp: boolean): Promise<boolean> {
  const { ports, lastOwnStop = 0 } = context;
  // Every start of muster.service starts the target. If a person has asked for that start, it overrules an earlier
  // stop.
  if (isTargetUp && !isRestarted(context)) return false;
  const [target, fallback] = await Promise.all([ports.systemd.unit(waitingTarget), ports.systemd.unit(fallbackUnit)]);
  if (target.activeExitAt <= lastOwnStop) return false;
  // The fallback ends after an order to stop, so a newer one shows that somebody has started muster since.
  return !isTargetUp || target.activeExitAt > fallback.activeEnterAt;
}

/**
 * An upgrade of corosync on Debian stops it too, but that has replaced the unit's file. A stop that muster cannot
 * distinguish from an upgrade must not keep the node down.
 */
async function mayBeUpgrade(context: RunContext, atFirst: number | undefined): Promise<boolean> {
  const { clock, systemd } = context.ports;
  const changedAt = await unitFileChangedAt(context);
  if (changedAt === undefined || changedAt !== atFirst) return true;

  // The file may have come during an earlier attempt of muster.service.
  const [target, fallback] = await Promise.all([systemd.unit(waitingTarget), systemd.unit(fallbackUnit)]);
  const age = clock.wallTime().getTime() - changedAt;
  const unpackedAt = clock.now() - age;
  return age >= 0 && unpackedAt > Math.max(fallback.activeEnterAt, target.activeExitAt - longestUpgrade);
}

/** Returns the wall-clock time at which corosync's unit file changed, or undefined if the file cannot be read. */
async function unitFileChangedAt({ ports }: RunContext): Promise<number | undefined> {
  try {
    const { fragmentPath } = await ports.systemd.unit(corosync);
    return (await ports.files.entry(fragmentPath))?.changedAt;
  } catch {
    return undefined;
  }
}
