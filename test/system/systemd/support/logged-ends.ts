/** The journal entry of systemd about the end of a unit. */
import type { Milliseconds } from '../../../../src/lib/duration.ts';
import { endMessageIds } from '../../../../src/system/systemd/logged-finish.ts';

export function formatLoggedEnd(end: keyof typeof endMessageIds, at: Milliseconds): string {
  return `__MONOTONIC_TIMESTAMP=${at * 1000}\nMESSAGE_ID=${endMessageIds[end]}\n\n`;
}
