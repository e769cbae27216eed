/** Follows a run at boot, and leaves a login message that tells administrators why this node is not in its cluster. */
import { ignoreAbort } from '../../lib/async.ts';
import { pointToMuster, removeLoginMessage, waitsFact, type PointerPorts } from '../../gate/pointers.ts';
import { lastOfTheCluster } from '../../cluster/units.ts';
import { restartStatus } from '../../engine/ending.ts';
import type { EventSink, RunEvent } from '../../engine/event.ts';
import { apply, initialState } from '../../engine/state.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Clock } from '../../ports.ts';

export interface Absence {
  readonly sink: EventSink;
  /** Resolves when the login message about this node's absence from the cluster has been written or removed. */
  close(): Promise<void>;
}

/**
 * muster waits this long before it writes the login message that the cluster has not started yet. Nobody logs in
 * sooner, and a quick boot saves the work of writing it.
 */
const quietTime: Milliseconds = 3000;

export function followAbsence(units: readonly string[], ports: PointerPorts & { readonly clock: Clock }): Absence {
  const waiting = new AbortController();
  const last = lastOfTheCluster(units);
  let state = initialState;
  let writing = Promise.resolve();

  const point = (fact: string) => (writing = writing.then(() => pointToMuster(fact, units, ports)));
  const withdraw = () => (writing = writing.then(() => removeLoginMessage(ports)));
  const endWait = () => waiting.abort();

  ports.clock.sleep(quietTime, waiting.signal).then(() => point(waitsFact), ignoreAbort(waiting.signal));

  return {
    sink(event) {
      state = apply(state, event);
      if (event.type === 'gate-passed' || event.type === 'service-found-active') endWait();
      if (event.type !== 'run-ended') return;
      endWait();
      // A run may fail because of pcsd or a later service, although the node has joined its cluster. The login message
      // is then removed.
      const isInCluster = last === undefined || state.services.get(last)?.status === 'ready';
      const fact = isInCluster ? undefined : factAfter(event);
      void (fact === undefined ? withdraw() : point(fact));
    },
    async close() {
      endWait();
      await writing;
    },
  };
}

function factAfter({ outcome, exitCode }: Extract<RunEvent, { type: 'run-ended' }>): string | undefined {
  if (exitCode === restartStatus) return waitsFact;
  if (outcome === 'held') return 'muster holds this node out of the cluster';
  if (outcome === 'failed' || outcome === 'broken') return 'muster could not start the cluster on this node';
  return undefined;
}
