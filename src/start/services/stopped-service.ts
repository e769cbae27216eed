/**
 * Somebody may stop a hanging or failing service before pacemaker in order to repair it. The boot then waits for that
 * person's start. Between the daemons it waits for only one deadline, because corosync runs alone meanwhile.
 */
import { corosync } from '../../cluster/unit-names.ts';
import type { Service } from '../../config/config.ts';
import { blocksNextServices } from '../../config/essential-services.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import { isUp, type Systemd, type UnitDetails, type UnitFacts } from '../../system/systemd/systemd.ts';
import { isBootRun, type RunContext } from '../context/run-context.ts';
import { isFinishedOneshot } from '../gate/parking/unit-results.ts';
import type { StopRequestWatcher } from '../gate/stops/stop-requests.ts';
import { findCausesOfStop, maxPropagationMs } from '../gate/stops/stopped-requirement.ts';
import { createUnitFailureEnding, type RunEnding } from '../run/ending.ts';
import { isBootWithRunningDaemons, isDownWithoutRestart } from '../verify/service-failure.ts';
import { findEndOfWaitForService } from './auto-restart.ts';
import { comesBeforeDaemons, comesBetweenDaemons } from './queued-job-order.ts';
import type { StartFailure } from './start-job.ts';

/** With `stopped`, nobody has started the service by the deadline. With `due`, muster itself may start it again. */
export type StoppedServiceResult = 'active' | 'finished' | 'due' | 'stopped' | 'held' | 'given-up';

const pollIntervalMs: Milliseconds = 2000;
const sigterm = 15;
const stopNote = 'somebody has stopped it or a unit that it needs, and the cluster waits for its start';

/** Call this once neither muster nor systemd makes another attempt. */
export async function isAwaitedAfterStop(
  context: RunContext,
  service: Service,
  failure: StartFailure,
): Promise<boolean> {
  const { unit } = service;
  const delaysCluster = comesBeforeDaemons(unit, context.config) || comesBetweenDaemons(unit, context.config);
  if (!isBootRun(context) || !blocksNextServices(service) || !delaysCluster) return false;
  if (failure.reasonCode === 'start-cancelled') return true;
  return failure.is === 'failed' && hasStopEndedRestarts(await context.ports.systemd.details(unit));
}

/** A stop ends a running attempt with SIGTERM. Between two attempts, it leaves the unit inactive with its failure. */
function hasStopEndedRestarts({ activeState, service }: UnitDetails): boolean {
  if (service === undefined || service.restart === 'no') return false;
  if (service.mainExitStatus === sigterm && ['success', 'signal'].includes(service.result)) return true;
  return activeState === 'inactive' && service.result !== 'success';
}

/** Call this at the turn of a slow service that is down. In doubt it counts as stopped, unless it has gone down with corosync. */
export async function wasStoppedWithoutCorosync({ ports, progress }: RunContext, unit: string): Promise<boolean> {
  const details = await ports.systemd.details(unit);
  const corosyncLeftAt = progress.unitFacts.get(corosync)?.inactiveEnterAt ?? 0;
  const hasEndedSince = isDownWithoutRestart(details) && details.stateChangeAt > corosyncLeftAt;
  if (!hasEndedSince || details.activeEnterAt > corosyncLeftAt) return false;

  const { activeState, service } = details;
  return activeState === 'inactive' || (service?.result === 'signal' && service.mainExitStatus === sigterm);
}

export async function waitForStartAfterStop(
  context: RunContext,
  unit: string,
  stopRequests: StopRequestWatcher,
): Promise<StoppedServiceResult> {
  const { ports, progress, stop, emit } = context;
  const began = ports.clock.now();
  progress.earlierRuns.record('awaited-after-stop', unit);
  emit({ type: 'service-observed', unit, status: 'unmet', reason: `${stopNote}; ${adviseStart(unit)}` });

  let hasStarted = false;
  let lost: readonly string[] = [];
  for (;;) {
    // Only the list has the type of a job.
    const [[state], facts] = await Promise.all([ports.systemd.list([unit]), ports.systemd.unit(unit)]);
    const isStarting = state?.activeState === 'activating' && state.job?.type !== 'stop';
    hasStarted ||= isStarting || facts.conditionAt > began;
    if (!hasStarted && lost.length === 0) lost = await findDependenciesLostWith(facts, ports.systemd);

    const result = await findEndOfStop(context, facts, { hasStarted, lost });
    if (result) {
      progress.earlierRuns.forget('awaited-after-stop', unit);
      return result;
    }
    if (!isBootWithRunningDaemons(context) && (await stopRequests.checkForHold())) return 'held';
    const end = findEndOfWaitForService(context, facts, began);
    if (end) return end === 'late' ? 'stopped' : end;
    await ports.clock.sleep(pollIntervalMs, stop.signal);
  }
}

/** A dependency that has gone down only later is no cause of the stop, because somebody may be repairing it. */
async function findDependenciesLostWith(facts: UnitFacts, systemd: Systemd): Promise<string[]> {
  if (!isDownWithoutRestart(facts)) return [];
  const causes = await findCausesOfStop(facts.id, facts.stateChangeAt, [], systemd);
  return causes.filter(cause => cause.activeExitAt <= facts.stateChangeAt + maxPropagationMs).map(({ id }) => id);
}

async function findEndOfStop(
  { ports }: RunContext,
  facts: UnitFacts,
  { hasStarted, lost }: { readonly hasStarted: boolean; readonly lost: readonly string[] },
): Promise<StoppedServiceResult | undefined> {
  if (isUp(facts)) return 'active';
  if (!isDownWithoutRestart(facts)) return undefined;
  if (hasStarted && facts.conditionResult)
    return (await isFinishedOneshot(facts, ports.systemd)) ? 'finished' : undefined;

  const isSkipped = hasStarted;
  const areDependenciesBack = lost.length > 0 && (await ports.systemd.list(lost)).every(isUp);
  return isSkipped || areDependenciesBack ? 'due' : undefined;
}

/** systemd restarts muster after this result, and the next run goes on. */
export function describeStoppedService(unit: string, result: 'stopped' | 'due'): RunEnding {
  const cause = result === 'due' ? 'a stop has ended its start; the next run starts it again' : stopNote;
  const ending = createUnitFailureEnding(unit, `${unit} has not started yet, because ${cause}`);
  return { ...ending, outcome: 'late', advice: result === 'due' ? '' : adviseStart(unit) };
}

function adviseStart(unit: string): string {
  return `to start it: systemctl start ${shellQuote(unit)}`;
}
