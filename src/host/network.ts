/** Connections, with the reason of a failure in words. */
import { lookup, Resolver } from 'node:dns/promises';
import { isIP, connect as openSocket, type IpcNetConnectOpts, type Socket, type TcpNetConnectOpts } from 'node:net';
import { isBlind } from '../lib/why.ts';
import type { Connection, NameAnswer, NameQuery, Network, NetworkFailure } from '../ports.ts';
import { getLocal, getUrl } from './http.ts';
import { failureOf, noAnswer } from './network-reason.ts';
import { seenPath } from './node-view.ts';

// Names to addresses and other records: by the system's resolver, or by one name server.

type Family = 0 | 4 | 6;

export const resolveName: Network['resolve'] = async (query, timeout, signal) => {
  signal.throwIfAborted();
  const limit = AbortSignal.any([signal, AbortSignal.timeout(timeout)]);
  const family = familyOf(query);
  const answer = await (family === undefined ? ask(query, limit) : lookUp(query.name, family, limit));
  signal.throwIfAborted();
  return answer;
};

const running = new Map<string, Promise<NameAnswer>>();
/** Late answers. With a dead first name server, each takes 5 s or more, and the caller may have given up by then. */
const slow = new Map<string, { readonly answer: NameAnswer; readonly at: number }>();
const slowFrom = 2000;
/** How long such an answer serves; halfway a new one is asked for. A name that does not resolve may do so soon. */
const servesFor = { found: 60_000, missing: 5000 };

/**
 * By getaddrinfo: /etc/hosts, DNS and whatever else nsswitch.conf says. It cannot be cancelled and holds a thread, so a
 * name that is asked for again while the first call hangs waits for that one.
 */
export async function lookUp(name: string, family: Family, signal: AbortSignal): Promise<NameAnswer> {
  const key = `${family} ${name}`;
  const known = slow.get(key);
  const age = known ? performance.now() - known.at : Infinity;
  const limit = known && 'answers' in known.answer ? servesFor.found : servesFor.missing;
  if (!known || age >= limit) return unlessAborted(running.get(key) ?? begin(key, name, family), signal);
  if (age >= limit / 2 && !running.has(key)) void begin(key, name, family);
  return known.answer;
}

function begin(key: string, name: string, family: Family): Promise<NameAnswer> {
  const began = performance.now();
  const call = lookup(name, { all: true, order: 'verbatim', family })
    .then(
      (answers): NameAnswer => ({ answers: [...new Set(answers.map(({ address }) => address))] }),
      (error: unknown): NameAnswer => failureOf(error),
    )
    .then(answer => {
      running.delete(key);
      const at = performance.now();
      if (at - began < slowFrom) slow.delete(key);
      else slow.set(key, { answer, at });
      return answer;
    });
  running.set(key, call);
  return call;
}

/** Undefined for what only a name server can be asked. */
function familyOf({ type, server }: NameQuery): Family | undefined {
  if (server !== undefined) return undefined;
  if (type === undefined) return 0;
  return type === 'A' ? 4 : type === 'AAAA' ? 6 : undefined;
}

async function ask({ name, type, server }: NameQuery, signal: AbortSignal): Promise<NameAnswer> {
  const resolver = new Resolver({ timeout: 2000, tries: 3 });
  if (server !== undefined) resolver.setServers([server]);
  const types = type === undefined ? (['A', 'AAAA'] as const) : [type];
  const tries = types.map(async (each): Promise<NameAnswer> => {
    try {
      const records: unknown = await resolver.resolve(name, each);
      return { answers: Array.isArray(records) ? records.map(textOf) : [textOf(records)] };
    } catch (error) {
      return serverFailure(error);
    }
  });
  const all = await unlessAborted(Promise.all(tries), signal);
  resolver.cancel();
  if (!Array.isArray(all)) return all;
  const answers = all.flatMap(one => ('answers' in one ? one.answers : []));
  return answers.length > 0 ? { answers } : (all.find(one => 'reason' in one) ?? { answers });
}

function textOf(record: unknown): string {
  return typeof record === 'string' ? record : JSON.stringify(record);
}

const silentServer: NetworkFailure = { reason: 'the name server does not answer', why: 'name-server-silent' };

const failures: Readonly<Record<string, NetworkFailure>> = {
  ENODATA: { reason: 'name has no such record' },
  ESERVFAIL: { reason: 'the name server failed', why: 'name-server-failed' },
  EREFUSED: { reason: 'the name server refuses to answer' },
  ETIMEOUT: silentServer,
  ECONNREFUSED: silentServer,
};

function serverFailure(error: unknown): NetworkFailure {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  return failures[code] ?? failureOf(error);
}

