import { closeSync, constants, fstatSync, openSync, writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { isatty } from 'node:tty';
import { codeOf } from './error-code.ts';

/**
 * muster holds this much unread output, which is half an hour of a live view. It drops further pieces, each as a whole.
 */
const mostHeld = 1024 * 1024;
const retryDelay = 50;

export interface Output {
  /** Writes without waiting. Text that the reader does not take now is written later, in order. */
  readonly write: (text: string) => void;
  /** Resolves when all is written, or nobody will ever read it. */
  drained(): Promise<void>;
}

/**
 * Returns an output to a terminal or pipe that does not block muster. Node writes to both synchronously. After Ctrl-S
 * or in an idle pager the whole program would stop, perhaps between corosync and pacemaker. Returns undefined for a
 * file, which never blocks, and for a socket, which cannot be opened again.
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
      await sleep(retryDelay);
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

/**
 * Opens the terminal or pipe again, without blocking. The open file of the shell keeps its mode, because other programs
 * write to it too.
 */
function openAgain(descriptor: number): number | undefined {
  try {
    if (!isatty(descriptor) && !fstatSync(descriptor).isFIFO()) return undefined;
    const { O_WRONLY, O_NONBLOCK, O_NOCTTY } = constants;
    const opened = openSync(`/proc/self/fd/${descriptor}`, O_WRONLY | O_NONBLOCK | O_NOCTTY);
    if (isatty(opened) || fstatSync(opened).isFIFO()) return opened;
    closeSync(opened);
  } catch {
    // After `su`, the terminal belongs to another user and cannot be opened.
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
