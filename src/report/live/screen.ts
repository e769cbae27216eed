/** Redraws lines in place at the end of the output on a terminal. */
import { Writable } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';
import { displayWidth } from '../text/wrap.ts';

export interface RedrawableScreen {
  /**
   * Erases the previous progress lines, prints the `permanent` lines, and draws the new progress lines (`frame`) below
   * them. Lines that are wider than the terminal are wrapped.
   */
  draw(permanent: readonly string[], frame: readonly string[], columns: number): void;
  /**
   * Keeps the current progress lines on the terminal instead of erasing them. The next `draw` begins below whatever is
   * on the terminal by then.
   */
  leave(): void;
}

/**
 * Opens a screen that redraws lines with the npm package log-update, which is imported only here because loading it
 * takes 30 ms. It changes no terminal setting and never hides the cursor, so nothing needs restoring if muster is
 * killed. Each drawing calls `write` at most once, and errors from `write` reach the caller.
 */
export async function openRedrawableScreen(write: (text: string) => void): Promise<RedrawableScreen> {
  const { createLogUpdate } = await import('log-update');

  let drawing = '';
  const collect = (text: string, _encoding: string, done: () => void) => {
    drawing += text;
    done();
  };
  const terminal = Object.assign(new Writable({ decodeStrings: false, write: collect }), { columns: 0 });
  // log-update gets an unlimited height, because the caller already limits the number of lines to redraw.
  const update = createLogUpdate(terminal, { showCursor: true, defaultHeight: Number.POSITIVE_INFINITY });

  /**
   * The width of each terminal row that the last drawing wrote. It shows how many rows to erase if the terminal has
   * become narrower.
   */
  let rows: number[] = [];
  return {
    draw(permanent, frame, columns) {
      terminal.columns = columns;
      drawing = '';
      if (permanent.length > 0 || frame.length === 0) update.clear();
      // Permanent lines bypass log-update, because it would insert hard line breaks into long ones.
      drawing += permanent.map(line => `${line}\n`).join('');
      if (frame.length > 0) update(frame.join('\n'));
      if (drawing !== '') write(`${eraseRewrappedRows(rows, columns)}${drawing}`);
      rows = frame.flatMap(line => splitIntoRowWidths(displayWidth(stripVTControlCharacters(line)), columns));
    },
    leave() {
      update.done();
      rows = [];
    },
  };
}

/**
 * Returns escape sequences that erase leftover progress lines after the terminal has become narrower. The terminal then
 * wraps them into more rows than the log-update package wrote and would erase. The sequences also erase an echoed ^C on
 * the cursor's row.
 */
function eraseRewrappedRows(rows: readonly number[], columns: number): string {
  if (rows.length === 0) return '';
  const more = rows.flatMap(width => splitIntoRowWidths(width, columns)).length - rows.length;
  return `\r\u001b[2K${'\u001b[1A\u001b[2K'.repeat(more)}`;
}

/** Returns the widths of the rows that a line takes on the terminal. */
function splitIntoRowWidths(width: number, columns: number): number[] {
  const whole = Math.max(1, columns);
  if (width <= whole) return [width];
  return [whole, ...splitIntoRowWidths(width - whole, columns)];
}
