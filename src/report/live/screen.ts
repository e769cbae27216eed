/** Redraws lines in place at the end of the output on a terminal. */
import { Writable } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';
import { widthOf } from '../text/wrap.ts';

export interface Screen {
  /**
   * Replaces the frame, and prints the `permanent` lines above it. Lines that are wider than the terminal are wrapped.
   */
  draw(permanent: readonly string[], frame: readonly string[], columns: number): void;
  /** Leaves the frame where it is. The next frame is drawn below whatever is on the terminal by then. */
  leave(): void;
}

/**
 * Opens a screen that draws with log-update, which takes 30 ms to load. The cursor stays visible and no terminal
 * setting changes, so nothing needs restoring however muster ends. Each drawing calls `write` once, or not at all if
 * nothing changed. Errors from `write` reach the caller.
 */
export async function openScreen(write: (text: string) => void): Promise<Screen> {
  const { createLogUpdate } = await import('log-update');

  let drawing = '';
  const collect = (text: string, _encoding: string, done: () => void) => {
    drawing += text;
    done();
  };
  const terminal = Object.assign(new Writable({ decodeStrings: false, write: collect }), { columns: 0 });
  // The caller limits the height of a frame.
  const update = createLogUpdate(terminal, { showCursor: true, defaultHeight: Number.POSITIVE_INFINITY });

  /** The widths of the frame's rows, as they were last written. */
  let rows: number[] = [];
  return {
    draw(permanent, frame, columns) {
      terminal.columns = columns;
      drawing = '';
      if (permanent.length > 0 || frame.length === 0) update.clear();
      // log-update would break long lines for good, so these bypass it.
      drawing += permanent.map(line => `${line}\n`).join('');
      if (frame.length > 0) update(frame.join('\n'));
      if (drawing !== '') write(`${clearBroken(rows, columns)}${drawing}`);
      rows = frame.flatMap(line => broken(widthOf(stripVTControlCharacters(line)), columns));
    },
    leave() {
      update.done();
      rows = [];
    },
  };
}

/**
 * Returns the escapes that clear what log-update misses. It clears as many rows as it wrote, but a terminal that became
 * narrower has wrapped them into more. The terminal may also have echoed a key (^C) on the cursor's row.
 */
function clearBroken(rows: readonly number[], columns: number): string {
  if (rows.length === 0) return '';
  const more = rows.flatMap(width => broken(width, columns)).length - rows.length;
  return `\r\u001b[2K${'\u001b[1A\u001b[2K'.repeat(more)}`;
}

/** Returns the widths of the rows that a line takes on the terminal. */
function broken(width: number, columns: number): number[] {
  const whole = Math.max(1, columns);
  if (width <= whole) return [width];
  return [whole, ...broken(width - whole, columns)];
}
