/** Redraws lines in place at the end of the output on a terminal. */
import { Writable } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';
import { widthOf } from '../text/wrap.ts';

export interface Screen {
  /** Replaces the frame; `permanent` lines go above it for good. What is wider than the terminal is broken. */
  draw(permanent: readonly string[], frame: readonly string[], columns: number): void;
  /** Leaves the frame where it is: the next one is drawn below what is on the terminal by then. */
  leave(): void;
}

/**
 * Lines that are redrawn in place at the end of a terminal's output, by log-update, which takes 30 ms to load. The cursor stays
 * visible below them and nothing else of the terminal is changed, so that nothing is left to put right however muster
 * ends. Each drawing is one `write`, and none where nothing changed; what `write` throws is thrown on.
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
  /** Of the rows that were written, as wide as they are. */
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
 * log-update takes away as many rows as it wrote; a terminal that became narrower since has broken them into more. And on the cursor's
 * own row the terminal may have shown a key (^C).
 */
function clearBroken(rows: readonly number[], columns: number): string {
  if (rows.length === 0) return '';
  const more = rows.flatMap(width => broken(width, columns)).length - rows.length;
  return `\r\u001b[2K${'\u001b[1A\u001b[2K'.repeat(more)}`;
}

/** The widths of the rows that a line takes. */
function broken(width: number, columns: number): number[] {
  const whole = Math.max(1, columns);
  if (width <= whole) return [width];
  return [whole, ...broken(width - whole, columns)];
}
