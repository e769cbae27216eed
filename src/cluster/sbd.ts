/** Reads the settings of sbd, from its file and from its disks. */
import type { Milliseconds } from '../lib/duration.ts';
import type { CommandRunner } from '../system/ports.ts';
import { parsePacemakerBoolean, parsePacemakerDuration } from './pacemaker/cib.ts';

/** The values of /etc/default/sbd or /etc/sysconfig/sbd. */
export type SbdSettings = ReadonlyMap<string, string>;

export const defaultSbdWatchdogTimeoutMs: Milliseconds = 5000;

/** Returns the disks in SBD_DEVICE. There are none if sbd works with a watchdog alone. */
export function listSbdDisks(settings: SbdSettings): string[] {
  const paths = (settings.get('SBD_DEVICE') ?? '').split(';').map(path => path.trim());
  return [...new Set(paths.filter(path => path.startsWith('/')))];
}

/**
 * Returns how long SBD_DELAY_START makes sbd sleep before it starts. The result `'msgwait'` means that the delay is the
 * msgwait timeout stored on the sbd disk.
 */
export function getSbdStartDelay(settings: SbdSettings): Milliseconds | 'msgwait' {
  const text = settings.get('SBD_DELAY_START') ?? 'no';
  const isWanted = parsePacemakerBoolean(text);
  if (isWanted === undefined) return parsePacemakerDuration(text) ?? 0;
  if (!isWanted) return 0;
  if (listSbdDisks(settings).length > 0) return 'msgwait';
  const watchdog = settings.get('SBD_WATCHDOG_TIMEOUT') ?? '';
  return 2 * (/^\d+$/.test(watchdog) ? Number(watchdog) * 1000 : defaultSbdWatchdogTimeoutMs);
}

/**
 * Reads the msgwait timeout, which sbd waits for a fencing message to arrive, from the first sbd disk that answers.
 * Returns undefined if none does, for example without root.
 */
export async function querySbdMsgwait(
  settings: SbdSettings,
  commands: CommandRunner,
  signal: AbortSignal,
): Promise<Milliseconds | undefined> {
  const dumpHeader = (disk: string) =>
    commands.run(['sbd', '-d', disk, 'dump'], { timeout: 5000, signal, outside: true });
  const dumps = await Promise.all(listSbdDisks(settings).map(dumpHeader));
  const seconds = /^Timeout \(msgwait\)\s*: (\d+)/m.exec(dumps.map(({ stdout }) => stdout).join('\n'))?.[1];
  return seconds === undefined ? undefined : Number(seconds) * 1000;
}

/**
 * Matches what sbd logs if its disk holds a fencing message for this node. With SBD_STARTMODE=clean, sbd then refuses
 * to start until an administrator clears the message.
 */
export const sbdFencingMessageLogPattern = /Found fencing message - aborting start-up/;
