/**
 * The code for stopping services that `muster down` and `muster up --recover` share. It guards against interruptions
 * that would leave corosync running without pacemaker.
 */
import { formatDuration } from '../../lib/duration.ts';
import { wrapAdviceSteps } from '../../report/text/remedy-steps.ts';
import { RunStopController, RunStoppedError } from '../../start/context/stop-controller.ts';
import { getExitCodeForOutcome } from '../../start/run/ending.ts';
import {
  stopUnitsInReverseOrder,
  type ServiceStopResult,
  type StopProgressEvent,
} from '../../start/stop/stop-in-order.ts';
import type { StopObjection } from '../../start/stop/stop-objections.ts';
import type { Ports } from '../../system/ports.ts';
import type { CommandContext } from './command-context.ts';
import { disableCtrlZ } from './suspend.ts';

/**
 * Returns an AbortSignal for SIGINT and SIGTERM. SIGHUP is ignored, so that a lost terminal cannot end the stop between
 * pacemaker and corosync.
 */
export function createInterruptSignal(system: CommandContext['system']): AbortSignal {
  const stop = new RunStopController();
  const ignoreHangup = () => undefined;
  system.stopOnSignals(stop, ignoreHangup);
  return stop.signal;
}

/** Returns the exit status if a signal has ended the stop, and throws any other error. */
export function reportInterruptedStop(
  context: Pick<CommandContext, 'error'>,
  error: unknown,
  next: { readonly goal: string; readonly command: string },
): number {
  if (!(error instanceof RunStoppedError)) throw error;
  context.error('stop-interrupted', next);
  return getExitCodeForOutcome('interrupted', error.cause);
}

/** Prints each reason why a stop would harm the cluster, with its remedy. */
export function printStopObjections(
  context: Pick<CommandContext, 'printError' | 'errStyle'>,
  heading: string,
  objections: readonly StopObjection[],
  ...closingLines: string[]
): void {
  const { columns } = context.errStyle;
  const lines = objections.flatMap(({ code, message, remedy }) => [
    `  ${code}: ${message}`,
    ...(remedy === '' ? [] : wrapAdviceSteps('    -> ', remedy, columns)),
  ]);
  context.printError([`muster: ${heading}`, ...lines, ...closingLines].join('\n'));
}

/** Stops the units in reverse order, and prints each step. */
export function stopServices(
  context: Pick<CommandContext, 'system' | 'console' | 'printProgress'>,
  units: readonly string[],
  ports: Ports,
  signal: AbortSignal,
): Promise<readonly ServiceStopResult[]> {
  const allowSuspend = disableCtrlZ(context, 'the stop has ended');
  return stopUnitsInReverseOrder(units, ports, step => printStep(context.printProgress, step), { signal }).finally(
    allowSuspend,
  );
}

function printStep(printProgress: (line: string) => void, step: StopProgressEvent): void {
  switch (step.is) {
    case 'stopping': {
      const time = Number.isFinite(step.limit) ? `at most ${formatDuration(step.limit)}` : 'without a time limit';
      printProgress(`stopping ${step.unit}, ${time}`);
      return;
    }
    case 'waiting':
      printProgress(`${step.unit} is waiting for resources: ${step.reason}`);
      return;
    case 'ended':
      if (step.result === 'was down') printProgress(`${step.unit} is ${step.detail}`);
      if (step.result === 'stopped')
        printProgress(
          `${step.unit} stopped after ${formatDuration(step.tookMs ?? 0)}${step.detail && `; ${step.detail}`}`,
        );
  }
}
