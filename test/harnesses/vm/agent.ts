import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

import type { RunResult } from '../lab/run.ts';

interface Reply {
  readonly id?: number;
  readonly return?: unknown;
  readonly error?: { readonly desc: string };
}

interface ExecStatus {
  readonly exited: boolean;
  readonly exitcode?: number;
  readonly signal?: number;
  readonly 'out-data'?: string;
  readonly 'err-data'?: string;
}

/** An emulated processor on a busy machine may take this long for an answer. */
const answerWithin = 300_000;

/** The channel to qemu-ga in a node. It lasts until qemu ends, also through a reset of the node. */
export class Agent {
  readonly #socket: Socket;
  readonly #waiting = new Map<number, (reply: Reply | undefined) => void>();
  #lastId = 0;

  private constructor(socket: Socket) {
    this.#socket = socket;
    const lines = createInterface({ input: socket });
    lines.on('line', line => this.#hear(line));
    lines.on('error', () => undefined);
    socket.on('close', () => this.#waiting.forEach(answer => answer(undefined)));
  }

  static async open(path: string): Promise<Agent> {
    const socket = connect(path);
    await once(socket, 'connect');
    return new Agent(socket);
  }

  get isOpen(): boolean {
    return !this.#socket.destroyed;
  }

  async isAnswering(): Promise<boolean> {
    return (await this.#ask('guest-ping', {}, 2_000)) !== undefined;
  }

  /** Starts a program, and resolves with its process id. */
  async start([path, ...arg]: readonly string[], input = ''): Promise<number> {
    const data = input === '' ? {} : { 'input-data': Buffer.from(input).toString('base64') };
    const reply = await this.#ask('guest-exec', { path, arg, 'capture-output': true, ...data }, answerWithin);
    if (reply?.return === undefined)
      throw new Error(`cannot start ${arg.join(' ')}: ${reply?.error?.desc ?? 'no answer'}`);
    return (reply.return as { readonly pid: number }).pid;
  }

  /** Waits for a program of `start`. Throws if the node has lost it, by a reset or a power-off. */
  async resultOf(pid: number, timeout: number): Promise<RunResult> {
    const deadline = performance.now() + timeout;
    for (let pause = 50; performance.now() < deadline; pause = Math.min(1_000, pause * 1.5)) {
      await sleep(pause);
      const reply = await this.#ask('guest-exec-status', { pid }, answerWithin);
      if (reply?.error || !this.isOpen) throw new Error(`the node has lost process ${pid}: it was reset or is off`);
      const status = reply?.return as ExecStatus | undefined;
      if (status?.exited) return resultOf(status);
    }
    return { exitCode: undefined, signal: undefined, timedOut: true, stdout: '', stderr: '' };
  }

  /** Undefined without an answer in time. */
  #ask(execute: string, parameters: object, timeout: number): Promise<Reply | undefined> {
    if (!this.isOpen) return Promise.resolve(undefined);
    const id = (this.#lastId += 1);
    const { promise, resolve } = Promise.withResolvers<Reply | undefined>();
    const timer = setTimeout(() => resolve(undefined), timeout);
    this.#waiting.set(id, resolve);
    this.#socket.write(`${JSON.stringify({ execute, arguments: parameters, id })}\n`);
    return promise.finally(() => {
      clearTimeout(timer);
      this.#waiting.delete(id);
    });
  }

  #hear(line: string): void {
    try {
      const reply = JSON.parse(line) as Reply;
      this.#waiting.get(reply.id ?? 0)?.(reply);
    } catch {
      // A reset has cut this line short.
    }
  }
}

function resultOf(status: ExecStatus): RunResult {
  const text = (data = ''): string => Buffer.from(data, 'base64').toString().replace(/\n$/, '');
  const end = { exitCode: status.exitcode, signal: status.signal?.toString(), timedOut: false };
  return { ...end, stdout: text(status['out-data']), stderr: text(status['err-data']) };
}
