/**
 * Builds the frame: the lines at the bottom of the terminal that `muster up` keeps redrawing to show what is still in
 * progress.
 */
import type { Milliseconds } from '../../lib/duration.ts';
import { joinNames } from '../../lib/text/phrasing.ts';
import type { RunState } from '../../start/events/run-state.ts';
import {
  describeFailedPrerequisites,
  describeStartDelay,
  formatStartingHeading,
  formatWaitingHeading,
  isCorosyncPrerequisite,
  isServiceInProgress,
  isStartingServices,
  listUnmetPrerequisites,
} from '../phrases/progress.ts';
import {
  describeLastCheck,
  describeServiceProgress,
  formatWaitTimeAndLimit,
  listPrerequisiteRemarks,
  prependDescription,
} from '../phrases/states.ts';
import { dropEmpty, sanitizeLineForCharset, TerminalPage, type TerminalStyle } from '../text/layout.ts';
import { displayWidth, padEnd, truncateToWidth, wrapText } from '../text/wrap.ts';

export interface LiveViewStyle extends TerminalStyle {
  /**
   * The height of the terminal in lines. The redrawn progress lines take at most half of it, so that earlier output
   * stays visible.
   */
  readonly rows: number;
}

/** In fewer columns than this, each prerequisite takes two lines: one for its time and one for its last result. */
const narrowColumns = 60;
/** If any prerequisite's name is longer than this, the live view gives each prerequisite two lines instead of one. */
const maxNameWidth = 20;

/**
 * Returns the progress lines to redraw on the terminal: the unmet prerequisites with their last results, or the
 * services that are starting. `now` uses the same clock as the run's events. There are no lines before the run begins
 * or after it ends.
 */
export function renderLiveFrame(state: RunState, now: Milliseconds, style: LiveViewStyle): string[] {
  if (!state.run || state.end) return [];
  // The last column stays free: some terminals wrap as soon as it is written.
  const columns = Math.max(1, style.columns - 1);
  return renderProgressLines(state, now, { ...style, columns, most: Math.max(1, Math.floor(style.rows / 2) - 1) });
}

/**
 * Options for the lines that show a run's progress. `most` limits the number of lines below the heading. With
 * `isWhole`, a long result of a check is wrapped instead of cut.
 */
type ProgressStyle = TerminalStyle & { readonly most: number; readonly isWhole?: boolean };

export function renderProgressLines(state: RunState, now: Milliseconds, style: ProgressStyle): string[] {
  const page = new TerminalPage(style);
  if (isStartingServices(state)) addStarting(page, state, now, style);
  else addWaiting(page, state, now, style);
  // `muster status` names a late or broken required prerequisite above the progress lines. The live view of `muster up`
  // does not, because it has already printed a line about it.
  const [failure] = style.isWhole ? describeFailedPrerequisites(state) : [];
  return failure === undefined ? page.lines : [...wrapText('', page.sanitize(failure), style.columns), ...page.lines];
}

function addWaiting(page: TerminalPage, state: RunState, now: Milliseconds, style: ProgressStyle): void {
  const isNarrow = style.columns < narrowColumns;
  page.addSection(fitToTerminal(formatWaitingHeading(state, now, isNarrow), style));

  const unmet = listUnmetPrerequisites(state);
  // If all of corosync's prerequisites are met, the view shows what else delays its start. Prerequisites that only
  // later services need are not listed, because they delay nothing yet.
  if (!unmet.some(isCorosyncPrerequisite)) {
    const lines = dropEmpty(describeStartDelay(state, now)).flatMap(text =>
      wrapText('  ', page.sanitize(text), style.columns),
    );
    page.add(...lines.slice(0, style.most).map(line => fitToTerminal(line, style)));
    return;
  }

  const isTall = isNarrow || unmet.some(({ planned }) => displayWidth(planned.name) > maxNameWidth);
  const fitting = Math.max(1, Math.floor(style.most / (isTall ? 2 : 1)));
  const shown = unmet.slice(0, unmet.length > fitting ? Math.max(1, fitting - 1) : fitting).map(row => {
    const limit = [formatWaitTimeAndLimit(row, state, now), ...listPrerequisiteRemarks(row.planned)].join(', ');
    return {
      name: page.sanitize(row.planned.name),
      limit,
      seen: prependDescription(row.planned.description, describeLastCheck(row)),
    };
  });

  const names = page.measureNameColumn(shown, maxNameWidth);
  const limits = Math.min(24, Math.max(...shown.map(({ limit }) => displayWidth(limit))));
  const indent = isNarrow ? '' : '  ';
  for (const { name, limit, seen } of shown) {
    const head = `  ${padEnd(name, names)}  ${padEnd(limit, limits)}  `;
    if (isTall) page.add(fitToTerminal(`${indent}${name} ${limit}`, style), fitToTerminal(`${indent}  ${seen}`, style));
    else if (style.isWhole) page.addWrapped(head, seen);
    else page.add(fitToTerminal(head + seen, style));
  }

  const more = unmet.slice(shown.length).map(({ planned }) => planned.name);
  if (more.length > 0) page.add(fitToTerminal(`  and ${more.length} more: ${joinNames(more, 6)}`, style));
}

function addStarting(page: TerminalPage, state: RunState, now: Milliseconds, { most, ...style }: ProgressStyle): void {
  const busy = state.services.rows().filter(isServiceInProgress);
  const blocks = busy.slice(0, most).map(row => wrapServiceProgress(describeServiceProgress(row, state, now), style));
  const share = blocks.flat().length > most ? Math.floor(most / blocks.length) : most;

  page.addSection(fitToTerminal(formatStartingHeading(state, now), style));
  for (const lines of blocks) {
    // The starting services share the available terminal lines equally. If a service's text needs more lines, the rest
    // is appended to its last line and cut at the terminal's width.
    const rest = lines.splice(share).map(line => line.trimStart());
    page.add(...lines.with(-1, [lines.at(-1), ...rest].join(' ')).map(line => fitToTerminal(line, style)));
  }
}

/**
 * Formats what a starting service is doing, and the last detail known about it. If both do not fit on one line, the
 * detail moves below instead of being cut, because it appears nowhere else.
 */
function wrapServiceProgress(
  { activity, seen }: ReturnType<typeof describeServiceProgress>,
  style: TerminalStyle,
): string[] {
  const [what, detail] = [sanitizeLineForCharset(activity, style), sanitizeLineForCharset(seen, style)];
  const whole = detail === '' ? `  ${what}` : `  ${what}: ${detail}`;
  if (displayWidth(whole) <= style.columns) return [whole];
  const below = [detail === '' ? what : `${what}:`, detail].flatMap(text => wrapText('    ', text, style.columns));
  return below.filter(line => line !== '').map((line, index) => (index === 0 ? line.slice(2) : line));
}

function fitToTerminal(line: string, style: TerminalStyle): string {
  return truncateToWidth(sanitizeLineForCharset(line, style), style.columns, style);
}
