import { closeSync, constants, fstatSync, openSync, writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { isatty } from 'node:tty';
import { codeOf } from './error-code.ts';

/** Half an hour of a live view. What comes after it is dropped, each piece as a whole. */
const mostHeld = 1024 * 1024;
const lookAgainAfter = 50;

export interface Output {
  /** Never waits: what a reader does not take now is written when it does, in order. */
  readonly write: (text: string) => void;
  /** Resolves when all is written, or nobody will ever read it. */
  drained(): Promise<void>;
}

/**
 * Output to a terminal or pipe that does not block muster. Node writes to both synchronously, so after Ctrl-S or in an
 * idle pager the whole program would stop, perhaps between corosync and pacemaker. Undefined for a file, which never
 * blocks, and for a socket, which cannot be opened again.
 */
export function unblockedOutput(descriptor: number): Output | undefined {
  const opened = openAgain(descriptor);
  if (opened === undefined) return undefined;
  const held: Buffer[] = [];
  let bytes = 0;
  let flushed = Promise.resolve();

  const flush = async (): Promise<void> => {
    for (let piece = held.shift(); piece; piece = held.shift()) {
      const written = writeSome(opened, piece);
      bytes -= written;
      if (written === piece.length) continue;
      held.unshift(piece.subarray(written));
      await sleep(lookAgainAfter);
    }
  };

  return {
    write(text) {
      if (text === '' || bytes > mostHeld) return;
      held.push(Buffer.from(text));
      bytes += Buffer.byteLength(text);
      if (held.length === 1) flushed = flush();
    },
    drained: () => flushed,
  };
}

/** A description of its own: that of the shell, which others write to as well, keeps its mode. */
function openAgain(descriptor: number): number | undefined {
  try {
    if (!isatty(descriptor) && !fstatSync(descriptor).isFIFO()) return undefined;
    const { O_WRONLY, O_NONBLOCK, O_NOCTTY } = constants;
    const opened = openSync(`/proc/self/fd/${descriptor}`, O_WRONLY | O_NONBLOCK | O_NOCTTY);
    if (isatty(opened) || fstatSync(opened).isFIFO()) return opened;
    closeSync(opened);
  } catch {
    // Another user's terminal, behind `su`.
  }
  return undefined;
}

/** If the reader is gone, everything counts as written. */
function writeSome(descriptor: number, piece: Buffer): number {
  try {
    return writeSync(descriptor, piece);
  } catch (error) {
    return codeOf(error) === 'EAGAIN' ? 0 : piece.length;
  }
}
