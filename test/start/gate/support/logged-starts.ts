/** The journal entries of systemd about the starts of muster.service. Each invocation has the id `at-TIME`. */
import type { Milliseconds } from '../../../../src/lib/duration.ts';
import { restartScheduledId, unitStartingId } from '../../../../src/start/gate/stops/logged-restarts.ts';
import type { Ports } from '../../../../src/system/ports.ts';
import { createVirtualClock } from '../../../harnesses/simulation/clock.ts';
import { createVirtualCommands } from '../../../harnesses/simulation/commands.ts';

export interface LoggedStart {
  readonly at: Milliseconds;
  readonly isRestart?: boolean;
}

export function formatLoggedStarts(starts: readonly LoggedStart[]): string {
  const entries = starts.flatMap(({ at, isRestart }, index) => {
    const format = (message: string, invokedAt = 0): string =>
      `__MONOTONIC_TIMESTAMP=${at * 1000}\nMESSAGE_ID=${message}\nINVOCATION_ID=at-${invokedAt}\n\n`;
    const start = format(unitStartingId, at);
    return isRestart ? [format(restartScheduledId, starts[index - 1]?.at), start] : [start];
  });
  return entries.join('');
}

export function journalWith(starts: readonly LoggedStart[]): Ports['commands'] {
  return createVirtualCommands(createVirtualClock(), () => ({ stdout: formatLoggedStarts(starts) }));
}
