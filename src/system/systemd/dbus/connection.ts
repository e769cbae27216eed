/**
 * Keeps a connection to D-Bus. Only this file imports dbus-next, which is an alias of `@jellybrick/dbus-next` because
 * upstream is unmaintained.
 */
import { existsSync } from 'node:fs';
import type { Socket } from 'node:net';
import { Message, MessageType, sessionBus, Variant } from 'dbus-next';
import { startDebugTimer } from '../../../lib/debug-log.ts';
import { formatDuration, type Milliseconds } from '../../../lib/duration.ts';
import { getErrorMessage } from '../../../lib/text/phrasing.ts';
import { SystemdError, type BusCallTimeouts, type SystemdRefusal } from '../systemd.ts';

export type BusCall = Pick<Message, 'destination' | 'path' | 'interface' | 'member' | 'signature' | 'body'>;
export type BusSignal = Pick<Message, 'sender' | 'path' | 'interface' | 'member' | 'body'>;
type MessageBus = ReturnType<typeof sessionBus>;

/**
 * The outcome of a D-Bus method call. `lost` means that the connection or systemd went away before the answer, so the
 * call may or may not have been carried out.
 */
export type BusCallResult =
  | { readonly kind: 'reply'; readonly sender: string; readonly body: readonly unknown[] }
  | { readonly kind: 'error'; readonly sender: string; readonly refused: SystemdRefusal }
  | { readonly kind: 'lost' | 'timeout' | 'closed' | 'withdrawn'; readonly error: Error };

export interface BusSendOptions {
  /**
   * True if the D-Bus call is sent ahead of the queued ordinary calls. If the connection drops before the answer, muster
   * repeats ordinary calls but not urgent ones.
   */
  readonly isUrgent?: boolean;
  /** True if nobody would learn of a timeout, as with a subscription. Such a call waits for a free slot without a limit. */
  readonly isUnawaited?: boolean;
  /** The call is not sent once this signal has aborted. */
  readonly signal?: AbortSignal | undefined;
  /**
   * True if systemd may need seconds for this call on a busy machine. Such a call gets four times the usual timeout.
   */
  readonly isExpensive?: boolean;
}

interface PendingCall extends BusSendOptions {
  readonly call: BusCall;
  readonly settle: (end: BusCallResult) => void;
  readonly logEnd: (result: string) => void;
  readonly expiry: NodeJS.Timeout;
}

export const busName = 'org.freedesktop.DBus';
export const systemBusSocket = '/run/dbus/system_bus_socket';
/**
 * The most unanswered D-Bus calls at a time; further calls wait in a queue. dbus-daemon refuses a call if 128
 * replies are outstanding.
 */
const maxInFlight = { ordinary: 64, urgent: 120 };
const reconnectDelay = { first: 10, longest: 500 };
/** The delay before muster repeats a call that the bus could not deliver, as while systemd re-executes itself. */
const resendDelay: Milliseconds = 20;
/** These errors mean that the bus works, but systemd is not on it or has left it without answering the call. */
const systemdAbsentPattern =
  /^org\.freedesktop\.DBus\.Error\.(NoReply|Disconnected|ServiceUnknown|NameHasNoOwner|Spawn\..*)$/;

/**
 * A D-Bus connection that reconnects by itself; calls wait for it up to their timeout. It avoids the introspection and
 * proxy objects of dbus-next, because those lose signals when systemd re-executes. Replies and signals are handled in
 * the order in which they arrive.
 */
export abstract class BusConnection {
  readonly #socket: string;
  readonly #timeouts: BusCallTimeouts;
  readonly #pending = new Set<PendingCall>();
  /** The unanswered calls, by serial number. Those that have timed out stay, because the bus still counts them. */
  readonly #sent = new Map<number, PendingCall>();
  #queue: PendingCall[] = [];
  #urgentQueue: PendingCall[] = [];
  /** The calls that the bus could not deliver. They keep their slots until muster sends them again. */
  #undelivered: PendingCall[] = [];
  #resend: NodeJS.Timeout | undefined;
  /** Once the bus has had no room, the calls go out one at a time, so that none overtakes a refused one. */
  #isOverQuota = false;
  #bus: MessageBus | undefined;
  #stream: Socket | undefined;
  #reconnect: NodeJS.Timeout | undefined;
  #delay: Milliseconds = 0;
  /** True once a call on the current connection has been answered. */
  #answered = false;
  /** True once a call on any connection has been answered. */
  #everAnswered = false;
  #lastFailure = 'no answer yet';
  #closed = false;

  constructor(socket: string, timeouts: BusCallTimeouts) {
    this.#socket = socket;
    this.#timeouts = timeouts;
  }

  /**
   * A hook that runs for each new D-Bus connection. The urgent calls that it makes are sent before all others, as soon
   * as the bus has authenticated muster.
   */
  protected abstract onOpen(): void;
  protected abstract onSignal(signal: BusSignal): void;

