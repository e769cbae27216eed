/** Finds services that cannot start because their units are masked, missing or invalid. */
import { clusterDaemonUnits } from '../../cluster/unit-names.ts';
import { listEssentialServices } from '../../config/essential-services.ts';
import { explainUnitNotLoaded } from '../../system/systemd/down-reasons.ts';
import type { UnitState } from '../../system/systemd/systemd.ts';
import { configOmitsGatedDaemons, isBootRun, type RunContext } from '../context/run-context.ts';
import type { UnitStateCache } from '../context/unit-state-cache.ts';
import { createUnitFailureEnding, type RunEnding } from '../run/ending.ts';

/** Returns the ending (exit status 4) for an essential service that systemd would refuse to start, now or later. */
export function findUnloadableServiceEnding(
  context: RunContext,
  states: Pick<UnitStateCache, 'get'>,
  { isWaitOver = false } = {},
): RunEnding | undefined {
  for (const unit of listEssentialServices(context.config)) {
    if (!isWaitOver && mayAppearDuringWait(context, states.get(unit))) continue;
    const ending = createEndingIfUnitNotLoaded(unit, states.get(unit));
    if (ending) return ending;
  }
  return undefined;
}

/** cloud-init or a late file system may bring a unit of the site while the boot waits. */
function mayAppearDuringWait(context: RunContext, state: UnitState | undefined): boolean {
  return isBootRun(context) && state?.loadState === 'not-found' && !clusterDaemonUnits.includes(state.name);
}

/** Reads the services again that were missing when the run began. Returns the ending if the cluster still lacks one. */
export async function reviewMissingServices(context: RunContext): Promise<RunEnding | undefined> {
  const { ports, progress } = context;
  const missing = [...progress.unitFacts.values()].filter(facts => mayAppearDuringWait(context, facts));
  if (missing.length === 0 || configOmitsGatedDaemons(context)) return undefined;
  for (const { name } of missing) progress.unitFacts.set(name, await ports.systemd.unit(name));
  return findUnloadableServiceEnding(context, progress.unitFacts, { isWaitOver: true });
}

/** Says what is wrong with a unit that systemd has not loaded, and how to repair it. */
export function createEndingIfUnitNotLoaded(unit: string, state: UnitState | undefined): RunEnding | undefined {
  const failure = state && explainUnitNotLoaded(unit, state);
  if (!failure) return undefined;
  return { ...createUnitFailureEnding(unit, `${unit} ${failure.fact}`), outcome: 'broken', advice: failure.remedy };
}
