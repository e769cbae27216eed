/** Reads the files of the search for start scripts. Each may be huge, private, a device, or on a dead mount. */
import { timedOut, withTimeout } from '../../lib/async.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { getErrorMessage } from '../../lib/text/phrasing.ts';
import type { FileSystemPort, Ports } from '../../system/ports.ts';

export interface ClockAndSignal {
  readonly clock: Ports['clock'];
  readonly signal: AbortSignal;
}

export interface BoundedFileReader extends Pick<FileSystemPort, 'list'> {
  /** Returns the beginning of a plain text file, with Unix line ends. */
  read(path: string): Promise<string | undefined>;
  /** Returns the real path of an executable file. */
  executable(path: string): Promise<string | undefined>;
  /** Adds a failure and returns true once the whole search has taken too long. */
  recordIfOverdue(): boolean;
  /** One sentence for each file that muster could not read. */
  readonly failures: ReadonlySet<string>;
}

const maxBytes = 256 * 1024;
const timeout: Milliseconds = 5000;
const searchTimeout: Milliseconds = 20_000;

export function createBoundedFileReader(files: FileSystemPort, { clock, signal }: ClockAndSignal): BoundedFileReader {
  const failures = new Set<string>();
  const deadline = clock.now() + searchTimeout;
  // Each call that hangs may block a thread of Node.js, so the first one ends the search.
  let hangs = false;

  async function accessWithTimeout<Value>(
    path: string,
    access: (path: string) => Promise<Value>,
  ): Promise<Value | undefined> {
    if (hangs) return undefined;
    try {
      const answer = await withTimeout(access(path), timeout, clock, signal);
      if (answer !== timedOut) return answer;
      hangs = true;
      failures.add(`${path} gave no answer within ${formatDuration(timeout)}`);
    } catch (error) {
      signal.throwIfAborted();
      failures.add(getErrorMessage(error));
    }
    return undefined;
  }

  function cached<Value>(access: (path: string) => Promise<Value>): (path: string) => Promise<Value | undefined> {
    const answers = new Map<string, Value | undefined>();
    return async path => {
      if (!answers.has(path)) answers.set(path, await accessWithTimeout(path, access));
      return answers.get(path);
    };
  }

  return {
    failures,
    recordIfOverdue() {
      if (clock.now() < deadline) return false;
      failures.add(`the search did not end within ${formatDuration(searchTimeout)}`);
      return true;
    },
    list: cached(async path => (await files.list(path))?.toSorted()),
    read: cached(path => readText(path, files)),
    executable: cached(async path => {
      const real = await plainFile(path, files);
      const entry = real === undefined ? undefined : await files.entry(real);
      return entry && (entry.mode & 0o111) !== 0 ? real : undefined;
    }),
  };
}

/** Leaves out the files of the kernel, because reading one such as /proc/kmsg changes it. */
async function plainFile(path: string, files: FileSystemPort): Promise<string | undefined> {
  if ((await files.type(path)) !== 'file') return undefined;
  const real = (await files.realPath(path)) ?? path;
  return /^\/(proc|sys)\//.test(real) ? undefined : real;
}

async function readText(path: string, files: FileSystemPort): Promise<string | undefined> {
  const real = await plainFile(path, files);
  if (real === undefined) return undefined;
  const text = await files.read(real, maxBytes, bytes => (bytes.includes(0) ? '' : String(bytes)));
  return text?.replace(/^\ufeff/, '').replaceAll(/\r\n?/g, '\n');
}
