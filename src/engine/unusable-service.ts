/** Finds services that cannot start because their units are masked, missing or invalid. */
import { behindTheCluster } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import { whyNotLoaded } from '../systemd/failures.ts';
import type { UnitState } from '../systemd/systemd.ts';
import { failedBy, type Ending } from './ending.ts';
import type { UnitStates } from './unit-states.ts';

/**
 * Returns the ending (exit status 4) for a required service that systemd would refuse to start, now or later. A service
 * after pacemaker does not count, because the cluster can do without it.
 */
export function unusableService({ services }: Config, states: Pick<UnitStates, 'get'>): Ending | undefined {
  const later = behindTheCluster(services);
  for (const { unit, required } of services.filter(service => !later.includes(service))) {
    const ending = required && unusableEnding(unit, states.get(unit));
    if (ending) return ending;
  }
  return undefined;
}

/** Says what is wrong with a unit that systemd has not loaded, and how to repair it. */
export function unusableEnding(unit: string, state: UnitState | undefined): Ending | undefined {
  const failure = state && whyNotLoaded(unit, state);
  if (!failure) return undefined;
  return { ...failedBy(unit, `${unit} ${failure.fact}`), outcome: 'broken', advice: failure.remedy };
}
