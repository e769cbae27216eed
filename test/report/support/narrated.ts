import { createEventFormatter } from '../../../src/report/phrases/events.ts';
import { sanitizeLine } from '../../../src/report/text/layout.ts';
import type { RunEvent } from '../../../src/start/events/run-event.ts';

const priorities = { info: '<6>', warning: '<4>', error: '<3>' };

/** Returns the words for every event, each line with its priority. The journal takes only some of them. */
export function narrated(events: readonly RunEvent[]): string[] {
  return events.flatMap(createEventFormatter()).map(({ level, text }) => priorities[level] + sanitizeLine(text));
}
