import { closeSync, constants, fstatSync, openSync, writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { isatty } from 'node:tty';
import { logError } from '../../lib/debug-log.ts';
import { getErrorCode } from './error-code.ts';

/**
 * The most bytes that muster buffers while a terminal or pipe does not read, enough for half an hour of its progress
 * display. Further writes are dropped whole.
 */
const maxBufferedBytes = 1024 * 1024;
const retryDelay = 50;

export interface NonBlockingOutput {
  /** Writes without waiting. Text that the reader does not take now is written later, in order. */
  readonly write: (text: string) => void;
  /** Resolves when all buffered text has been written, or when the reader of the terminal or pipe is gone. */
  drained(): Promise<void>;
}

/**
 * Returns a writer for a terminal or pipe that never blocks. Node's own writes are synchronous, so Ctrl-S or an idle
 * pager would freeze muster, perhaps halfway through starting the cluster. Returns undefined for a file, which never
 * blocks, and for a socket, which cannot be reopened.
 */
export function openNonBlockingOutput(descriptor: number): NonBlockingOutput | undefined {
  const opened = reopenNonBlocking(descriptor);
  if (opened === undefined) return undefined;
  const buffered: Buffer[] = [];
  let bytes = 0;
  let flushed = Promise.resolve();

  const flush = async (): Promise<void> => {
    for (let chunk = buffered.shift(); chunk; chunk = buffered.shift()) {
      const written = writeSome(opened, chunk);
      bytes -= written;
      if (written === chunk.length) continue;
      buffered.unshift(chunk.subarray(written));
      await sleep(retryDelay);
    }
  };

  return {
    write(text) {
      if (text === '' || bytes > maxBufferedBytes) return;
      buffered.push(Buffer.from(text));
      bytes += Buffer.byteLength(text);
      if (buffered.length === 1) flushed = flush();
    },
    drained: () => flushed,
  };
}

/**
 * Reopens a terminal or pipe through /proc/self/fd with O_NONBLOCK. Setting that flag on the inherited descriptor would
 * also affect the shell and other programs that share it.
 */
function reopenNonBlocking(descriptor: number): number | undefined {
  try {
    if (!isatty(descriptor) && !fstatSync(descriptor).isFIFO()) return undefined;
    const { O_WRONLY, O_NONBLOCK, O_NOCTTY } = constants;
    const opened = openSync(`/proc/self/fd/${descriptor}`, O_WRONLY | O_NONBLOCK | O_NOCTTY);
    if (isatty(opened) || fstatSync(opened).isFIFO()) return opened;
    closeSync(opened);
  } catch (error) {
    // After `su`, the terminal belongs to another user and cannot be reopened, so muster gets no non-blocking
    // descriptor for it.
    logError(error);
  }
  return undefined;
}

/**
 * Writes as much as the terminal or pipe takes now, and returns the number of bytes. If the reader is gone, all bytes
 * count as written, so muster does not retry.
 */
function writeSome(descriptor: number, chunk: Buffer): number {
  try {
    return writeSync(descriptor, chunk);
  } catch (error) {
    return getErrorCode(error) === 'EAGAIN' ? 0 : chunk.length;
  }
}
