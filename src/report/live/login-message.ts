/** Follows a run at boot, and leaves a login message that tells administrators why this node is not in its cluster. */
import { findLastClusterDaemon } from '../../cluster/unit-names.ts';
import { ignoreAbort } from '../../lib/async.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { RunEvent, RunEventListener } from '../../start/events/run-event.ts';
import { applyRunEvent, initialRunState } from '../../start/events/run-state.ts';
import {
  announceInMotdAndJournal,
  removeLoginMessage,
  waitingLoginMessage,
  type LoginMessagePorts,
} from '../../start/gate/login-message.ts';
import { exitCodeForSystemdRestart } from '../../start/run/ending.ts';
import type { Clock } from '../../system/ports.ts';

interface LoginMessageUpdater {
  readonly sink: RunEventListener;
  /** Resolves when the login message about this node's absence from the cluster has been written or removed. */
  close(): Promise<void>;
}

/**
 * muster waits this long before it writes the login message that the cluster has not started yet. Nobody logs in
 * sooner, and a quick boot saves the work of writing it.
 */
const messageDelayMs: Milliseconds = 3000;

export function startLoginMessageUpdater(
  units: readonly string[],
  ports: LoginMessagePorts & { readonly clock: Clock },
): LoginMessageUpdater {
  const messageTimer = new AbortController();
  const lastDaemon = findLastClusterDaemon(units);
  let state = initialRunState;
  let writing = Promise.resolve();

  const writeMessage = (fact: string) => {
    writing = writing.then(() => announceInMotdAndJournal(fact, units, ports));
    return writing;
  };
  const removeMessage = () => {
    writing = writing.then(() => removeLoginMessage(ports));
  };
  const cancelTimer = () => messageTimer.abort();

  ports.clock
    .sleep(messageDelayMs, messageTimer.signal)
    .then(() => writeMessage(waitingLoginMessage), ignoreAbort(messageTimer.signal));

  return {
    sink(event) {
      state = applyRunEvent(state, event);
      if (event.type === 'gate-passed' || event.type === 'service-found-active') cancelTimer();
      if (event.type !== 'run-ended') return;
      cancelTimer();
      // A run may fail because of pcsd or a later service, although the node has joined its cluster. The login message
      // is then removed.
      const isInCluster = lastDaemon === undefined || state.services.get(lastDaemon)?.status === 'ready';
      const fact = isInCluster ? undefined : explainAbsence(event);
      if (fact === undefined) removeMessage();
      else void writeMessage(fact);
    },
    async close() {
      cancelTimer();
      await writing;
    },
  };
}

function explainAbsence({ outcome, exitCode }: Extract<RunEvent, { type: 'run-ended' }>): string | undefined {
  if (exitCode === exitCodeForSystemdRestart) return waitingLoginMessage;
  if (outcome === 'held') return 'muster holds this node out of the cluster';
  if (outcome === 'failed' || outcome === 'broken') return 'muster could not start the cluster on this node';
  return undefined;
}
