/** Finds the units that wait for the cluster, for `muster status`. */
import { isOwed, readParked } from '../gate/parked-list.ts';
import { stoppedWhileParked, watchedOf } from '../gate/stand-ins.ts';
import { clusterDaemons } from '../cluster/units.ts';
import type { Ports } from '../ports.ts';
import { isUp } from '../systemd/systemd.ts';

export interface WaitingUnit {
  readonly unit: string;
  /** True while systemd still has the unit's job. Otherwise the unit is requested when the cluster starts. */
  readonly queued: boolean;
}

export async function waitingUnits(ports: Pick<Ports, 'files' | 'systemd'>): Promise<WaitingUnit[]> {
  const listed = await readParked(ports);
  const daemons = listed.map(({ unit }) => unit).filter(unit => clusterDaemons.includes(unit));
  if (daemons.length > 0 && (await ports.systemd.list(daemons)).every(isUp)) return [];

  const stopped = await stoppedWhileParked(watchedOf(listed), ports.systemd);
  const found = listed
    .filter(({ unit }) => !daemons.includes(unit) && !stopped.has(unit))
    .map(async (one): Promise<WaitingUnit[]> => {
      const facts = await ports.systemd.unit(one.unit);
      const queued = facts.job !== undefined && facts.activeState === 'inactive';
      return queued || isOwed(one, facts) ? [{ unit: one.unit, queued }] : [];
    });
  return (await Promise.all(found)).flat();
}
