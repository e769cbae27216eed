import { pacemaker } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import type { EventSink } from '../engine/event.ts';
import { labelled } from '../messages/catalogue.ts';
import type { Call } from './context.ts';

/**
 * Ignores Ctrl-Z until the returned function is called, and says why once: "until `end`". A suspended muster could
 * leave corosync without pacemaker, and the peers might fence the node.
 */
export function holdSuspend({ system, console }: Call, end: string): () => void {
  let told = false;
  return system.refuseSuspend(() => {
    if (!told) console.err(`muster: ${labelled('suspend-refused', { end })}\n`);
    told = true;
  });
}

/**
 * Ignores Ctrl-Z while corosync runs without pacemaker: after a failure of pacemaker or a stop of the cluster, until
 * pacemaker starts again, everything has stopped or the run ends. The first start needs no such protection, because
 * systemd starts both in one transaction.
 */
export function holdHalfWay(call: Call, { services }: Config): EventSink | undefined {
  if (!services.some(({ unit }) => unit === pacemaker)) return undefined;
  let release: (() => void) | undefined;
  return event => {
    const { type } = event;
    const fails = type === 'service-failed' || (type === 'service-attempt-ended' && !event.active);
    const starts = type === 'service-starting' || type === 'service-active' || type === 'service-found-active';
    if (type === 'service-stopping' || (fails && event.unit === pacemaker))
      release ??= holdSuspend(call, 'pacemaker is started');
    else if (type === 'stack-retry' || type === 'run-ended' || (starts && event.unit === pacemaker)) {
      release?.();
      release = undefined;
    }
  };
}
