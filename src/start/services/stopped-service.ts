/**
 * Somebody may stop a hanging or failing service before the daemons in order to repair it. The boot then neither undoes
 * that stop nor gives up, and starts the cluster once the service runs.
 */
import type { Service } from '../../config/config.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import { isUp, type UnitDetails } from '../../system/systemd/systemd.ts';
import { getClusterStackState, isBootRun, type RunContext } from '../context/run-context.ts';
import { isFinishedOneshot } from '../gate/parking/unit-results.ts';
import type { StopRequestWatcher } from '../gate/stops/stop-requests.ts';
import { createUnitFailureEnding, type RunEnding } from '../run/ending.ts';
import { comesBeforeDaemons } from './queued-job-order.ts';
import type { StartFailure } from './start-job.ts';

/** With `stopped`, nobody has started the service by the deadline. */
export type StoppedServiceResult = 'active' | 'finished' | 'stopped' | 'held' | 'given-up';

const pollIntervalMs: Milliseconds = 2000;
const sigterm = 15;
const stopNote = 'somebody has stopped it, and the cluster waits for its start';

/** Call this once neither muster nor systemd makes another attempt. */
export async function isAwaitedAfterStop(
  context: RunContext,
  { unit, required, evenIfHeld }: Service,
  failure: StartFailure,
): Promise<boolean> {
  if (!isBootRun(context) || !required || evenIfHeld || !comesBeforeDaemons(unit, context.config)) return false;
  if (failure.reasonCode === 'start-cancelled') return true;
  return failure.is === 'failed' && hasStopEndedRestarts(await context.ports.systemd.details(unit));
}

/** A stop ends a running attempt with SIGTERM. Between two attempts, it leaves the unit inactive with its failure. */
function hasStopEndedRestarts({ activeState, service }: UnitDetails): boolean {
  if (service === undefined || service.restart === 'no') return false;
  if (service.mainExitStatus === sigterm && ['success', 'signal'].includes(service.result)) return true;
  return activeState === 'inactive' && service.result !== 'success';
}

export async function waitForStartAfterStop(
  context: RunContext,
  unit: string,
  stopRequests: StopRequestWatcher,
): Promise<StoppedServiceResult> {
  const { config, ports, progress, stop, emit } = context;
  const began = ports.clock.now();
  progress.earlierRuns.record('stopped', unit);
  emit({ type: 'service-observed', unit, status: 'unmet', reason: `${stopNote}; ${adviseStart(unit)}` });

  for (;;) {
    const facts = await ports.systemd.unit(unit);
    const hasFinished = facts.inactiveExitAt > began && (await isFinishedOneshot(facts, ports.systemd));
    if (isUp(facts) || hasFinished) {
      progress.earlierRuns.forget('stopped', unit);
      return hasFinished ? 'finished' : 'active';
    }
    if (getClusterStackState(context) === 'running') return 'given-up';
    if (await stopRequests.checkForHold()) return 'held';
    if (ports.clock.now() - began >= config.deadline) return 'stopped';
    await ports.clock.sleep(pollIntervalMs, stop.signal);
  }
}

/** systemd restarts muster after this result, and the next run goes on waiting. */
export function describeStoppedService(unit: string): RunEnding {
  const ending = createUnitFailureEnding(unit, `${unit} has not started yet, because ${stopNote}`);
  return { ...ending, outcome: 'late', advice: adviseStart(unit) };
}

function adviseStart(unit: string): string {
  return `to start it: systemctl start ${shellQuote(unit)}`;
}
