/**
 * Reports to units/muster-fallback that muster works. The file has one line: a word, a number that grows, and the id
 * that systemd has given this start of muster.service.
 */
import { timedOut, within } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { Ports } from '../ports.ts';
import { runFolder } from './units.ts';

export const lifePath = `${runFolder}/life`;

/**
 * `alive` means that muster runs and systemd answers it. `unable` means that muster runs, but cannot reach systemd.
 * `again` means that this attempt is over, and systemd starts the next one. `ended` means that muster has started the
 * cluster, or has stopped trying.
 */
export type Sign = 'alive' | 'unable' | 'again' | 'ended';

/** Writes a sign. It never waits and never throws. */
export type GiveSign = (sign: Sign) => void;

export function signLine(sign: Sign, number: number, invocationId: string): string {
  return `${sign} ${number} ${invocationId || 'none'}\n`;
}

/** A muster that crashes soon after each start must give no sign, so the first one comes late. */
const firstAfter: Milliseconds = 3000;
const every: Milliseconds = 5000;

/** Gives signs until `signal` aborts, and then resolves. */
export async function giveSignsOfLife(give: GiveSign, { clock, systemd }: Ports, signal: AbortSignal): Promise<void> {
  const ask = (): Promise<Sign> =>
    systemd.systemState().then(
      () => 'alive',
      () => 'unable',
    );

  const giveUnlessOver = (sign: Sign) => {
    signal.throwIfAborted();
    give(sign);
  };

  try {
    const first = ask();
    await clock.sleep(firstAfter, signal);
    // Only the first answer has so little time. A bus that has answered once gets its usual time to come back.
    const answer = await within(first, 1, clock, signal);
    giveUnlessOver(answer === timedOut ? 'unable' : answer);

    for (;;) {
      await clock.sleep(every, signal);
      giveUnlessOver(await ask());
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}
