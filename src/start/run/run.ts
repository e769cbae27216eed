/**
 * The main path of muster. `muster up` (src/commands/up/up.ts) loads the file before these steps, and prints the report after
 * them.
 */
import type { Milliseconds } from '../../lib/duration.ts';
import { warnIfOptionalGivenUpTooSoon } from '../gate/delayed-unit-findings.ts';
import { ServiceStartSequence } from '../services/start-in-order.ts';
import { waitForPrerequisites } from '../wait/wait-for-prerequisites.ts';
import { beginRun, type StartupRunOptions } from './begin-run.ts';
import { endRun, type RunResult } from './end-run.ts';
import { isSuccessfulEnding } from './ending.ts';
import { continueWithRunningCluster } from './outside-start.ts';
import { runStackAttempts } from './stack-attempts.ts';

/** On a healthy node the services are active within this time. A check of the set-up may explain a slower start. */
const slowStartMs: Milliseconds = 5000;

/**
 * Waits for the prerequisites, starts the services and verifies that they work. A signal, or a failure of systemd, the
 * network or a command, becomes the returned outcome and never a rejection.
 */
export async function runStartup(request: StartupRunOptions): Promise<RunResult> {
  using activeRun = beginRun(request);
  const { context, diagnostics, queue } = activeRun;

  // These steps run once, unless the stack fails and `stack.attempts` allows another attempt.
  const lastEnding = await runStackAttempts(activeRun, async waiter => {
    const wait = await waitForPrerequisites(context, waiter, diagnostics);
    if (wait.is === 'ended') return wait.ending;
    if (wait.is === 'started-elsewhere') return continueWithRunningCluster(context, waiter, wait.stack, wait.when);

    using services = new ServiceStartSequence(context, waiter);
    diagnostics.scheduleSetUpCheck(slowStartMs, services.finished);
    const failure = await services.start();
    if (failure) return failure;

    const ending = await services.verify();
    if (isSuccessfulEnding(ending)) await warnIfOptionalGivenUpTooSoon(context, queue.bootDelay, waiter.missing);
    return ending;
  });

  if (isSuccessfulEnding(lastEnding)) await queue.finishWithCluster();
  return await endRun(activeRun, lastEnding);
}
