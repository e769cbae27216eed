/**
 * Implements the `NetworkPort` interface on the real network: connections, name lookups and HTTP. Each failure carries a
 * readable reason, such as "connection refused".
 */
import { Resolver } from 'node:dns/promises';
import type { ClientRequest } from 'node:http';
import { connect, isIP, type LookupFunction, type NetConnectOpts, type Socket } from 'node:net';
import type * as Tls from 'node:tls';
import { createAbortScope, ignoreAbort, untilAborted } from '../../../lib/async.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { isLocalNetworkFailure } from '../../../lib/reason-code.ts';
import { getErrorMessage } from '../../../lib/text/phrasing.ts';
import type {
  ConnectResult,
  DnsQuery,
  DnsResult,
  HttpFailure,
  HttpResponse,
  NetworkFailure,
  NetworkPort,
} from '../../ports.ts';
import { getErrorCode } from '../error-code.ts';
import { ensureMountResponds } from '../files/file-access.ts';
import { lookUpAddresses } from './name-lookup.ts';

/**
 * muster tries to connect to at most this many addresses of a host name. A name with more addresses does not stand for
 * a single host.
 */
const maxAddresses = 16;

export const hostNetwork: NetworkPort = {
  connect: (to, timeout, signal) =>
    runWithTimeLimit(timeout, signal, limit =>
      'path' in to ? trySocket(to.path, limit) : tryHost(to.host, to.port, limit),
    ),
  async probeUdp({ address, port, from, every }, timeout, signal) {
    const { createSocket } = await import('node:dgram');
    const open: Open<never> = finish => {
      const socket = createSocket(address.includes(':') ? 'udp6' : 'udp4');
      const send = () => socket.send('', error => error && finish(toNetworkFailure(error)));
      let timer: NodeJS.Timeout | undefined;
      // The UDP socket is connected, because the kernel reports a closed remote port only to a connected socket.
      socket.bind({ address: from }, () => socket.connect(port, address));
      socket.once('connect', () => {
        send();
        if (every !== undefined) timer = setInterval(send, every);
      });
      const destroy = () => {
        clearInterval(timer);
        socket.close();
      };
      return Object.assign(socket, { destroy });
    };
    return exchange(open, timeout, signal);
  },
  resolve: (query, timeout, signal) => runWithTimeLimit(timeout, signal, limit => resolveName(query, limit)),
  /**
   * Sends one HTTP or HTTPS request, and follows no redirects. It verifies the server's certificate as the system's own
   * programs, such as curl, do.
   */
  async get({ url, method, headers, ca, wantsBody }, timeout, signal) {
    const target = new URL(url);
    // Node's http, https and tls modules take 40 ms to load, so muster imports them only when it makes a request.
    const tls = target.protocol === 'http:' ? undefined : await import('node:tls');
    const { request } = await (tls ? import('node:https') : import('node:http'));

    const defaultHeaders = { 'user-agent': 'muster', accept: '*/*' };
    // Node's lenient HTTP parser accepts header lines that end in LF alone, as curl does. Lenient parsing is a risk
    // only for programs that forward responses, which muster does not.
    const options = { agent: false, method, headers: { ...defaultHeaders, ...headers }, insecureHTTPParser: true };
    using requesting = createAbortScope();
    const begin = () =>
      request(target, {
        ...options,
        lookup: lookupUntil(requesting.signal),
        ...(tls && { secureContext: getSecureContext(tls, ca), checkServerIdentity: checkAsCurl(tls) }),
      });
    return await exchange(overHttp(begin, wantsBody), timeout, signal);
  },
  async getLocal(target, path, timeout, signal) {
    using requesting = createAbortScope();
    const open =
      'socket' in target
        ? overSocket(target.socket, path)
        : await overTls(target.host, target.tlsPort, path, requesting.signal);
    const answer = await exchange(open, timeout, signal);
    return 'status' in answer ? { status: answer.status } : { reason: answer.reason };
  },
};

/**
 * Returns a check that a TLS certificate belongs to the host. Like curl and unlike Node, it accepts an IP address as
 * the common name if the certificate has no subjectAltName.
 */
function checkAsCurl(tls: typeof Tls): typeof Tls.checkServerIdentity {
  return (host, certificate) => {
    const isNamed = certificate.subjectaltname === undefined && certificate.subject.CN === host;
    return isNamed ? undefined : tls.checkServerIdentity(host, certificate);
  };
}

/**
 * Runs the network operation `ask` with a time limit. `ask` gets an AbortSignal that fires at the timeout or on the
 * caller's abort, and must then return. Throws if the caller has aborted.
 */
