/** A stop of a service takes other units down with it. `muster up --recover` brings them back, as a restart by systemd would. */
import { readCib } from '../../cluster/pacemaker/cib.ts';
import { findResourceUnitsStartedWith, type ResourceUnit } from '../../cluster/pacemaker/resource-units.ts';
import { getResourceManagerUnit, listServicesAfterDaemons } from '../../cluster/unit-names.ts';
import type { Config } from '../../config/config.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import { gateUnit } from '../../system/muster-units.ts';
import type { Ports } from '../../system/ports.ts';
import { isUp, type UnitFacts } from '../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits, listUnitsStoppedWith } from '../../system/systemd/unit-graph.ts';
import { findOneshotsPulledIn } from '../gate/parking/finished-oneshots.ts';
import { createDependentEntry } from '../gate/parking/lost-jobs.ts';
import { listWithMissingRequirements } from '../gate/parking/missing-requirements.ts';
import { mergeParkedLists, readParkedUnits, writeParkedListAndUnparkFlag } from '../gate/parking/parked-list.ts';
import { placementTimeoutMs } from '../gate/parking/probed-resources.ts';

const pollIntervalMs: Milliseconds = 1000;

/**
 * Returns the running units outside muster.yaml that systemd stops with these. Only enabled ones count, because any
 * other may be a resource that pacemaker has to start.
 */
export async function findDependentsToRestart(
  services: readonly string[],
  units: readonly string[],
  { systemd }: Ports,
): Promise<string[]> {
  const reached = await findReachableUnits(units, unit => systemd.unit(unit), listUnitsStoppedWith);
  const others = [...reached].filter(unit => !services.includes(unit));
  const facts = await Promise.all(others.map(unit => systemd.unit(unit)));
  const isRestartable = (unit: UnitFacts) => isUp(unit) && unit.unitFileState === 'enabled' && !unit.refuseManualStart;
  return facts.filter(isRestartable).map(({ name }) => name);
}

/** A resource may need a unit with `Before=pacemaker.service` from the start, and parking keeps that order. Returns the parked units. */
export async function parkUnitsBeforePacemaker(
  units: readonly string[],
  config: Config,
  ports: Ports,
): Promise<string[]> {
  const readUnit = createCachedUnitReader(ports.systemd);
  const isDependent = (unit: string): boolean => units.includes(unit);
  const [gate, manager] = await Promise.all([readUnit(gateUnit), readUnit(getResourceManagerUnit(config))]);
  if (gate.loadState !== 'loaded' || isUp(manager)) return [];
  const ahead = await findReachableUnits([manager.id], readUnit, ({ after }) => after.filter(isDependent));
  const ofServices = await findOneshotsOfStoppedServices(config, ports);
  const late = await flatMapAsync(units, async unit =>
    ahead.has(unit) && (await mayBeParked(await readUnit(unit), ofServices, ports)) ? [] : [unit],
  );
  // A parked unit would overtake one that starts only after the services.
  const lateOrBehind = await findReachableUnits(late, readUnit, ({ before }) => before.filter(isDependent));
  const early = units.filter(unit => !lateOrBehind.has(unit));
  if (early.length === 0) return [];
  const entries = await Promise.all(early.map(unit => createDependentEntry(unit, config.services, readUnit)));
  await writeParkedListAndUnparkFlag(mergeParkedLists(await readParkedUnits(ports), entries), ports);
  return early;
}

/** The services before pacemaker run these again in time. */
async function findOneshotsOfStoppedServices(config: Config, ports: Ports): Promise<string[]> {
  const later = listServicesAfterDaemons(config.services);
  const earlier = config.services.filter(service => !later.includes(service)).map(({ unit }) => unit);
  const states = await ports.systemd.list(earlier.filter(unit => unit !== getResourceManagerUnit(config)));
  const stopped = states.filter(state => !isUp(state)).map(({ name }) => name);
  return (await findOneshotsPulledIn(stopped, ports)).map(({ id }) => id);
}

/** A parked unit starts as in a boot. It would miss a new run of its own oneshots, and pull in a resource that has just moved to a peer. */
async function mayBeParked(unit: UnitFacts, oneshotsOfServices: readonly string[], ports: Ports): Promise<boolean> {
  const oneshots = await findOneshotsPulledIn([unit.name], ports);
  if (oneshots.some(({ id }) => !oneshotsOfServices.includes(id))) return false;
  return (await findResourceUnits(unit, ports)).length === 0;
}

async function findResourceUnits(unit: UnitFacts, { files, systemd }: Ports): Promise<ResourceUnit[]> {
  const resources = (await readCib(files).catch(logError))?.resources ?? [];
  return findResourceUnitsStartedWith(unit, resources, createCachedUnitReader(systemd), units => systemd.list(units));
}

/** pacemaker usually starts a clone on this node soon after the node has joined. */
export async function waitForClonesOf(units: readonly string[], ports: Ports, signal: AbortSignal): Promise<void> {
  const giveUpAt = ports.clock.now() + placementTimeoutMs;
  for (const unit of units) {
    while (ports.clock.now() < giveUpAt) {
      const facts = await ports.systemd.unit(unit);
      const missing = isUp(facts) ? [] : await findResourceUnits(facts, ports);
      if (!missing.some(({ resource }) => resource.isCloned)) break;
      await ports.clock.sleep(pollIntervalMs, signal);
    }
  }
}

/** Returns the reason if the unit stays down. pacemaker would not notice the start of a resource that the unit pulls in. */
export async function restartDependent(unit: string, ports: Ports): Promise<string | undefined> {
  const { systemd } = ports;
  const facts = await systemd.unit(unit);
  const ofResources = await findResourceUnits(facts, ports);
  if (ofResources.length === 0) {
    const request = await systemd.start(unit);
    return 'refused' in request ? request.refused.message : undefined;
  }

  const needed = await listWithMissingRequirements(facts, systemd);
  const missing = ofResources.find(({ id }) => needed.includes(id));
  if (missing) return `muster leaves ${missing.id} to the cluster resource ${missing.resource.id}`;
  if (needed.length === 0) return 'muster cannot start a unit that it requires';
  const refusals = await Promise.all(needed.map(name => systemd.startAlone(name)));
  return refusals.find(refusal => refusal !== undefined)?.message;
}
