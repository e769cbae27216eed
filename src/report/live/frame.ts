/** Builds the frame of the live view, which is the lines that show what is still in progress. */
import type { RunState } from '../../engine/state.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { joinNames } from '../../lib/text.ts';
import { clean, Page, present, type Style } from '../text/layout.ts';
import { cut, padEnd, widthOf, wrap } from '../text/wrap.ts';
import {
  decisiveWords,
  holdUpWords,
  isAtTheGate,
  isBusy,
  isStarting,
  startHead,
  unmetPrerequisites,
  waitHead,
} from '../phrases/run.ts';
import { described, describeService, lastSeen, marksOf, timeWords } from '../phrases/phase.ts';

export interface FrameStyle extends Style {
  /** Lines of the terminal; the frame leaves at least half of them to what is above. */
  readonly rows: number;
}

/** In fewer columns each prerequisite has a line for how long, and one for what was seen. */
const narrow = 60;
/** So does each when one of them has a longer name. */
const longestName = 20;

/**
 * What goes on at `now` (on the events' clock), as lines that fit the terminal's width: what is waited for, since when,
 * until when, what was seen last; or the services on their way. Empty before the run began and after it ended.
 */
export function liveFrame(state: RunState, now: Milliseconds, style: FrameStyle): string[] {
  if (!state.run || state.end) return [];
  // The last column stays free: some terminals wrap as soon as it is written.
  const columns = Math.max(1, style.columns - 1);
  return progressLines(state, now, { ...style, columns, most: Math.max(1, Math.floor(style.rows / 2) - 1) });
}

/** `most`: the lines below the heading. With `isWhole`, what was seen of a prerequisite takes as many as it needs. */
type ProgressStyle = Style & { readonly most: number; readonly isWhole?: boolean };

export function progressLines(state: RunState, now: Milliseconds, style: ProgressStyle): string[] {
  const page = new Page(style);
  if (isStarting(state)) addStarting(page, state, now, style);
  else addWaiting(page, state, now, style);
  // The live view has this above its frame already.
  const [decisive] = style.isWhole ? decisiveWords(state) : [];
  return decisive === undefined ? page.lines : [...wrap('', page.clean(decisive), style.columns), ...page.lines];
}

function addWaiting(page: Page, state: RunState, now: Milliseconds, style: ProgressStyle): void {
  const isNarrow = style.columns < narrow;
  page.section(fit(waitHead(state, now, isNarrow), style));
  const unmet = unmetPrerequisites(state);
  // What only services behind pacemaker need holds up nothing yet.
  if (!unmet.some(isAtTheGate)) {
    const lines = present(holdUpWords(state, now)).flatMap(text => wrap('  ', page.clean(text), style.columns));
    page.add(...lines.slice(0, style.most).map(line => fit(line, style)));
    return;
  }
  const isTall = isNarrow || unmet.some(({ planned }) => widthOf(planned.name) > longestName);
  const fitting = Math.max(1, Math.floor(style.most / (isTall ? 2 : 1)));
  const shown = unmet.slice(0, unmet.length > fitting ? Math.max(1, fitting - 1) : fitting).map(row => {
    const limit = [timeWords(row, state, now), ...marksOf(row.planned)].join(', ');
    return { name: page.clean(row.planned.name), limit, seen: described(row.planned.description, lastSeen(row)) };
  });
  const names = page.widest(shown, longestName);
  const limits = Math.min(24, Math.max(...shown.map(({ limit }) => widthOf(limit))));
  const indent = isNarrow ? '' : '  ';
  for (const { name, limit, seen } of shown) {
    const head = `  ${padEnd(name, names)}  ${padEnd(limit, limits)}  `;
    if (isTall) page.add(fit(`${indent}${name} ${limit}`, style), fit(`${indent}  ${seen}`, style));
    else if (style.isWhole) page.say(head, seen);
    else page.add(fit(head + seen, style));
  }
  const more = unmet.slice(shown.length).map(({ planned }) => planned.name);
  if (more.length > 0) page.add(fit(`  and ${more.length} more: ${joinNames(more, 6)}`, style));
}

function addStarting(page: Page, state: RunState, now: Milliseconds, { most, ...style }: ProgressStyle): void {
  const busy = state.services.rows().filter(isBusy);
  const blocks = busy.slice(0, most).map(row => linesOfService(describeService(row, state, now), style));
  const share = blocks.flat().length > most ? Math.floor(most / blocks.length) : most;
  page.section(fit(startHead(state, now), style));
  for (const lines of blocks) {
    // The lines that do not fit are joined to the last one.
    const rest = lines.splice(share).map(line => line.trimStart());
    page.add(...lines.with(-1, [lines.at(-1), ...rest].join(' ')).map(line => fit(line, style)));
  }
}

/** Nothing else shows the current observation of a service, so it moves below the time if it does not fit beside it. */
function linesOfService({ doing, seen }: ReturnType<typeof describeService>, style: Style): string[] {
  const [what, why] = [clean(doing, style), clean(seen, style)];
  const whole = why === '' ? `  ${what}` : `  ${what}: ${why}`;
  if (widthOf(whole) <= style.columns) return [whole];
  const below = [why === '' ? what : `${what}:`, why].flatMap(text => wrap('    ', text, style.columns));
  return below.filter(line => line !== '').map((line, index) => (index === 0 ? line.slice(2) : line));
}

function fit(line: string, style: Style): string {
  return cut(clean(line, style), style.columns, style);
}
