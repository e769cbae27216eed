/**
 * Asks the journal whether systemd itself has restarted muster.service. systemd also counts those restarts, but
 * `systemctl reset-failed` clears its count. units/muster-fallback/last-start.sh reads the same entries.
 */
import type { Milliseconds } from '../../../lib/duration.ts';
import { musterServiceUnit } from '../../../system/muster-units.ts';
import type { Ports } from '../../../system/ports.ts';

export interface LoggedRestarts {
  readonly count: number;
  /** Each start after this time was an automatic restart. */
  readonly since: Milliseconds;
  /** True if somebody has started muster.service anew at that time. */
  readonly followsStartByHand: boolean;
}

export const restartScheduledId = '5eb03494b6584870a536b337290809b3';
export const unitStartingId = '7d4958e842da4a758f6c1cdc7b36dcc5';

/** From version 257, systemd carries out a start during `RestartSec=` as its own restart, and only this text tells. */
const requestedRestartText = 'on client request,';

const command = [
  ...['journalctl', '--boot', '--quiet', '--no-pager', '--lines=20', '--output=export'],
  '--output-fields=MESSAGE,MESSAGE_ID,INVOCATION_ID',
  ...['_PID=1', `UNIT=${musterServiceUnit}`, `MESSAGE_ID=${restartScheduledId}`, `MESSAGE_ID=${unitStartingId}`],
];

/** Returns undefined unless the journal ends with the start of the current invocation. */
export async function readLoggedRestarts({
  commands,
  systemd,
}: Pick<Ports, 'commands' | 'systemd'>): Promise<LoggedRestarts | undefined> {
  const { stdout } = await commands.run(command, { timeout: 3000, signal: new AbortController().signal });
  const logged = stdout.trim().split('\n\n');
  const entries = logged.filter(entry => !entry.includes(requestedRestartText));
  const read = (index: number, field: string): string | undefined =>
    new RegExp(`^${field}=(.+)`, 'm').exec(entries[index] ?? '')?.[1];
  const isStart = (index: number): boolean => read(index, 'MESSAGE_ID') === unitStartingId;
  const isRestart = (index: number): boolean => isStart(index) && read(index - 1, 'MESSAGE_ID') === restartScheduledId;

  const last = entries.length - 1;
  if (!isStart(last)) return undefined;
  let first = last;
  while (isRestart(first)) first -= 2;

  // A journal that lags behind still ends with an earlier invocation.
  const { invocationId } = await systemd.unit(musterServiceUnit);
  if (read(last, 'INVOCATION_ID') !== invocationId) return undefined;
  return {
    count: (last - first) / 2,
    since: Number(read(Math.max(first, 0), '__MONOTONIC_TIMESTAMP')) / 1000,
    followsStartByHand: isStart(first) && isStart(first - 1),
  };
}
