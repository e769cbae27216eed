/**
 * A service before the daemons may provide what the check of corosync.conf lacks: the ring address, a name or a key. It
 * and muster would then wait for each other, so muster starts those services if nothing but that check is unmet.
 */
import { corosync } from '../../../cluster/unit-names.ts';
import type { Service } from '../../../config/config.ts';
import { untilAborted } from '../../../lib/async.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { hasQueuedStartJob, type UnitDetails } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../../system/systemd/unit-graph.ts';
import type { RunContext } from '../../context/run-context.ts';
import { comesBeforeDaemons } from '../../services/queued-job-order.ts';
import { requestAheadOfTurn } from '../../services/service-history.ts';
import { listOmittableServices } from '../partial-start.ts';
import { findLastStartOfMuster } from '../stops/last-start.ts';
import { listUnitsStartedWith } from '../stops/stop-markers.ts';
import { findHoldByOtherUnit } from '../stops/stop-requests.ts';
import { isUpOrStarting, mayHaveBeenStopped } from '../stops/stopped-units.ts';
import { getServiceId } from '../unit-ids.ts';
import { repeatCorosyncCheck } from './expected-corosync-failure.ts';
import { readParkedDaemons, readParkedUnits } from './parked-list.ts';
import { listUntried } from './premature-units.ts';
import { hasUnitFailed } from './unit-results.ts';

const resultPollMs: Milliseconds = 1000;

export function listServicesBeforeCorosync({ config, progress }: RunContext): Service[] {
  // The cluster's wait does not cover the `requires` of a later service.
  const mayComeFirst = ({ unit, requires }: Service): boolean =>
    requires.length === 0 && progress.unitFacts.get(unit)?.before.includes(corosync) === true;
  return config.services.filter(service => comesBeforeDaemons(service.unit, config) || mayComeFirst(service));
}

interface ProviderStart {
  readonly isNeeded: () => boolean;
  readonly firstRunAt: Milliseconds;
  /** Gets each service that has had its turn. */
  readonly passed: Set<string>;
  /** Requests the other parked units that can start by now, because the next service may be ordered after them. */
  readonly startOtherUnits: () => Promise<void>;
}

/** Starts them once and in their order, for as long as `isNeeded`. A failed one gets its attempts with the cluster. */
export async function startServicesBeforeCorosync(
  context: RunContext,
  { isNeeded, firstRunAt, passed, startOtherUnits }: ProviderStart,
): Promise<void> {
  for (;;) {
    await startOtherUnits();
    const service = await findNextProvider(passed, context);
    if (service === undefined) return waitForResultOfProviders(context, isNeeded);
    const hold = await findHoldByOtherUnit(context, await readParkedDaemons(context.ports), firstRunAt);
    if (hold || !isNeeded()) return;
    const hasSucceeded = await startUnlessDone(context, service.unit, firstRunAt);
    passed.add(service.unit);
    if (service.required && !hasSucceeded) return;
  }
}

/** Returns the parked units that are ordered after such a service, unless it has started or is among the `passed`. */
export async function findUnitsAfterProviders(
  passed: ReadonlySet<string>,
  context: RunContext,
): Promise<ReadonlySet<string>> {
  const { systemd } = context.ports;
  const remaining = await Promise.all(
    listRemainingProviders(passed, context).map(({ unit }) => systemd.unit(getServiceId(context, unit))),
  );
  return findParkedUnitsAlong('before', await listUntried(remaining, systemd), context);
}

/** Returns the parked `roots`, and the parked units that their Before= or After= leads to. */
export async function findParkedUnitsAlong(
  order: 'before' | 'after',
  roots: readonly string[],
  { ports }: RunContext,
): Promise<ReadonlySet<string>> {
  if (roots.length === 0) return new Set();
  const listed = await readParkedUnits(ports);
  const isListed = (name: string): boolean => listed.some(({ unit }) => unit === name);
  return findReachableUnits(roots.filter(isListed), createCachedUnitReader(ports.systemd), facts =>
    facts[order].filter(isListed),
  );
}

/** Resolves once the units before corosync have started, and the run has seen what they provide. */
async function waitForResultOfProviders(context: RunContext, isNeeded: () => boolean): Promise<void> {
  const { ports, finished } = context;
  const ahead = [...(await findParkedUnitsAlong('after', [corosync], context))];
  while (isNeeded()) {
    const isStarting = (await ports.systemd.list(ahead)).some(hasQueuedStartJob);
    if (!isStarting && (await repeatCorosyncCheck(context))?.status !== 'met') return;
    await ports.clock.sleep(resultPollMs, finished);
  }
}

function listRemainingProviders(passed: ReadonlySet<string>, context: RunContext): Service[] {
  return listServicesBeforeCorosync(context).filter(({ unit }) => !passed.has(unit));
}

/** The order of the unit files wins over the list. If possible, that also holds for the units that a service pulls in. */
async function findNextProvider(passed: ReadonlySet<string>, context: RunContext): Promise<Service | undefined> {
  const readUnit = createCachedUnitReader(context.ports.systemd);
  const remaining = listRemainingProviders(passed, context);
  const startable: Service[] = [];
  for (const service of remaining) {
    const id = getServiceId(context, service.unit);
    const waiting = await findUnitsAfterProviders(new Set([...passed, service.unit]), context);
    if (waiting.has(id)) continue;
    const started = await findReachableUnits([id], readUnit, listUnitsStartedWith);
    if (![...started].some(unit => waiting.has(unit))) return service;
    startable.push(service);
  }
  return startable[0] ?? remaining[0];
}

/** A failed service gets a start in each run, because the cluster may depend on it. */
async function wasStopped(context: RunContext, details: UnitDetails, firstRunAt: Milliseconds): Promise<boolean> {
  if (isUpOrStarting(details) || hasUnitFailed(details) || !mayHaveBeenStopped(details)) return false;
  return details.activeExitAt > (await findLastStartOfMuster(context, firstRunAt));
}

async function startUnlessDone(context: RunContext, unit: string, firstRunAt: Milliseconds): Promise<boolean> {
  const details = await context.ports.systemd.details(unit);
  if (await wasStopped(context, details, firstRunAt)) return false;
  const without = listOmittableServices(context.config, details);
  const request = await requestAheadOfTurn(context, { unit, firstRunAt, without });
  if (request === undefined) return true;
  if ('refused' in request) return false;
  const { result } = await untilAborted(request.job.ended, context.finished);
  return result === 'done';
}
