/**
 * The format of the heartbeat file, which the script units/muster-fallback reads. Its one line has a status word, a
 * counter and the systemd invocation id of muster.service.
 */
import { musterRunFolder } from './muster-units.ts';

export const heartbeatPath = `${musterRunFolder}/life`;

/**
 * `alive` means that muster can do its work. `unable` means that muster runs, but cannot reach systemd.
 * `again` means that this invocation is over, and systemd starts the next one. `ended` means that muster has started the
 * cluster, or has stopped trying.
 */
export type HeartbeatStatus = 'alive' | 'unable' | 'again' | 'ended';

export function formatHeartbeatLine(status: HeartbeatStatus, counter: number, invocationId: string): string {
  return `${status} ${counter} ${invocationId || 'none'}\n`;
}