async function runWithTimeLimit<T>(
  time: Milliseconds,
  abort: AbortSignal,
  ask: (limit: AbortSignal) => Promise<T>,
): Promise<T> {
  abort.throwIfAborted();
  const answer = await ask(AbortSignal.any([abort, AbortSignal.timeout(time)]));
  abort.throwIfAborted();
  return answer;
}

/** Node looks up the path of a socket in its main thread, so a dead mount would stop all of muster. */
async function trySocket(path: string, signal: AbortSignal): Promise<ConnectResult> {
  try {
    await untilAborted(ensureMountResponds(path), signal);
  } catch (error) {
    return { open: false, ...(signal.aborted ? noAnswer : toNetworkFailure(error)) };
  }
  return tryAddress({ path }, path, signal);
}

/** Tries all addresses of a host at once, because a dead address must not use up the time of one that works. */
async function tryHost(name: string, port: number, signal: AbortSignal): Promise<ConnectResult> {
  const found =
    isIP(name.replace(/%.*/, '')) === 0 ? await resolveWithSystemResolver(name, 0, signal) : { answers: [name] };
  if ('reason' in found) return { open: false, ...found };

  const opened = new AbortController();
  const ending = AbortSignal.any([signal, opened.signal]);
  const trying = found.answers.slice(0, maxAddresses).map(async host => {
    const connection = await tryAddress({ host, port }, host, ending);
    if (connection.open) opened.abort();
    return connection;
  });

  const tries = await Promise.all(trying);
  const failures = tries.filter(result => !result.open);
  return tries.find(result => result.open) ?? { open: false, ...combineFailures(failures, found.answers) };
}

function combineFailures(failures: readonly NetworkFailure[], addresses: readonly string[]): NetworkFailure {
  const [first = { reason: '' }] = failures;
  const perAddress = failures.map(({ reason }, i) => `${addresses[i] ?? ''} ${reason}`);
  const reason = failures.every(({ reason }) => reason === first.reason) ? first.reason : perAddress.join(', ');
  const codes = failures.map(({ reasonCode }) => reasonCode);
  const isShared = codes.every(code => code === first.reasonCode) || codes.every(isLocalNetworkFailure);
  return { reason, reasonCode: isShared ? first.reasonCode : codes.find(code => code === 'refused') };
}

/** Tries to connect to one address. If the signal ends the attempt, the result is "no answer". */
async function tryAddress(target: NetConnectOpts, address: string, signal: AbortSignal): Promise<ConnectResult> {
  const open: Open<'open'> = finish => {
    const socket = connect(target);
    return socket.once('connect', () => finish(isSelfConnected(socket) ? refused : 'open'));
  };
  const answer = (await connectOnce(open, signal).catch(ignoreAbort(signal))) ?? noAnswer;
  return answer === 'open' ? { open: true, address } : { open: false, ...answer };
}

/**
 * Detects a TCP socket that has connected to itself, which must not count as an open port. That happens if nobody
 * listens on a local port and the kernel picks that same port as the source.
 */
function isSelfConnected({ localAddress, localPort, remoteAddress, remotePort }: Socket): boolean {
  return localPort !== undefined && localPort === remotePort && localAddress === remoteAddress;
}

const silentServer: NetworkFailure = { reason: 'the name server does not answer', reasonCode: 'name-server-silent' };

const serverFailures: Readonly<Record<string, NetworkFailure>> = {
  ENODATA: { reason: 'name has no such record' },
  ESERVFAIL: { reason: 'the name server failed', reasonCode: 'name-server-failed' },
  EREFUSED: { reason: 'the name server refuses to answer' },
  ETIMEOUT: silentServer,
  ECONNREFUSED: silentServer,
};

/**
 * Answers a DNS query. Queries for addresses go to the system's resolver (getaddrinfo), unless the query names a
 * server. Other record types always go directly to a name server.
 */
