/**
 * A stop of an inactive unit leaves no trace. So each parked unit has a target that stands in for it, and that systemd
 * stops along with it (PartOf=).
 */
import { isUp, type Systemd } from '../systemd/systemd.ts';
import { isUnitName } from '../systemd/unit-name.ts';
import { askOnce, reach } from './behind-the-gate.ts';
import type { ParkedUnit } from './parked-list.ts';

export const standInOf = (unit: string): string => `parked-by-muster@${unit}.target`;

/** Returns false if the unit gets none, as with a very long name. */
export async function startStandIn(unit: string, systemd: Systemd): Promise<boolean> {
  return isUnitName(standInOf(unit)) && (await systemd.startAlone(standInOf(unit))) === undefined;
}

/** Returns the names of those listed units that are still parked and have a stand-in. */
export function watchedOf(listed: readonly ParkedUnit[]): string[] {
  return listed.filter(({ isWatched, wasQueued }) => isWatched && !wasQueued).map(({ unit }) => unit);
}

/** Returns the watched units that somebody has stopped, and those that systemd would have stopped with them. */
export async function stoppedWhileParked(watched: readonly string[], systemd: Systemd): Promise<ReadonlySet<string>> {
  const standIns = await systemd.list(watched.map(standInOf));
  const stopped = watched.filter((_, place) => !isUp(standIns[place]) && standIns[place]?.job === undefined);
  // Somebody may have started the unit again, as its package does.
  const stillDown = (await systemd.list(stopped)).filter(({ activeState, job }) => activeState === 'inactive' && !job);
  return reach(
    stillDown.map(({ name }) => name),
    askOnce(systemd),
    facts => [...facts.consistsOf, ...facts.requiredBy, ...facts.boundBy].filter(unit => watched.includes(unit)),
  );
}
