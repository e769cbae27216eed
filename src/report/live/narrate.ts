/** The events of a run as lines, for the journal and for plain output. */
import type { RunEvent } from '../../engine/event.ts';
import { apply, initialState } from '../../engine/state.ts';
import { clean, safeLine } from '../text/layout.ts';
import { prerequisiteText } from '../words/prerequisite.ts';
import { runText, waitBeginsWords, warning } from '../words/run.ts';
import { serviceText } from '../words/service.ts';
import type { Level, Line, Step } from './narration.ts';

// The lines of a run for the journal, a log file and the live view.

/** Follows one run: give it every event in order. */
export function createNarrator(): (event: RunEvent) => Line[] {
  let state = initialState;
  return event => {
    const before = state;
    state = apply(before, event);
    return narrate({ before, after: state, event });
  };
}

export function narrate(step: Step): Line[] {
  const { before, after, event } = step;
  const bug = after.defects.length > before.defects.length ? after.defects.at(-1) : undefined;
  if (bug) return warning(`a bug in muster: ${event.type} out of order: ${bug.reason}`);
  if (event.type === 'prerequisite-watched' && before.waitBeganAt === undefined)
    return [{ level: 'info', text: waitBeginsWords(after) }];
  if ('name' in event) return prerequisiteText(step, event);
  return 'unit' in event ? serviceText(step, event) : runText(step, event);
}

/** sd-daemon(3): the priority of a line on stderr, for the journal to take off. */
const prefixes: Readonly<Record<Level, string>> = { info: '<6>', warning: '<4>', error: '<3>' };

/** The lines of a run for the journal, without line feeds. One such function follows one run. */
export function createJournalLines(): (event: RunEvent) => string[] {
  const narrate = createNarrator();
  return event => narrate(event).map(({ level, text }) => prefixes[level] + safeLine(text));
}

/** The lines of a run for a pipe or a file, without line feeds. One such function follows one run. */
export function createProgressLines(style: { readonly utf8: boolean }): (event: RunEvent) => string[] {
  const narrate = createNarrator();
  return event => {
    const lines = narrate(event);
    return isLeftToTheReport(event) ? [] : lines.map(({ text }) => clean(text, style));
  };
}

/** A note can wait for the report, which follows on the same screen and has it anyway. */
export function isLeftToTheReport(event: RunEvent): boolean {
  return event.type === 'finding' && event.finding.severity === 'note';
}
