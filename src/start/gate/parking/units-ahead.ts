/**
 * systemd orders only jobs, and muster requests its services one by one. So before a service, it requests the parked
 * units that systemd would have started first in an ordinary boot.
 */
import { clusterDaemonUnits, resourceAgentsDepsTarget } from '../../../cluster/unit-names.ts';
import type { Service } from '../../../config/config.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { isUp, listUnitsThatStart, type UnitFacts } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits, listPulledInUnits } from '../../../system/systemd/unit-graph.ts';
import { listRunningDaemons, type RunContext } from '../../context/run-context.ts';
import { requestAheadOfTurn } from '../../services/service-history.ts';
import { listUnitsStartedWith } from '../stops/stop-markers.ts';
import { getServiceId, listServicesWithOwnWait, readAwaitedUnitIds } from '../unit-ids.ts';
import { readParkedUnits, type ParkedUnit } from './parked-list.ts';
import { findUnitsLeftToPacemaker } from './probed-resources.ts';
import { prepareUnitRequest } from '../unit-request.ts';
import { requestPendingStarts, startParkedUnits, waitForUnparking } from './pending-starts.ts';

export interface NextServices {
  readonly units: readonly string[];
  /** False while they still have to wait for their `requires`. */
  readonly isDue: boolean;
  /** The prerequisites that they are about to wait for. */
  readonly awaited?: ReadonlySet<string>;
}

export async function startParkedUnitsAheadOf(
  next: NextServices,
  context: RunContext,
  firstRunAt: Milliseconds,
): Promise<void> {
  await waitForUnparking(context.ports, context.stop.signal);
  const daemons = listRunningDaemons(context);
  for (const { unit } of await findUnitsAhead(next, context)) {
    await requestUnitAhead(unit, daemons, context, firstRunAt);
    await waitForUnparking(context.ports, context.stop.signal);
  }
  if (next.awaited === undefined || daemons.length === 0) return;

  const listed = await readParkedUnits(context.ports);
  const due = await findProvidersAfterBootTargets(next.awaited, listed, context);
  const findLeftOut = (unit: UnitFacts): Promise<string[]> => findUnitsLeftToPacemaker(unit, context);
  await requestPendingStarts({ due, listed, daemons, findLeftOut }, context.ports, context.stop.signal);
}

/**
 * Returns the units that have failed without the cluster, and that the service may be about to wait for. A unit that has
 * run is left out unless it is awaited, because it gets only one more start and may need that service.
 */
async function findProvidersAfterBootTargets(
  awaited: ReadonlySet<string>,
  listed: readonly ParkedUnit[],
  context: RunContext,
): Promise<ParkedUnit[]> {
  const { systemd } = context.ports;
  const readUnit = createCachedUnitReader(systemd);
  const awaitedIds = await readUnitIdsOf(awaited, context);
  const afterTargets = listed.filter(({ role }) => role === 'beyond');
  const waitingServices = listed.filter(({ role, wasQueued }) => role === 'own' && !wasQueued).map(({ unit }) => unit);
  const ranBefore: string[] = [];
  for (const { unit } of afterTargets.filter(({ unit }) => !awaitedIds.has(unit) && !unit.endsWith('.mount'))) {
    const facts = await readUnit(unit);
    if (!isUp(facts) && facts.inactiveExitAt > 0) ranBefore.push(unit);
  }

  const providers: ParkedUnit[] = [];
  for (const entry of afterTargets) {
    const started = await findReachableUnits([entry.unit], readUnit, listUnitsStartedWith);
    const blockers = awaitedIds.has(entry.unit) ? waitingServices : [...waitingServices, ...ranBefore];
    if (!blockers.some(unit => started.has(unit))) providers.push(entry);
  }
  return providers;
}

function readUnitIdsOf(names: ReadonlySet<string>, context: RunContext): Promise<ReadonlySet<string>> {
  const prerequisites = context.config.prerequisites.filter(({ name }) => names.has(name));
  return readAwaitedUnitIds({ ...context, config: { ...context.config, prerequisites } });
}

async function requestUnitAhead(
  unit: string,
  daemons: readonly string[],
  context: RunContext,
  firstRunAt: Milliseconds,
): Promise<void> {
  const { ports, stop } = context;
  const service = findService(unit, context);
  if (service) {
    await requestAheadOfTurn(context, { unit: service.unit, firstRunAt });
    return;
  }

  using unitRequest = await prepareUnitRequest(await ports.systemd.unit(unit), context, firstRunAt);
  const startUnit = (_: string, omitted: readonly string[]): Promise<unknown> => unitRequest.send(omitted);
  const findLeftOut = (): Promise<string[]> => Promise.resolve(unitRequest.leftToPacemaker);
  await startParkedUnits({ isDue: entry => entry.unit === unit, daemons, findLeftOut, startUnit }, ports, stop.signal);
}

