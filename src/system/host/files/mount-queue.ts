/** Runs the calls for one mount one after the other, so that a mount that hangs holds one call, however many wait. */
import { coalesceCalls, timedOut, withStallTimeout, withTimeout } from '../../../lib/async.ts';
import { formatDuration, type Milliseconds } from '../../../lib/duration.ts';
import type { Clock } from '../../ports.ts';
import { getErrorCode } from '../error-code.ts';
import type { FileCall, FileToolRunner } from './file-calls.ts';
import type { KernelMount } from './mounts.ts';

/** A call fails if its mount is silent for this time, so that those whose callers have given up do not pile up. */
export const fileCallTimeoutMs: Milliseconds = 20_000;
/** A call gets at most this much more time while its mount answers the calls before it. */
const maxExtensionMs: Milliseconds = 300_000;
/** If a disk holds the thread for longer than this, the other disks go on in child processes. */
const threadTimeoutMs: Milliseconds = 250;

interface Request {
  readonly call: FileCall<unknown>;
  readonly path: string;
  readonly settle: (valueOrError: unknown) => void;
}

interface Queue {
  readonly requests: Set<Request>;
  readonly drain: () => void;
  answeredAt: Milliseconds;
}

/**
 * Only a child process touches a remote mount, because a thread that is stuck in the kernel would keep muster from
 * exiting. Local disks share one of muster's threads, so they cost no process while they work.
 */
export class PerMountCallQueues {
  readonly #clock: Clock;
  readonly #createToolRunner: (mount: KernelMount) => FileToolRunner;
  readonly #queues = new Map<string, Queue>();
  #inThread: { readonly ended: Promise<unknown>; readonly overdueAt: Milliseconds } | undefined;

  constructor(clock: Clock, createToolRunner: (mount: KernelMount) => FileToolRunner) {
    this.#clock = clock;
    this.#createToolRunner = createToolRunner;
  }

  async run<Value>(mount: KernelMount, call: FileCall<Value>, path: string): Promise<Value> {
    if (mount.backing === 'system') return call.inProcess(path);

    const { promise, resolve } = Promise.withResolvers<unknown>();
    const request: Request = { call, path, settle: resolve };
    const queue = this.#getOrCreateQueue(mount);
    queue.requests.add(request);
    queue.drain();

    const extendsUntil = this.#clock.now() + maxExtensionMs;
    const stallTimeout = { limit: fileCallTimeoutMs, progressAt: () => Math.min(queue.answeredAt, extendsUntil) };
    const result = await withStallTimeout(promise, stallTimeout, this.#clock, new AbortController().signal);
    queue.requests.delete(request);
    // The queue may have been made for another mount point with the same id, so its own error could name that one.
    if (result === timedOut || getErrorCode(result) === 'ETIMEDOUT') throw createMountTimeoutError(mount);
    queue.answeredAt = this.#clock.now();
    if (result instanceof Error) throw result;
    return result as Value;
  }

  #getOrCreateQueue(mount: KernelMount): Queue {
    const key = `${mount.backing} ${mount.id}`;
    const existing = this.#queues.get(key);
    if (existing) return existing;

    const requests = new Set<Request>();
    const drain = coalesceCalls(async () => {
      // The iteration of a Set also reaches what is added meanwhile.
      for (const request of requests) {
        const isServed = mount.backing === 'disk' && (await this.#tryInThread(request));
        if (!isServed) await this.#serveInChild(mount, request.call, requests);
        requests.delete(request);
      }
    });
    const queue: Queue = { requests, drain, answeredAt: -Infinity };
    this.#queues.set(key, queue);
    return queue;
  }

  async #tryInThread({ call, path, settle }: Request): Promise<boolean> {
    while (this.#inThread) {
      const remaining = this.#inThread.overdueAt - this.#clock.now();
      if (remaining <= 0) return false;
      await withTimeout(this.#inThread.ended, remaining, this.#clock, new AbortController().signal);
    }

    const ended = call
      .inProcess(path)
      .then(settle, settle)
      .finally(() => (this.#inThread = undefined));
    this.#inThread = { ended, overdueAt: this.#clock.now() + threadTimeoutMs };
    await ended;
    return true;
  }

  async #serveInChild(mount: KernelMount, call: FileCall<unknown>, requests: Set<Request>): Promise<void> {
    const sameCall = [...requests].filter(request => request.call === call);
    const batch = [...Map.groupBy(sameCall, ({ path }) => path)].slice(0, call.batchSize);
    if (batch.length === 0) return;

    const paths = batch.map(([path]) => path);
    const results = await call
      .inChild(paths, this.#createToolRunner(mount))
      .catch((error: unknown) => paths.map(() => error));
    for (const [index, [, pathRequests]] of batch.entries()) {
      for (const request of pathRequests) {
        requests.delete(request);
        request.settle(results[index]);
      }
    }
  }
}

export function createMountTimeoutError({ path }: KernelMount): Error {
  const message = `the file system at ${path} did not answer within ${formatDuration(fileCallTimeoutMs)}`;
  return Object.assign(new Error(message), { code: 'ETIMEDOUT' });
}
