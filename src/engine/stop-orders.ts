/**
 * Detects `pcs cluster stop` while muster waits at boot. No daemon runs yet, so muster watches muster-waiting.target,
 * which systemd stops along with corosync (PartOf=).
 */
import { fallbackUnit, waitingTarget } from '../boot/units.ts';
import { corosync } from '../cluster/units.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { isUp } from '../systemd/systemd.ts';
import { isBoot, isRestarted, unitsOf, type RunContext } from './context.ts';
import type { Ending } from './ending.ts';
import { isDown } from './stop-in-order.ts';

/**
 * Returns the outcome `held` once an administrator has stopped the cluster during muster's wait, and undefined until
 * then.
 */
export type HeldByStop = () => Ending | undefined;

const held: Ending = {
  outcome: 'held',
  reason: 'the cluster was stopped on this node while muster waited, so muster does not start it in this boot',
  advice: 'to start it: muster up',
};

/**
 * A stop of corosync within this time after its unit file changed may belong to a package upgrade. apt unpacks all
 * packages before it runs their scripts.
 */
const longestUpgrade: Milliseconds = 30 * 60_000;

/**
 * Watches for `pcs cluster stop` until muster next requests corosync. Resolves once it has also checked for a stop
 * before this run began.
 */
export async function heedStops(context: RunContext): Promise<HeldByStop> {
  const { config, ports, unitStates, wakeup, progress } = context;
  if (!isBoot(context) || !unitsOf(config).includes(corosync)) return () => undefined;

  const requestsBefore = progress.attempts.get(corosync);
  const atFirst = unitFileChangedAt(context);
  let isHeld = false;

  const handleStop = async (): Promise<void> => {
    // A package upgrade may stop corosync several times. Start muster-waiting.target again, because muster sees a stop
    // of corosync only when that target stops.
    if (await mayBeUpgrade(context, await atFirst)) {
      await ports.systemd.start(waitingTarget);
      return;
    }
    isHeld = true;
    wakeup.poke();
  };
  const handleStopIfStillDown = async (): Promise<void> => {
    // Check that corosync and muster-waiting.target are still down, because `systemctl restart corosync` also stops
    // that target for a moment.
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
  // muster-waiting.target, which stops along with corosync, is also down after muster's own stop of corosync. Start it
  // again to notice the next stop.
  else if (!wasUp) await ports.systemd.start(waitingTarget);
  return () => (isHeld ? held : undefined);
}

/**
 * True if somebody stopped the cluster while muster was not running: before it began, or between two restarts of
 * muster.service.
 */
async function hasMissedStop(context: RunContext, isTargetUp: boolean): Promise<boolean> {
  const { ports, lastOwnStop = 0 } = context;
  // `pcs cluster stop` leaves muster-waiting.target down. If it is up, somebody has started muster.service since, which
  // overrules the stop. An automatic restart also starts that target, but overrules nothing.
  if (isTargetUp && !isRestarted(context)) return false;
  const [target, fallback] = await Promise.all([ports.systemd.unit(waitingTarget), ports.systemd.unit(fallbackUnit)]);
  if (target.activeExitAt <= lastOwnStop) return false;
  // muster-fallback.service ends with each stop of the cluster, and starts with each `systemctl start muster`. If it
  // started after the last stop, that start has overruled the stop.
  return !isTargetUp || target.activeExitAt > fallback.activeEnterAt;
}

/**
 * True if a package upgrade, which replaces corosync's unit file, may have stopped corosync. In doubt it is true,
 * because an upgrade must not keep the node down.
 */
async function mayBeUpgrade(context: RunContext, atFirst: number | undefined): Promise<boolean> {
  const { clock, systemd } = context.ports;
  const changedAt = await unitFileChangedAt(context);
  if (changedAt === undefined || changedAt !== atFirst) return true;

  // The upgrade may have replaced corosync's unit file before systemd restarted muster.service, so check the file's age
  // too.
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
