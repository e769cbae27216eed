/** Refuses Ctrl-Z at moments when a suspended muster would harm the cluster. */
import { pacemaker } from '../../cluster/unit-names.ts';
import type { Config } from '../../config/config.ts';
import { formatCodeAndMessage } from '../../lib/messages/catalogue.ts';
import type { RunEvent, RunEventListener } from '../../start/events/run-event.ts';
import type { CommandContext } from './command-context.ts';

/**
 * Ignores Ctrl-Z until the returned function is called. The first Ctrl-Z prints a notice, in which `untilText` says how
 * long this lasts. A suspended muster could leave corosync without pacemaker, and other nodes might fence this one.
 */
export function disableCtrlZ(
  { system, console }: Pick<CommandContext, 'system' | 'console'>,
  untilText: string,
): () => void {
  let hasExplained = false;
  return system.refuseSuspend(() => {
    if (!hasExplained) console.err(`muster: ${formatCodeAndMessage('suspend-refused', { end: untilText })}\n`);
    hasExplained = true;
  });
}

/**
 * Returns a listener for run events that disables Ctrl-Z while corosync may run without pacemaker, as after pacemaker
 * has failed. The first start needs no such protection, because systemd starts both in one transaction.
 */
export function disableCtrlZWhileCorosyncIsAlone(
  context: Pick<CommandContext, 'system' | 'console'>,
  { services }: Config,
): RunEventListener | undefined {
  if (!services.some(({ unit }) => unit === pacemaker)) return undefined;

  let allowSuspend: (() => void) | undefined;
  return event => {
    if (mayLeaveCorosyncAlone(event)) {
      allowSuspend ??= disableCtrlZ(context, 'pacemaker is started');
    } else if (makesSuspendSafe(event)) {
      allowSuspend?.();
      allowSuspend = undefined;
    }
  };
}

/** True if this event may leave corosync running without pacemaker, so that muster must ignore Ctrl-Z from now on. */
function mayLeaveCorosyncAlone(event: RunEvent): boolean {
  switch (event.type) {
    case 'service-stopping':
      return true;
    case 'service-failed':
      return event.unit === pacemaker;
    case 'service-attempt-ended':
      return event.unit === pacemaker && !event.active;
    default:
      return false;
  }
}

/**
 * True if this event makes Ctrl-Z safe again: pacemaker is starting or active, all services have stopped, or the run is
 * over.
 */
function makesSuspendSafe(event: RunEvent): boolean {
  switch (event.type) {
    case 'stack-retry':
    case 'run-ended':
      return true;
    case 'service-starting':
    case 'service-active':
    case 'service-found-active':
      return event.unit === pacemaker;
    default:
      return false;
  }
}