async function resolveName({ name, type, server }: DnsQuery, signal: AbortSignal): Promise<DnsResult> {
  if (server === undefined && type === undefined) return resolveWithSystemResolver(name, 0, signal);
  if (server === undefined && (type === 'A' || type === 'AAAA'))
    return resolveWithSystemResolver(name, type === 'A' ? 4 : 6, signal);

  const resolver = new Resolver({ timeout: 2000, tries: 3 });
  if (server !== undefined) resolver.setServers([server]);
  const tries = (type === undefined ? ['A', 'AAAA'] : [type]).map(async (recordType): Promise<DnsResult> => {
    try {
      const records = [await resolver.resolve(name, recordType)].flat();
      return { answers: records.map(record => (typeof record === 'string' ? record : JSON.stringify(record))) };
    } catch (error) {
      return serverFailures[getErrorCode(error)] ?? toNetworkFailure(error);
    }
  });

  // A server may drop the query for one type, and the answer for the other one still counts.
  const all = await Promise.all(
    tries.map(async query => (await untilAborted(query, signal).catch(ignoreAbort(signal))) ?? silentServer),
  );
  resolver.cancel();
  const answers = all.flatMap(result => ('answers' in result ? result.answers : []));
  return answers.length > 0 ? { answers } : (all.find(result => 'reason' in result) ?? { answers });
}

export async function resolveWithSystemResolver(
  name: string,
  family: 0 | 4 | 6,
  signal: AbortSignal,
): Promise<DnsResult> {
  try {
    return { answers: await lookUpAddresses({ name, family }, signal) };
  } catch (error) {
    return error === signal.reason ? silentServer : toNetworkFailure(error);
  }
}

/** Replaces the lookup of Node's HTTP client, which would queue another call of getaddrinfo with each request. */
function lookupUntil(signal: AbortSignal): LookupFunction {
  return (name, { all, hints = 0 }, callback) => {
    const answer = (addresses: readonly string[]): void => {
      const [first = ''] = addresses;
      const records = addresses.map(address => ({ address, family: isIP(address) }));
      callback(null, all ? records : first, isIP(first));
    };
    lookUpAddresses({ name, family: 0, hints }, signal).then(answer, (error: unknown) => callback(error as Error, []));
  };
}

const maxBodyLength = 1024 * 1024;
const longestStatusLine = 4096;

/**
 * Opens one connection and waits for one answer. Returns a network error as a value with a reason, and throws only on
 * abort.
 */
function exchange<T>(open: Open<T>, timeout: Milliseconds, signal: AbortSignal): Promise<T | HttpFailure> {
  return connectOnce(open, signal, timeout).catch((error: unknown) => {
    signal.throwIfAborted();
    return toNetworkFailure(error);
  });
}

/**
 * Sends an HTTP request and reads the response. Without `wantsBody` it finishes as soon as the status has arrived, so a
 * slow body cannot delay it.
 */
function overHttp(begin: () => ClientRequest, wantsBody: boolean): Open<HttpResponse> {
  return finish => {
    const request = begin().on('response', response => {
      // Rejects a response that is not HTTP/1.x or has a NUL byte in a header, as curl does. Node's lenient parser
      // would accept it.
      const isGarbled = !response.httpVersion.startsWith('1.') || response.rawHeaders.some(text => text.includes('\0'));
      if (isGarbled) finish({ reason: 'does not speak HTTP' });

      let body = '';
      const answer = (): void => finish({ status: response.statusCode ?? 0, body });
      if (!wantsBody) answer();
      response.setEncoding('utf8').on('data', (text: string) => {
        body = (body + text).slice(0, maxBodyLength);
        if (body.length === maxBodyLength) answer();
      });
      response.on('error', error => finish(toNetworkFailure(error)));
      response.on('end', answer);
    });
    return request.end();
  };
}

/**
 * Sends an HTTPS request to a daemon on this machine without verifying its certificate, which is self-signed. muster
 * only wants to know whether the daemon answers.
 */
async function overTls(host: string, port: number, path: string, signal: AbortSignal): Promise<Open<HttpResponse>> {
  const { request } = await import('node:https');
  return overHttp(
    () => request({ host, port, path, lookup: lookupUntil(signal), agent: false, rejectUnauthorized: false }),
    false,
  );
}

/**
 * Sends a hand-written HTTP GET over a Unix socket, and reads the status. muster checks pcsd this way at every start,
 * and loading node:http would take longer than the whole request.
 */
function overSocket(socket: string, path: string): Open<HttpResponse> {
  return finish => {
    const connection = connect({ path: socket }).setEncoding('latin1');
    let received = '';
    const answer = (): void => {
      const status = /^HTTP\/1\.[01] (\d{3})\b/.exec(received)?.[1];
      const reason = received === '' ? 'connection closed without an answer' : 'does not speak HTTP';
      finish(status === undefined ? { reason } : { status: Number(status), body: '' });
    };

    connection.write(`GET ${path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n`);
    return connection.on('end', answer).on('data', (text: string) => {
      received += text;
      if (received.includes('\n') || received.length > longestStatusLine) answer();
    });
  };
}