/** What it resolves to, or that there was no answer before the signal. */
async function unlessAborted<Value>(call: Promise<Value>, signal: AbortSignal): Promise<Value | NetworkFailure> {
  const aborted = Promise.withResolvers<NetworkFailure>();
  const onAbort = (): void => aborted.resolve(silentServer);
  if (signal.aborted) onAbort();
  signal.addEventListener('abort', onAbort, { once: true });
  const first = await Promise.race([call, aborted.promise]);
  signal.removeEventListener('abort', onAbort);
  return first;
}

/** A name with more addresses than this is not one host. */
const mostAddresses = 16;

export const hostNetwork: Network = {
  async connect(target, timeout, signal) {
    signal.throwIfAborted();
    const limit = AbortSignal.any([signal, AbortSignal.timeout(timeout)]);
    const connection =
      'path' in target
        ? await tryOne({ path: await socketPath(target.path) }, target.path, limit)
        : await tryHost(target, limit);
    signal.throwIfAborted();
    return connection;
  },
  getLocal,
  get: getUrl,
  resolve: resolveName,
};

/** What the kernel has room for. */
const longestPath = 107;

/** Through the view it may be too long; directly it is there unless it is in a home or a temporary folder. */
async function socketPath(path: string): Promise<string> {
  const seen = await seenPath(path);
  return Buffer.byteLength(seen) > longestPath ? path : seen;
}

/** All addresses at once: one that is dead must not use up the time of one that works. */
async function tryHost(
  target: { readonly host: string; readonly port: number },
  signal: AbortSignal,
): Promise<Connection> {
  const addresses = await resolveAll(target.host, signal);
  if ('reason' in addresses) return { open: false, ...addresses };
  const rest = new AbortController();
  const ending = AbortSignal.any([signal, rest.signal]);
  const tries = addresses.map(host => tryOne({ host, port: target.port }, host, ending));
  const first = await firstOpen(tries);
  rest.abort();
  return first ?? combine(addresses, await Promise.all(tries));
}

async function resolveAll(host: string, signal: AbortSignal): Promise<readonly string[] | NetworkFailure> {
  const [address = ''] = host.split('%');
  if (isIP(address) !== 0) return [host];
  const answer = await lookUp(host, 0, signal);
  return 'answers' in answer ? answer.answers.slice(0, mostAddresses) : answer;
}

function firstOpen(tries: readonly Promise<Connection>[]): Promise<Connection | undefined> {
  const open = tries.map(async one => {
    const connection = await one;
    if (!connection.open) throw new Error(connection.reason);
    return connection;
  });
  return Promise.any(open).catch(() => undefined);
}

function combine(addresses: readonly string[], tries: readonly Connection[]): Connection {
  const failures = tries.flatMap((one, i) => (one.open ? [] : [{ ...one, address: addresses[i] ?? '' }]));
  const reasons = new Set(failures.map(({ reason }) => reason));
  const [only] = reasons;
  const reason =
    reasons.size === 1 ? (only ?? '') : failures.map(({ address, reason }) => `${address} ${reason}`).join(', ');
  return { open: false, reason, why: whyOfAll(failures) };
}

function whyOfAll(failures: readonly NetworkFailure[]): NetworkFailure['why'] {
  const whys = failures.map(({ why }) => why);
  const [first] = whys;
  const isShared = whys.every(why => why === first) || whys.every(isBlind);
  return isShared ? first : whys.find(why => why === 'refused');
}

/** Never rejects; when the signal ends it, there was no answer. */
function tryOne(
  target: TcpNetConnectOpts | IpcNetConnectOpts,
  address: string,
  signal: AbortSignal,
): Promise<Connection> {
  return new Promise(resolve => {
    if (signal.aborted) {
      resolve(silent);
      return;
    }
    const socket = openSocket(target);
    const finish = (connection: Connection): void => {
      signal.removeEventListener('abort', onAbort);
      socket.destroy();
      resolve(connection);
    };
    const onAbort = (): void => finish(silent);
    signal.addEventListener('abort', onAbort, { once: true });
    socket.once('connect', () => finish(isOwnEcho(socket) ? refused : { open: true, address }));
    socket.on('error', error => finish({ open: false, ...failureOf(error) }));
  });
}

/** To a port of this machine where nobody listens, and that the kernel has just given to this very socket, TCP connects it to itself. */
function isOwnEcho({ localAddress, localPort, remoteAddress, remotePort }: Socket): boolean {
  return localPort !== undefined && localPort === remotePort && localAddress === remoteAddress;
}

const refused: Connection = { open: false, reason: 'connection refused', why: 'refused' };
const silent: Connection = { open: false, ...noAnswer };
