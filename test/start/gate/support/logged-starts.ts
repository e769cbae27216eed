/** The journal entries of systemd about the starts of muster.service. Each invocation has the id `at-TIME`. */
import type { Milliseconds } from '../../../../src/lib/duration.ts';
import { restartScheduledId, unitStartingId } from '../../../../src/start/gate/stops/logged-restarts.ts';
import type { Ports } from '../../../../src/system/ports.ts';
import { createVirtualClock } from '../../../harnesses/simulation/clock.ts';
import { createVirtualCommands } from '../../../harnesses/simulation/commands.ts';

export interface LoggedStart {
  readonly at: Milliseconds;
  readonly isRestart?: boolean;
  /** A start by hand has cut `RestartSec=` short. */
  readonly isRequested?: boolean;
}

export function formatLoggedStarts(starts: readonly LoggedStart[]): string {
  const entries = starts.flatMap(({ at, isRestart, isRequested }, index) => {
    const format = (id: string, text: string, invokedAt = 0): string =>
      `__MONOTONIC_TIMESTAMP=${at * 1000}\nMESSAGE_ID=${id}\nINVOCATION_ID=at-${invokedAt}\nMESSAGE=${text}\n\n`;
    const start = format(unitStartingId, 'Starting muster.service...', at);
    if (!isRestart) return [start];
    const text = `Scheduled restart job${isRequested ? ' immediately on client request' : ''}, restart counter is at 1.`;
    return [format(restartScheduledId, text, starts[index - 1]?.at), start];
  });
  return entries.join('');
}

export function journalWith(starts: readonly LoggedStart[]): Ports['commands'] {
  return createVirtualCommands(createVirtualClock(), () => ({ stdout: formatLoggedStarts(starts) }));
}