/** Caches the TLS context with the system's CA certificates, because reading them takes 150 ms. */
let systemContext: Tls.SecureContext | undefined;

function getSecureContext(tls: typeof Tls, ca: string | undefined): Tls.SecureContext {
  // An intermediate CA certificate in the configured CA file is trusted like a root certificate, as in curl and
  // openssl.
  if (ca !== undefined) return tls.createSecureContext({ ca, allowPartialTrustChain: true });
  return (systemContext ??= tls.createSecureContext({ ca: tls.getCACertificates('system') }));
}

const noAnswer: NetworkFailure = { reason: 'no answer', reasonCode: 'silent' };
const refused: NetworkFailure = { reason: 'connection refused', reasonCode: 'refused' };
const untrusted = { reason: 'its certificate is not signed by a trusted authority', certificate: 'untrusted' } as const;

/**
 * Maps the error codes of the system, of Node and of OpenSSL to the reasons that muster shows, such as "connection
 * refused".
 */
const failuresByErrorCode: Readonly<Record<string, HttpFailure>> = {
  ECONNREFUSED: refused,
  ECONNRESET: { reason: 'connection reset' },
  ETIMEDOUT: noAnswer,
  EHOSTUNREACH: { reason: 'no route to host', reasonCode: 'no-route' },
  ENETUNREACH: { reason: 'network unreachable', reasonCode: 'unreachable' },
  EHOSTDOWN: { reason: 'host is down' },
  ENETDOWN: { reason: 'network is down', reasonCode: 'network-down' },
  EADDRNOTAVAIL: { reason: 'no local address to connect from', reasonCode: 'no-local-address' },
  EACCES: { reason: 'not permitted' },
  EPERM: { reason: 'not permitted (a local packet filter?)' },
  ENOENT: { reason: 'no such socket' },
  ENOTSOCK: { reason: 'is not a socket' },
  EPROTOTYPE: { reason: 'is a socket of another type' },
  ENOTFOUND: { reason: 'name does not resolve', reasonCode: 'unknown-name' },
  EAI_NONAME: { reason: 'name does not resolve', reasonCode: 'unknown-name' },
  EAI_NODATA: { reason: 'name has no address', reasonCode: 'unknown-name' },
  EAI_AGAIN: { reason: 'name does not resolve: the name server does not answer', reasonCode: 'name-server-silent' },
  EAI_FAIL: { reason: 'name does not resolve: the name server failed', reasonCode: 'name-server-failed' },
  DEPTH_ZERO_SELF_SIGNED_CERT: untrusted,
  SELF_SIGNED_CERT_IN_CHAIN: untrusted,
  UNABLE_TO_GET_ISSUER_CERT: untrusted,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: untrusted,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: untrusted,
  CERT_SIGNATURE_FAILURE: untrusted,
  CERT_UNTRUSTED: untrusted,
  CERT_NOT_YET_VALID: { reason: 'its certificate is not yet valid', certificate: 'not-yet-valid' },
  CERT_HAS_EXPIRED: { reason: 'its certificate has expired', certificate: 'expired' },
  ERR_TLS_CERT_ALTNAME_INVALID: { reason: 'its certificate is for another name', certificate: 'other-name' },
};

export function toNetworkFailure(error: unknown): HttpFailure {
  const code = getErrorCode(error);
  if (code.endsWith('_CERTIFICATE_REQUIRED'))
    return { reason: 'asks for a client certificate, which muster does not have' };
  if (/^(EPROTO$|ERR_SSL_)/.test(code)) return { reason: 'does not speak TLS, or no version of it that is still safe' };
  if (code.startsWith('HPE_')) return { reason: 'does not speak HTTP' };
  return failuresByErrorCode[code] ?? { reason: getErrorMessage(error) };
}

type Open<Answer> = (finish: (answer: Answer | HttpFailure) => void) => NodeJS.EventEmitter & { destroy(): unknown };

/**
 * Opens one connection for one answer, and always closes it. Rejects on abort, and with any error that `open` throws.
 */
async function connectOnce<T>(open: Open<T>, signal: AbortSignal, limit?: Milliseconds): Promise<T | HttpFailure> {
  signal.throwIfAborted();
  const { promise, resolve } = Promise.withResolvers<T | HttpFailure>();
  const connection = open(resolve).on('error', error => resolve(toNetworkFailure(error)));
  const timer = limit === undefined ? undefined : setTimeout(resolve, limit, noAnswer);
  return untilAborted(promise, signal).finally(() => {
    clearTimeout(timer);
    connection.destroy();
  });
}