  get isConnected(): boolean {
    return this.#bus !== undefined;
  }

  open(): void {
    const bus = sessionBus({ busAddress: `unix:path=${this.#socket}`, authMethods: ['EXTERNAL'] });
    this.#bus = bus;
    this.#answered = false;
    bus.on('error' as 'connect', (error?: unknown) => this.#onConnectionLost(bus, getErrorMessage(error)));
    bus.on('message', message => runAndRethrowAsync(() => this.#receive(bus, message)));
    void this.#watchStream(bus);
    this.onOpen();
    this.#flush();
  }

  /**
   * Sends a D-Bus call, and calls `settle` once with its outcome. The call is written synchronously if the connection
   * is up and no other call is queued before it.
   */
  submit(call: BusCall, options: BusSendOptions, settle: (end: BusCallResult) => void): void {
    const timeout = this.#timeouts[this.#everAnswered ? 'later' : 'first'] * (options.isExpensive ? 4 : 1);
    const expiry = setTimeout(() => this.#expire(pending, timeout), timeout);
    const logEnd = startDebugTimer(() => describeCall(call));
    const pending: PendingCall = { ...options, call, settle, logEnd, expiry };
    this.#pending.add(pending);

    if (this.#closed) this.#abandon(pending, 'closed');
    else if (options.isUrgent && this.#bus) {
      this.#urgentQueue.push(pending);
      this.#transmitFrom(this.#urgentQueue, maxInFlight.urgent);
    } else {
      this.#queue.push(pending);
      this.#flush();
    }
  }

  /** Runs `work`, and combines all D-Bus messages that it sends into one write to the socket. */
  batch<T>(work: () => T): T {
    const stream = this.#stream;
    stream?.cork();
    try {
      return work();
    } finally {
      stream?.uncork();
    }
  }

  close(): void {
    this.#closed = true;
    clearTimeout(this.#reconnect);
    this.#disconnect();
    for (const pending of this.#pending) this.#abandon(pending, 'closed');
  }

  /**
   * Detects a lost D-Bus connection by watching dbus-next's internal socket for `close`, because the library does not
   * report it. It first waits a few microtasks, until dbus-next has created that socket.
   */
  async #watchStream(bus: MessageBus): Promise<void> {
    const holder = (bus as unknown as { _connection: { stream?: Socket } })._connection;
    for (let turn = 0; turn < 10 && !holder.stream; turn++) await Promise.resolve();
    holder.stream?.once('close', () => this.#onConnectionLost(bus, 'the bus closed the connection'));
    if (bus === this.#bus) this.#stream = holder.stream;
    else holder.stream?.destroy();
  }

  #flush(): void {
    this.#transmitFrom(this.#urgentQueue, maxInFlight.urgent);
    this.#transmitFrom(this.#queue, maxInFlight.ordinary);
  }

  #transmitFrom(queue: PendingCall[], limit: number): void {
    const slots = this.#isOverQuota ? 1 : limit;
    while (this.#bus && this.#sent.size + this.#undelivered.length < slots) {
      const pending = queue.shift();
      if (!pending) return;
      this.#transmit(this.#bus, pending);
    }
  }

  #transmit(bus: MessageBus, pending: PendingCall): void {
    if (pending.signal?.aborted) {
      this.#finish(pending, { kind: 'withdrawn', error: pending.signal.reason as Error });
      return;
    }

    const serial = bus.newSerial();
    this.#sent.set(serial, pending);
    // Use bus.send() and match replies by serial number, so that all messages are handled in order. With the promise of
    // bus.call(), muster could see a job's end (JobRemoved) before the reply that gives the job's id.
    if (this.#stream?.writable !== false)
      bus.send(new Message({ ...pending.call, body: [...pending.call.body], serial }));
  }

  #receive(bus: MessageBus, message: Message): void {
    if (bus !== this.#bus) return;
    if (message.type === MessageType.SIGNAL) this.onSignal(message);
    else if (message.replySerial !== undefined) this.#onReply(message.replySerial, message);
  }

  #onReply(serial: number, { type, sender, body, errorName }: Message): void {
    const pending = this.#sent.get(serial);
    if (!pending) return;
    this.#sent.delete(serial);
    this.#answered = true;
    this.#everAnswered = true;
    // Reset the reconnect delay only now that D-Bus has answered a call. A successful connect proves nothing, because a
    // restarting bus accepts connections before its daemon runs.
    this.#delay = 0;

    if (type !== MessageType.ERROR) this.#finish(pending, { kind: 'reply', sender, body });
    else if (systemdAbsentPattern.test(errorName))
      this.#onUndelivered(pending, /\.(NoReply|Disconnected)$/.test(errorName));
    else if (isOverQuota(pending.call, sender, errorName)) {
      this.#isOverQuota = true;
      this.#onUndelivered(pending, false);
    } else {
      const refused = {
        error: shortenBusErrorName(errorName),
        message: typeof body[0] === 'string' ? body[0] : errorName,
      };
      this.#finish(pending, { kind: 'error', sender, refused });
    }
    this.#flush();
  }

  #onUndelivered(pending: PendingCall, mayBeCarriedOut: boolean): void {
    if (pending.isUrgent && mayBeCarriedOut) {
      this.#abandon(pending, 'lost');
      return;
    }
    if (this.#undelivered.length === 0) this.#resend = setTimeout(() => this.#resendUndelivered(), resendDelay);
    this.#undelivered.push(pending);
  }

  #resendUndelivered(): void {
    const calls = this.#undelivered.splice(0).filter(pending => this.#pending.has(pending));
    this.#urgentQueue.unshift(...calls.filter(({ isUrgent }) => isUrgent));
    this.#queue.unshift(...calls.filter(({ isUrgent }) => !isUrgent));
    this.#flush();
  }

  #onConnectionLost(bus: MessageBus, reason: string): void {
    if (bus !== this.#bus) return;
    const unanswered = [...this.#undelivered, ...this.#sent.values(), ...this.#urgentQueue.splice(0)].filter(pending =>
      this.#pending.has(pending),
    );
    this.#disconnect();
    this.#lastFailure = reason;
    this.#queue.unshift(...unanswered.filter(({ isUrgent }) => !isUrgent));
    this.#reconnect = setTimeout(() => this.open(), this.#delay);
    this.#delay = Math.min(Math.max(this.#delay * 2, reconnectDelay.first), reconnectDelay.longest);
    for (const pending of unanswered) if (pending.isUrgent) this.#abandon(pending, 'lost');
  }

  #disconnect(): void {
    this.#stream?.destroy();
    this.#stream = undefined;
    this.#bus = undefined;
    this.#sent.clear();
    clearTimeout(this.#resend);
    this.#undelivered = [];
    this.#isOverQuota = false;
  }

  #expire(pending: PendingCall, timeout: Milliseconds): void {
    this.#queue = this.#queue.filter(queued => queued !== pending);
    if (!pending.isUnawaited) this.#urgentQueue = this.#urgentQueue.filter(queued => queued !== pending);
    this.#finish(pending, {
      kind: 'timeout',
      error: this.#createTimeoutError(pending.call.member, formatDuration(timeout)),
    });
  }

  #createTimeoutError(call: string, waited: string): SystemdError {
    const socket = this.#socket;
    if (this.#answered) return new SystemdError('systemd-silent', { call, socket, waited });
    if (lacksSystemd(socket)) return new SystemdError('not-booted');
    // A new attempt to connect may have begun just now, which says nothing about the bus yet.
    const isAccepted = this.#stream?.pending === false;
    const reason = isAccepted ? 'it takes connections but does not answer' : this.#lastFailure;
    return new SystemdError('bus-silent', { call, socket, waited, reason });
  }

  #abandon(pending: PendingCall, kind: 'lost' | 'closed'): void {
    this.#finish(pending, { kind, error: new SystemdError(kind === 'lost' ? 'bus-lost' : 'bus-closed') });
  }

