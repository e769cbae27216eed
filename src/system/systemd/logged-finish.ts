/** systemd unloads a unit that nothing refers to, and forgets that it has run. Its journal entries still say so. */
import { logError, logErrorAndUse } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Ports } from '../ports.ts';
import { isInThisBoot, sysinitTarget } from './earlier-boots.ts';

/** The ids of systemd's messages about the end of a unit. A stop logs `success` too, and then `stopped`. */
export const endMessageIds = {
  success: '7ad2d189f7e94e70a38c781354912448',
  failure: 'd9b373ed55a64feb8242e02dbe79a49c',
  skipped: '0e4284a0caca4bfc81c0bb6786972673',
  stopped: '9d1aaa27d60140bd96365438aad20286',
} as const;

/** Returns when the unit's last run has ended in this way, or 0 if the journal does not say so. */
export async function readLoggedEnd(
  { id, how }: { readonly id: string; readonly how: keyof typeof endMessageIds },
  { commands }: Pick<Ports, 'commands'>,
  signal: AbortSignal,
): Promise<Milliseconds> {
  const command = [
    ...['journalctl', '--boot', '--quiet', '--no-pager', '--lines=1', '--output=export', '--output-fields=MESSAGE_ID'],
    ...['_PID=1', `UNIT=${id}`, ...Object.values(endMessageIds).map(message => `MESSAGE_ID=${message}`)],
  ];
  const result = await commands.run(command, { timeout: 3000, signal }).catch(logError);
  if (!result?.stdout.includes(`MESSAGE_ID=${endMessageIds[how]}`)) return 0;
  return Number(/^__MONOTONIC_TIMESTAMP=(\d+)/m.exec(result.stdout)?.[1]) / 1000;
}

/** Returns when the unit's last run of this boot has succeeded and ended by itself, or 0 if the journal does not say so. */
export async function readLoggedFinish(
  id: string,
  ports: Pick<Ports, 'commands' | 'systemd'>,
  signal: AbortSignal,
): Promise<Milliseconds> {
  const at = await readLoggedEnd({ id, how: 'success' }, ports, signal);
  if (at === 0) return 0;
  // A run before rescue.target counts, because nothing repeats the start by a device or a timer.
  // Only a soft-reboot leaves older entries, so in doubt the job does not run again.
  const isRecent = await isInThisBoot(at, ports.systemd, [sysinitTarget]).catch(logErrorAndUse(true));
  return isRecent ? at : 0;
}
