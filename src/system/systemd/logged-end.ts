/** systemd unloads a unit that nothing refers to, and forgets that it has run. Its journal entries still say so. */
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Ports } from '../ports.ts';
import { isInThisBoot } from './systemd.ts';

export interface LoggedEnd {
  readonly at: Milliseconds;
  readonly hasSucceeded: boolean;
}

/** The ids of systemd's messages about the end of a unit. */
export const endMessageIds = {
  success: '7ad2d189f7e94e70a38c781354912448',
  failure: 'd9b373ed55a64feb8242e02dbe79a49c',
  skipped: '0e4284a0caca4bfc81c0bb6786972673',
} as const;

/** Returns how the unit has last ended in this boot, or undefined if the journal does not say. */
export async function readLoggedEnd(
  id: string,
  { commands, systemd }: Pick<Ports, 'commands' | 'systemd'>,
  signal: AbortSignal,
): Promise<LoggedEnd | undefined> {
  const command = [
    ...['journalctl', '--boot', '--quiet', '--no-pager', '--lines=1', '--output=export', '--output-fields=MESSAGE_ID'],
    ...['_PID=1', `UNIT=${id}`, ...Object.values(endMessageIds).map(message => `MESSAGE_ID=${message}`)],
  ];
  const { stdout = '' } = (await commands.run(command, { timeout: 3000, signal }).catch(logError)) ?? {};
  const at = Number(/^__MONOTONIC_TIMESTAMP=(\d+)/m.exec(stdout)?.[1] ?? 0) / 1000;
  if (!(await isInThisBoot(at, systemd))) return undefined;
  return { at, hasSucceeded: stdout.includes(`MESSAGE_ID=${endMessageIds.success}`) };
}
