/** Refuses Ctrl-Z at moments when a suspended muster would harm the cluster. */
import { pacemaker } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import type { EventSink, RunEvent } from '../engine/event.ts';
import { labelled } from '../messages/catalogue.ts';
import type { Operator } from './operator.ts';

/**
 * Ignores Ctrl-Z until the returned function is called, and says why once: "until `end`". A suspended muster could
 * leave corosync without pacemaker, and the peers might fence the node.
 */
export function holdSuspend({ system, console }: Operator, end: string): () => void {
  let hasExplained = false;
  return system.refuseSuspend(() => {
    if (!hasExplained) console.err(`muster: ${labelled('suspend-refused', { end })}\n`);
    hasExplained = true;
  });
}

/**
 * Ignores Ctrl-Z while corosync runs without pacemaker: after a failure of pacemaker or a stop of the cluster, until
 * pacemaker starts again, everything has stopped or the run ends. The first start needs no such protection, because
 * systemd starts both in one transaction.
 */
export function holdHalfWay(caller: Operator, { services }: Config): EventSink | undefined {
  if (!services.some(({ unit }) => unit === pacemaker)) return undefined;

  let allowSuspend: (() => void) | undefined;
  return event => {
    if (beginsHalfWay(event)) {
      allowSuspend ??= holdSuspend(caller, 'pacemaker is started');
    } else if (endsHalfWay(event)) {
      allowSuspend?.();
      allowSuspend = undefined;
    }
  };
}

/** True if corosync may run without pacemaker from this event on. */
function beginsHalfWay(event: RunEvent): boolean {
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

/** True if pacemaker starts again, everything has stopped, or the run is over. */
function endsHalfWay(event: RunEvent): boolean {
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
