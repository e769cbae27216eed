/** Finds services that cannot start because their units are masked, missing or invalid. */
import { listServicesAfterDaemons } from '../../cluster/unit-names.ts';
import type { Config } from '../../config/config.ts';
import { explainUnitNotLoaded } from '../../system/systemd/down-reasons.ts';
import type { UnitState } from '../../system/systemd/systemd.ts';
import type { UnitStateCache } from '../context/unit-state-cache.ts';
import { createUnitFailureEnding, type RunEnding } from '../run/ending.ts';

/**
 * Returns the ending (exit status 4) for a required service that systemd would refuse to start, now or later. A service
 * after pacemaker does not count, because the cluster can do without it.
 */
export function findUnloadableServiceEnding(
  { services }: Config,
  states: Pick<UnitStateCache, 'get'>,
): RunEnding | undefined {
  const later = listServicesAfterDaemons(services);
  for (const { unit, required } of services.filter(service => !later.includes(service))) {
    const ending = required && createEndingIfUnitNotLoaded(unit, states.get(unit));
    if (ending) return ending;
  }
  return undefined;
}

/** Says what is wrong with a unit that systemd has not loaded, and how to repair it. */
export function createEndingIfUnitNotLoaded(unit: string, state: UnitState | undefined): RunEnding | undefined {
  const failure = state && explainUnitNotLoaded(unit, state);
  if (!failure) return undefined;
  return { ...createUnitFailureEnding(unit, `${unit} ${failure.fact}`), outcome: 'broken', advice: failure.remedy };
}