/** Returns them in start order, without those that come after a unit that cannot start yet. */
async function findUnitsAhead(next: NextServices, context: RunContext): Promise<ParkedUnit[]> {
  const { ports, progress } = context;
  const hasHadTurn = ({ unit }: ParkedUnit): boolean => progress.handled.has(findService(unit, context)?.unit ?? '');
  const parked = (await readParkedUnits(ports)).filter(entry => !entry.wasQueued && !hasHadTurn(entry));
  if (parked.length === 0) return [];

  const readUnit = createCachedUnitReader(ports.systemd);
  const roots = next.units.map(unit => getServiceId(context, unit));
  const passable = new Set([resourceAgentsDepsTarget, ...parked.map(({ unit }) => unit)]);
  const listEarlier = ({ after }: UnitFacts): string[] => after.filter(unit => passable.has(unit));
  // muster-unpark.service looks after the units that a daemon pulls in.
  const requested = await findReachableUnits(next.isDue ? roots : [], readUnit, listUnitsStartedWith);
  const down = (await Promise.all([...requested].map(readUnit))).filter(facts => !isUp(facts));
  const awaited = await findAwaitedLateUnits(next, parked, context);
  const ahead = await findReachableUnits([...roots, ...awaited, ...down.flatMap(listEarlier)], readUnit, listEarlier);
  const candidates = parked.filter(({ unit }) => ahead.has(unit));

  const notYet = [...roots, ...candidates.filter(entry => wouldStartDaemon(entry, context)).map(({ unit }) => unit)];
  const waiting = listServicesWithOwnWait(context)
    .filter(id => parked.some(({ unit }) => unit === id))
    .filter(id => !next.isDue || !roots.includes(id));
  // muster starts a unit of the role `wants` alone.
  for (const { unit } of candidates.filter(({ role }) => role !== 'wants')) {
    const started = await findReachableUnits([unit], readUnit, listUnitsStartedWith);
    const pulledIn = (await Promise.all([...started].map(readUnit))).flatMap(listPulledInUnits);
    // Only the request for a daemon leaves out its stopped units, so muster-unpark.service brings such a unit.
    const startsNextDaemon = roots.some(id => clusterDaemonUnits.includes(id) && pulledIn.includes(id));
    if (startsNextDaemon || waiting.some(id => started.has(id))) notYet.push(unit);
  }
  const blocked = await findReachableUnits(notYet, readUnit, ({ before }) => before.filter(unit => ahead.has(unit)));
  const due = [...awaited, ...(next.isDue ? [] : await findReleasedLateUnits(parked, context))];
  return parked.filter(({ unit }) => due.includes(unit) || (ahead.has(unit) && !blocked.has(unit)));
}

/** A late unit must not wait for the `requires` of a service that it neither follows nor pulls in. */
async function findReleasedLateUnits(parked: readonly ParkedUnit[], context: RunContext): Promise<string[]> {
  const readUnit = createCachedUnitReader(context.ports.systemd);
  const notYet = parked
    .filter(entry => entry.role === 'own' || wouldStartDaemon(entry, context))
    .map(({ unit }) => unit);
  const late = parked.filter(({ isLate }) => isLate).map(({ unit }) => unit);
  const waiting = await findReachableUnits(notYet, readUnit, facts =>
    isUp(facts) ? [] : [...facts.before.filter(unit => late.includes(unit)), ...listUnitsThatStart(facts)],
  );
  return late.filter(unit => !waiting.has(unit));
}

/** Such a unit has to start now whatever it is ordered after, or the service would wait for it for ever. */
async function findAwaitedLateUnits(
  { awaited }: NextServices,
  parked: readonly ParkedUnit[],
  context: RunContext,
): Promise<string[]> {
  if (awaited === undefined) return [];
  const ids = await readUnitIdsOf(awaited, context);
  const late = parked.filter(entry => entry.isLate && !wouldStartDaemon(entry, context));
  return late.map(({ unit }) => unit).filter(unit => ids.has(unit));
}

function wouldStartDaemon({ unit, role }: ParkedUnit, context: RunContext): boolean {
  if (clusterDaemonUnits.includes(unit)) return true;
  return role === 'needs' && listRunningDaemons(context).length === 0;
}

function findService(id: string, context: RunContext): Service | undefined {
  return context.config.services.find(({ unit }) => getServiceId(context, unit) === id);
}
