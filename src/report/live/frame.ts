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
  /** The height of the terminal. The frame leaves at least half of it to the lines above. */
  readonly rows: number;
}

/** In fewer columns than this, each prerequisite takes two lines: one for its time and one for its last result. */
const narrow = 60;
/** Each prerequisite also takes two lines if any name is longer than this. */
const longestName = 20;

/**
 * Returns the frame at `now`, a time on the events' clock, in lines that fit the terminal. It shows the unmet
 * prerequisites with their times and last results, or the services that are starting. The frame is empty before the run
 * begins and after it ends.
 */
export function liveFrame(state: RunState, now: Milliseconds, style: FrameStyle): string[] {
  if (!state.run || state.end) return [];
  // The last column stays free: some terminals wrap as soon as it is written.
  const columns = Math.max(1, style.columns - 1);
  return progressLines(state, now, { ...style, columns, most: Math.max(1, Math.floor(style.rows / 2) - 1) });
}

/**
 * `most` limits the number of lines below the heading. With `isWhole`, a prerequisite's last result is wrapped and not
 * cut.
 */
type ProgressStyle = Style & { readonly most: number; readonly isWhole?: boolean };

export function progressLines(state: RunState, now: Milliseconds, style: ProgressStyle): string[] {
  const page = new Page(style);
  if (isStarting(state)) addStarting(page, state, now, style);
  else addWaiting(page, state, now, style);
  // The live view has already printed the decisive prerequisite above its frame.
  const [decisive] = style.isWhole ? decisiveWords(state) : [];
  return decisive === undefined ? page.lines : [...wrap('', page.clean(decisive), style.columns), ...page.lines];
}

function addWaiting(page: Page, state: RunState, now: Milliseconds, style: ProgressStyle): void {
  const isNarrow = style.columns < narrow;
  page.section(fit(waitHead(state, now, isNarrow), style));

  const unmet = unmetPrerequisites(state);
  // Prerequisites that only services after pacemaker need delay nothing yet.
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
  const [what, detail] = [clean(doing, style), clean(seen, style)];
  const whole = detail === '' ? `  ${what}` : `  ${what}: ${detail}`;
  if (widthOf(whole) <= style.columns) return [whole];
  const below = [detail === '' ? what : `${what}:`, detail].flatMap(text => wrap('    ', text, style.columns));
  return below.filter(line => line !== '').map((line, index) => (index === 0 ? line.slice(2) : line));
}

function fit(line: string, style: Style): string {
  return cut(clean(line, style), style.columns, style);
}
