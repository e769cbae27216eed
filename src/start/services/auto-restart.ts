/**
 * A service may fail all of muster's attempts and still come up by its Restart=, as it would on an enabled node. So a
 * boot follows those restarts: for a service before the daemons until systemd gives up, and for the others up to
 * pacemaker for a while.
 */
import { corosync, findLastClusterDaemon, getResourceManagerUnit } from '../../cluster/unit-names.ts';
import type { Service } from '../../config/config.ts';
import { blocksNextServices } from '../../config/essential-services.ts';
import { createAbortScope, untilAborted } from '../../lib/async.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import {
  isAutoRestartPending,
  isInactive,
  isUp,
  type UnitDetails,
  type UnitFacts,
} from '../../system/systemd/systemd.ts';
import { ChangeNotifier } from '../context/change-notifier.ts';
import {
  isBootRun,
  isOfBoot,
  listConfiguredDaemons,
  listServiceUnits,
  type RunContext,
} from '../context/run-context.ts';
import type { StopRequestWatcher } from '../gate/stops/stop-requests.ts';
import { createUnitFailureEnding, type RunEnding } from '../run/ending.ts';
import { isBootWithRunningDaemons, isDownWithoutRestart } from '../verify/service-failure.ts';
import { comesBeforeDaemons, comesBetweenDaemons } from './queued-job-order.ts';
import { leaveStartToNextRun } from './slow-service.ts';

/** systemd was still trying at the deadline (`late`), or when somebody stopped the cluster (`held`). */
export type AutoRestartResult = 'active' | 'finished' | 'late' | 'held' | 'given-up';

const pollIntervalMs: Milliseconds = 2000;
/** With the unit of its package, pacemaker is back or has reached its start limit within this time. */
const managerLimitMs: Milliseconds = 30_000;

/** Call this once muster's own attempts have failed. */
export async function waitForAutoRestarts(
  context: RunContext,
  service: Service,
  stopRequests: StopRequestWatcher,
): Promise<AutoRestartResult> {
  const { ports, unitStates, stop, emit } = context;
  const { unit } = service;
  if (!isFollowed(context, service)) return 'given-up';

  using listening = createAbortScope();
  const changes = new ChangeNotifier();
  unitStates.onChange(unit, () => changes.notify(), listening.signal);
  const began = ports.clock.now();
  let details = await ports.systemd.details(unit);
  if (details.service?.restart === 'no') return 'given-up';
  if (!classify(details))
    emit({ type: 'service-observed', unit, status: 'unmet', reason: 'waits for systemd to start it again (Restart=)' });

  for (;;) {
    const result = classify(details) ?? findEndOfWait(context, service, details, began);
    if (result) return result;
    if (await stopRequests.checkForHold()) return 'held';
    await changes.waitForChange(ports.clock, ports.clock.now() + pollIntervalMs, stop.signal);
    details = await ports.systemd.details(unit);
  }
}

function isFollowed(context: RunContext, service: Service): boolean {
  if (!isOfBoot(context) || !blocksNextServices(service)) return false;
  const { config } = context;
  const { unit } = service;
  // muster.service resumes after a typed run that has requested no daemon, and then follows such a service itself.
  if (comesBeforeDaemons(unit, config)) return isBootRun(context);
  return unit === getResourceManagerUnit(config) || comesBetweenDaemons(unit, config);
}

/** Returns undefined for as long as muster follows a service that systemd has not given up. */
function findEndOfWait(
  context: RunContext,
  service: Service,
  details: UnitDetails,
  began: Milliseconds,
): AutoRestartResult | undefined {
  const { config, ports } = context;
  if (details.name === getResourceManagerUnit(config)) {
    const waitedMs = ports.clock.now() - began;
    // A restart that begins after the run brings the parked services with it, but one that is under way does not.
    return waitedMs >= managerLimitMs && isAutoRestartPending(details) ? 'given-up' : undefined;
  }
  const end = findEndOfWaitForService(context, details, began);
  return end === 'given-up' && leaveStartToNextRun(context, service) ? 'late' : end;
}

/** The wait for a service between the daemons ends at the deadline, because corosync must not vote alone for ever. */
export function findEndOfWaitForService(
  context: RunContext,
  service: UnitFacts,
  began: Milliseconds,
): 'late' | 'given-up' | undefined {
  const { config, unitStates, ports } = context;
  const deadlineAt = began + config.deadline;
  const isLate = ports.clock.now() >= deadlineAt;
  if (isBootWithRunningDaemons(context)) return 'given-up';
  if (!comesBetweenDaemons(service.name, config)) return isLate ? 'late' : undefined;

  // systemd would refuse to stop corosync under this start, which may still succeed.
  const isStarting = service.activeState === 'activating' && !isAutoRestartPending(service);
  if (isStarting && service.conditionAt <= deadlineAt) return undefined;
  const hasLostCorosync = [service, unitStates.get(corosync)].every(isDownWithoutRestart);
  return isLate || hasLostCorosync ? 'given-up' : undefined;
}

/** A restart of pacemaker may stop resources for minutes. systemd limits that time. */
export async function waitForRestartJobs({ config, ports, unitStates, stop }: RunContext): Promise<void> {
  for (const daemon of listConfiguredDaemons(config).filter(unit => unitStates.get(unit)?.job)) {
    // Signals omit the type of a job.
    const [state] = await ports.systemd.list([daemon]);
    if (state?.job?.type !== 'restart') continue;
    const job = await ports.systemd.follow(daemon);
    await untilAborted(job.ended, stop.signal);
  }
}

/** After a crash, the Restart= of pacemaker brings corosync back too. Returns true if the daemons run again. */
export async function waitForDaemonsToReturn(context: RunContext): Promise<boolean> {
  const { config, ports, wakeup, stop } = context;
  const daemon = findLastClusterDaemon(listServiceUnits(config));
  if (daemon === undefined || !isBootRun(context)) return false;

  const began = ports.clock.now();
  while (!isBootWithRunningDaemons(context)) {
    const state = await ports.systemd.unit(daemon);
    // If this run ended during the start of the daemon, nobody would start the parked services after it.
    const isStarting = state.job !== undefined && (isInactive(state) || state.activeState === 'activating');
    const giveUpAt = began + (isStarting ? Math.max(config.deadline, managerLimitMs) : managerLimitMs);
    if (ports.clock.now() >= giveUpAt || isDownWithoutRestart(state)) return false;
    await wakeup.waitForChange(ports.clock, giveUpAt, stop.signal);
  }
  return true;
}

/** systemd restarts muster after this result, and the next run goes on waiting. */
export function describeEndlessRestarts(unit: string, detail: string): RunEnding {
  const reason = `${unit} has not started yet, because ${detail}; systemd keeps starting it again (Restart=)`;
  return { ...createUnitFailureEnding(unit, reason), outcome: 'late' };
}

/** Returns undefined while systemd is still at work. */
function classify(details: UnitDetails): AutoRestartResult | undefined {
  if (isUp(details)) return 'active';
  if (!isDownWithoutRestart(details)) return undefined;
  const { service } = details;
  if (service?.type !== 'oneshot' || service.remainAfterExit || service.restarts === 0) return 'given-up';
  // A stop between two restarts leaves the exit status of the failed one.
  return service.result === 'success' && service.mainExitStatus === 0 ? 'finished' : 'given-up';
}