  #finish(pending: PendingCall, end: BusCallResult): void {
    clearTimeout(pending.expiry);
    if (!this.#pending.delete(pending)) return;
    pending.logEnd(end.kind === 'error' ? `refused (${end.refused.error})` : end.kind);
    pending.settle(end);
  }
}

/** Wraps a value whose type the signature of the call leaves open. */
export function toVariant(signature: string, value: unknown): unknown {
  return new Variant(signature, value);
}

/** True if the bus has had no room for a call to another program. All programs of a user share its quota in dbus-broker. */
function isOverQuota({ destination }: BusCall, sender: string, errorName: string): boolean {
  return sender === busName && destination !== busName && /\.(LimitsExceeded|NoMemory)$/.test(errorName);
}

/** The debug log gets no reply, because the properties of a unit may hold passwords. */
function describeCall({ member, path, body }: BusCall): string {
  return `D-Bus ${member}(${body.flat().map(String).join(', ')}) at ${path}`;
}

/**
 * True if this system was not booted with systemd, as in a chroot, most containers or a rescue shell. The test is that
 * of sd_booted(3).
 */
export function lacksSystemd(socket: string): boolean {
  return socket === systemBusSocket && !existsSync('/run/systemd/system');
}

/** Returns the last part of an error name, such as `NoSuchUnit` for `org.freedesktop.systemd1.NoSuchUnit`. */
export function shortenBusErrorName(name: string): string {
  const word = name.slice(name.lastIndexOf('.') + 1);
  return word === 'InteractiveAuthorizationRequired' ? 'AccessDenied' : word;
}

/**
 * Calls an event listener, and rethrows any exception later in a microtask, so that the remaining listeners still run.
 * Without this, dbus-next would catch the exception and send it to the message's sender, which would hide the bug.
 */
export function runAndRethrowAsync(work: () => void): void {
  try {
    work();
  } catch (error) {
    queueMicrotask(() => {
      throw error;
    });
  }
}
