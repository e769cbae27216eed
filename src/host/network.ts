/** Connections and names, with the reason of a failure in words. */
import { lookup, Resolver } from 'node:dns/promises';
import { connect, isIP, type NetConnectOpts, type Socket } from 'node:net';
import { ignoreAbort, untilAborted } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { isBlind } from '../lib/why.ts';
import type { Connection, NameAnswer, NameQuery, Network, NetworkFailure } from '../ports.ts';
import { getLocal, getUrl } from './http.ts';
import { askOnce, failureOf, noAnswer, refused, type Open } from './network-reason.ts';
import { codeOf, seenPath } from './node-view.ts';

/** A name with more addresses than this is not one host. */
const mostAddresses = 16;
/** What the kernel has room for in the address of a socket. */
const longestPath = 107;

export const hostNetwork: Network = {
  connect: (to, timeout, signal) =>
    limited(timeout, signal, limit => ('path' in to ? trySocket(to.path, limit) : tryHost(to.host, to.port, limit))),
  resolve: (query, timeout, signal) => limited(timeout, signal, limit => resolveName(query, limit)),
  getLocal,
  get: getUrl,
};

/** `ask` answers for itself when its limit fires. If that was the caller's abort, this throws. */
async function limited<T>(time: Milliseconds, abort: AbortSignal, ask: (limit: AbortSignal) => Promise<T>): Promise<T> {
  abort.throwIfAborted();
  const answer = await ask(AbortSignal.any([abort, AbortSignal.timeout(time)]));
  abort.throwIfAborted();
  return answer;
}

/** Through the view the path may be too long; directly it is there unless it is in a home or a temporary folder. */
async function trySocket(path: string, signal: AbortSignal): Promise<Connection> {
  const seen = await seenPath(path);
  return tryOne({ path: Buffer.byteLength(seen) > longestPath ? path : seen }, path, signal);
}

/** All addresses at once: one that is dead must not use up the time of one that works. */
async function tryHost(name: string, port: number, signal: AbortSignal): Promise<Connection> {
  const found = isIP(name.replace(/%.*/, '')) === 0 ? await lookUp(name, 0, signal) : { answers: [name] };
  if ('reason' in found) return { open: false, ...found };
  const opened = new AbortController();
  const ending = AbortSignal.any([signal, opened.signal]);
  const trying = found.answers.slice(0, mostAddresses).map(async host => {
    const connection = await tryOne({ host, port }, host, ending);
    if (connection.open) opened.abort();
    return connection;
  });
  const tries = await Promise.all(trying);
  const failures = tries.filter(one => !one.open);
  return tries.find(one => one.open) ?? { open: false, ...combine(failures, found.answers) };
}

function combine(failures: readonly NetworkFailure[], addresses: readonly string[]): NetworkFailure {
  const [first = { reason: '' }] = failures;
  const each = failures.map(({ reason }, i) => `${addresses[i] ?? ''} ${reason}`);
  const reason = failures.every(({ reason }) => reason === first.reason) ? first.reason : each.join(', ');
  const whys = failures.map(({ why }) => why);
  const isShared = whys.every(why => why === first.why) || whys.every(isBlind);
  return { reason, why: isShared ? first.why : whys.find(why => why === 'refused') };
}

/** When the signal ends it, there was no answer. */
async function tryOne(target: NetConnectOpts, address: string, signal: AbortSignal): Promise<Connection> {
  const open: Open<'open'> = finish => {
    const socket = connect(target);
    return socket.once('connect', () => finish(isOwnEcho(socket) ? refused : 'open'));
  };
  const answer = (await askOnce(open, signal).catch(ignoreAbort(signal))) ?? noAnswer;
  return answer === 'open' ? { open: true, address } : { open: false, ...answer };
}

/** TCP connects a socket to itself if nobody listens on a local port, and the kernel gives the socket that very port. */
function isOwnEcho({ localAddress, localPort, remoteAddress, remotePort }: Socket): boolean {
  return localPort !== undefined && localPort === remotePort && localAddress === remoteAddress;
}

const silentServer: NetworkFailure = { reason: 'the name server does not answer', why: 'name-server-silent' };

const serverFailures: Readonly<Record<string, NetworkFailure>> = {
  ENODATA: { reason: 'name has no such record' },
  ESERVFAIL: { reason: 'the name server failed', why: 'name-server-failed' },
  EREFUSED: { reason: 'the name server refuses to answer' },
  ETIMEOUT: silentServer,
  ECONNREFUSED: silentServer,
};

/** Addresses come from the system's resolver, unless a server is named. Only a name server knows other records. */
async function resolveName({ name, type, server }: NameQuery, signal: AbortSignal): Promise<NameAnswer> {
  if (server === undefined && type === undefined) return lookUp(name, 0, signal);
  if (server === undefined && (type === 'A' || type === 'AAAA')) return lookUp(name, type === 'A' ? 4 : 6, signal);
  const resolver = new Resolver({ timeout: 2000, tries: 3 });
  if (server !== undefined) resolver.setServers([server]);
  const tries = (type === undefined ? ['A', 'AAAA'] : [type]).map(async (each): Promise<NameAnswer> => {
    try {
      const records = [await resolver.resolve(name, each)].flat();
      return { answers: records.map(record => (typeof record === 'string' ? record : JSON.stringify(record))) };
    } catch (error) {
      return serverFailures[codeOf(error)] ?? failureOf(error);
    }
  });
  const all = await untilAborted(Promise.all(tries), signal).catch((): NameAnswer[] => [silentServer]);
  resolver.cancel();
  const answers = all.flatMap(one => ('answers' in one ? one.answers : []));
  return answers.length > 0 ? { answers } : (all.find(one => 'reason' in one) ?? { answers });
}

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
export async function lookUp(name: string, family: 0 | 4 | 6, signal: AbortSignal): Promise<NameAnswer> {
  const key = `${family} ${name}`;
  const late = slow.get(key);
  const age = late ? performance.now() - late.at : Infinity;
  const limit = late && 'answers' in late.answer ? servesFor.found : servesFor.missing;
  if (late && age < limit / 2) return late.answer;
  const call = running.get(key) ?? askSystem(key, name, family);
  running.set(key, call);
  return late && age < limit ? late.answer : untilAborted(call, signal).catch(() => silentServer);
}

async function askSystem(key: string, name: string, family: number): Promise<NameAnswer> {
  const began = performance.now();
  const found = await lookup(name, { all: true, order: 'verbatim', family }).catch(failureOf);
  const answer = 'reason' in found ? found : { answers: [...new Set(found.map(({ address }) => address))] };
  running.delete(key);
  const at = performance.now();
  if (at - began < slowFrom) slow.delete(key);
  else slow.set(key, { answer, at });
  return answer;
}
