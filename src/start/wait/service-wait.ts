/** Clears the way for one service when its turn has come: waits for its `requires`, and for the units ahead of it. */
import { clusterDaemonUnits, listServicesAfterDaemons } from '../../cluster/unit-names.ts';
import type { Service } from '../../config/config.ts';
import type { Observation } from '../../prerequisites/condition.ts';
import { isUp } from '../../system/systemd/systemd.ts';
import { getClusterStackState, type RunContext } from '../context/run-context.ts';
import { waitForPlacement } from '../gate/parking/probed-resources.ts';
import { isStartedByMusterAtBoot } from '../gate/queued-units.ts';
import { createUnitFailureEnding, type RunEnding } from '../run/ending.ts';
import { findStopOfWaitingService, type StaysDown } from '../services/service-history.ts';
import { isBootWithRunningDaemons } from '../verify/service-failure.ts';
import type { ServiceVerifier } from '../verify/verify-services.ts';
import { listAwaitedBy, mustWaitBefore } from './awaited-prerequisites.ts';
import { hasWaitFailed, listUnmet } from './decide-wait.ts';
import { findHoldForDisabledCluster } from './disabled-cluster.ts';
import { describeUnmet } from './failed-wait.ts';
import { WaitReporter } from './wait-reporter.ts';
import type { PrerequisiteWaiter } from './waiter.ts';
import { notCheckedYetObservation } from './watcher.ts';

export interface ServiceTurn {
  readonly service: Service;
  /** The units that the request for the service starts too. */
  readonly alongside: readonly string[];
  /** The verification of the earlier services. Their failure ends the wait. */
  readonly verifier: ServiceVerifier;
}

/** Returns the run's result if the service must not start, or a reason that keeps only this service down. */
export async function waitBeforeService(
  context: RunContext,
  waiter: PrerequisiteWaiter,
  turn: ServiceTurn,
): Promise<RunEnding | StaysDown | undefined> {
  const { queue, stopRequests } = waiter;
  const { service, alongside } = turn;
  const held = (await findHoldAfterEarlierService(context, waiter)) ?? (await stopRequests.checkBeforeStart());
  if (held) return held;

  waiter.noteMetPrerequisites();
  await queue.letThrough(service.unit);
  if (mustWaitBefore(context, service)) {
    await queue.watchDependenciesOf(service.unit);
    // A unit ahead of the service may provide what it waits for.
    await queue.startUnitsAheadOf({ units: [service.unit], isDue: false, awaited: listAwaitedBy(context, [service]) });
    const unmet = await waitForRequires(context, waiter, turn);
    if (unmet) return unmet;
    waiter.noteMetPrerequisites();
  }
  if (queue.hasJobFor(service.unit)) return undefined;
  const lost = await waitForResourcesPulledIn(context, waiter, turn);
  if (lost) return lost;

  const down = [service.unit, ...alongside].filter(unit => !isUp(context.unitStates.get(unit)));
  await queue.startUnitsAheadOf({ units: down, isDue: true });
  // muster may have waited for a prerequisite or for parking, and a new request would overrule a stop of that time.
  return stopRequests.checkBeforeStart();
}

/** Returns a result if the service's `requires` got lost meanwhile, and have not come back. */
async function waitForResourcesPulledIn(
  context: RunContext,
  waiter: PrerequisiteWaiter,
  turn: ServiceTurn,
): Promise<RunEnding | StaysDown | undefined> {
  const { service } = turn;
  const isLater = listServicesAfterDaemons(context.config.services).includes(service);
  if (!isLater || !isStartedByMusterAtBoot(service) || isUp(context.unitStates.get(service.unit))) return undefined;
  const hasWaited = await waitForPlacement([service.unit], context);
  return hasWaited && mustWaitBefore(context, service) ? waitForRequires(context, waiter, turn) : undefined;
}

/** A service before the daemons may take so long that somebody disables the cluster meanwhile. */
async function findHoldAfterEarlierService(
  context: RunContext,
  { queue }: PrerequisiteWaiter,
): Promise<RunEnding | undefined> {
  const isBeforeCluster = getClusterStackState(context) === 'down' && !queue.bootWait.isRequested;
  const hasStartedDaemon = clusterDaemonUnits.some(unit => context.progress.handled.has(unit));
  if (context.progress.hasRequestedNothing || hasStartedDaemon || !isBeforeCluster) return undefined;
  return findHoldForDisabledCluster(context, queue);
}

/** Waits, with a new deadline, for the prerequisites in the service's `requires`. */
async function waitForRequires(
  context: RunContext,
  { watchlist, renewal, missing, queue }: PrerequisiteWaiter,
  { service, verifier }: ServiceTurn,
): Promise<RunEnding | StaysDown | undefined> {
  const { unit, requires } = service;
  const { config, ports, unitStates, adminRequests, wakeup, emit, stop } = context;
  const awaited = new Set(requires);
  const names = listAwaitedBy(context, [service]);
  const required = config.prerequisites.filter(entry => entry.required && names.has(entry.name));
  const reporter = new WaitReporter(emit);
  let wokenAt = ports.clock.now();
  let deadlineAt = wokenAt + config.deadline;
  adminRequests.acceptOnly(['skip']);

  try {
    for (;;) {
      for (const { name, by } of adminRequests.takeSkips()) watchlist.skip(name, by);
      // Somebody else has started the service meanwhile, so stop waiting for its prerequisites.
      if (isUp(unitStates.get(unit))) {
        for (const name of requires) if (isLacking(watchlist.getObservation(name))) missing.add(name);
        return undefined;
      }

      deadlineAt = renewal.renewIfDue(deadlineAt);
      const { verdict, statuses } = watchlist.decide(deadlineAt, awaited);
      // Only a new run reads the file again, so a missing prerequisite is no reason.
      renewal.isNeeded = () => required.some(({ name }) => statuses.get(name)?.is === 'settling');
      if (hasWaitFailed(verdict))
        return skipService(context, unit, describeUnmet(context, watchlist, { verdict, statuses }));

      if (verdict.is === 'holds') {
        const hasRechecked = await watchlist.refresh(wokenAt, awaited);
        if (hasRechecked || adminRequests.queue.length > 0) continue;
        for (const name of listUnmet(awaited, statuses)) missing.add(name);
        return undefined;
      }

      if (await verifier.hasFailed()) {
        const ending = createUnitFailureEnding(unit, `${unit} was not started: a service before it does not work`);
        return { ...ending, retriesAtBoot: isBootWithRunningDaemons(context) };
      }
      reporter.reportPrerequisites(unit, awaited, statuses);
      const stopped = await findStopOfWaitingService(context, unit, queue.bootWait.firstInvocationAt);
      if (stopped) return stopped;
      await wakeup.waitForChange(ports.clock, verdict.wakeAt, stop.signal);
      wokenAt = ports.clock.now();
    }
  } finally {
    adminRequests.acceptOnly([]);
  }
}

function isLacking(observation: Observation): boolean {
  return observation.status !== 'met' && observation !== notCheckedYetObservation;
}

function skipService(context: RunContext, unit: string, unmet: RunEnding): RunEnding {
  const reason = `${unit} was not started: ${unmet.reason}`;
  context.progress.handled.add(unit);
  context.emit({ type: 'service-skipped', unit, cause: 'requires', detail: reason });
  return { ...unmet, reason, culprit: unit, retriesAtBoot: isBootWithRunningDaemons(context) };
}
