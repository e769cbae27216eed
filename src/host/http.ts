/** HTTP to servers and to the pcsd of this node. */
import { readFileSync } from 'node:fs';
import type { ClientRequest, IncomingMessage, RequestOptions } from 'node:http';
import { connect, type Socket } from 'node:net';
import type * as Tls from 'node:tls';
import type { Milliseconds } from '../lib/duration.ts';
import type { HttpAnswer, HttpFailure, HttpRequest, Network } from '../ports.ts';
import { certificateProblem, failureOf, failureOf as networkFailureOf, noAnswer } from './network-reason.ts';

// A request to a server, its certificate verified as the system's own programs do. Redirects are not followed.

export const getUrl: Network['get'] = async (wanted, timeout, signal) => {
  const begin = await beginnerFor(wanted);
  return exchange({ begin, wantsBody: wanted.wantsBody, timeout, signal });
};

async function beginnerFor({ url, method, headers, ca }: HttpRequest): Promise<() => ClientRequest> {
  const target = new URL(url);
  const options: RequestOptions = {
    agent: false,
    method,
    headers: { 'user-agent': 'muster', accept: '*/*', ...headers },
  };
  if (target.protocol === 'http:') {
    const { request } = await import('node:http');
    return () => request(target, options);
  }
  const [{ request }, tls] = await Promise.all([import('node:https'), import('node:tls')]);
  return () => {
    // As curl and openssl do: an intermediate authority in the file is trusted like a root.
    const secureContext =
      ca === undefined ? systemContext(tls) : tls.createSecureContext({ ca, allowPartialTrustChain: true });
    const secured: RequestOptions & Pick<Tls.ConnectionOptions, 'secureContext'> = { ...options, secureContext };
    return request(target, secured);
  };
}

let ofSystem: Tls.SecureContext | undefined;

/** Reading them takes 150 ms: once. */
function systemContext(tls: typeof Tls): Tls.SecureContext {
  ofSystem ??= tls.createSecureContext({ ca: systemAuthorities(tls) });
  return ofSystem;
}

// GET from a daemon of this machine, of whose answer only the status counts.

type Answer = Awaited<ReturnType<Network['getLocal']>>;

export const getLocal: Network['getLocal'] = (target, path, timeout, signal) =>
  'socket' in target
    ? overSocket(target.socket, path, timeout, signal)
    : overTls({ host: target.host, port: target.tlsPort, path }, timeout, signal);

/** The longest status line that is waited for. */
const longestLine = 4096;

/** Without node:http: to load and compile it takes longer than all else that is done for this answer. */
function overSocket(socket: string, path: string, timeout: Milliseconds, signal: AbortSignal): Promise<Answer> {
  const open = (finish: (answer: Answer) => void): Socket => {
    const connection = connect({ path: socket });
    let told = '';
    connection.setEncoding('latin1');
    connection.on('error', error => finish(failureOf(error).reason));
    connection.on('end', () => finish(told === '' ? 'connection closed without an answer' : statusOf(told)));
    connection.on('data', (text: string) => {
      told += text;
      if (told.includes('\n') || told.length > longestLine) finish(statusOf(told));
    });
    connection.write(`GET ${path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n`);
    return connection;
  };
  return askOnce(open, { timeout, late: 'no answer', signal });
}

function statusOf(told: string): Answer {
  const status = /^HTTP\/1\.[01] (\d{3})\b/.exec(told)?.[1];
  return status === undefined ? 'does not speak HTTP' : { status: Number(status) };
}

async function overTls(
  target: { readonly host: string; readonly port: number; readonly path: string },
  timeout: Milliseconds,
  signal: AbortSignal,
): Promise<Answer> {
  const { request } = await import('node:https');
  // The daemon's certificate is self-signed; what is asked is whether this machine's own daemon answers.
  const begin = () => request({ ...target, method: 'GET', agent: false, rejectUnauthorized: false });
  const answer = await exchange({ begin, wantsBody: false, timeout, signal });
  return 'status' in answer ? { status: answer.status } : answer.reason;
}

// One HTTP request and its answer. node:http takes 40 ms to load, so those who ask load it at the first request.

export interface Exchange {
  readonly begin: () => ClientRequest;
  /** Without it the status is the answer, however long the body would take. */
  readonly wantsBody: boolean;
  readonly timeout: Milliseconds;
  readonly signal: AbortSignal;
}

const mostBody = 1024 * 1024;

/** Never throws but on abort, and leaves no connection. */
async function exchange({ begin, wantsBody, timeout, signal }: Exchange): Promise<HttpAnswer | HttpFailure> {
  const open = (finish: (answer: HttpAnswer | HttpFailure) => void): ClientRequest => {
    const request = begin();
    request.on('error', error => finish(httpFailureOf(error)));
    request.on('response', response => {
      if (wantsBody) readBody(response, finish);
      else finish({ status: response.statusCode ?? 0, body: '' });
    });
    return request.end();
  };
  try {
    return await askOnce(open, { timeout, late: noAnswer, signal });
  } catch (error) {
    signal.throwIfAborted();
    return httpFailureOf(error);
  }
}

function readBody(response: IncomingMessage, finish: (answer: HttpAnswer | HttpFailure) => void): void {
  let body = '';
  const answer = (): void => finish({ status: response.statusCode ?? 0, body });
  response.setEncoding('utf8');
  response.on('data', (text: string) => {
    body = (body + text).slice(0, mostBody);
    if (body.length === mostBody) answer();
  });
  response.on('error', error => finish(httpFailureOf(error)));
  response.on('end', answer);
}

function httpFailureOf(error: unknown): HttpFailure {
  return certificateProblem(error) ?? networkFailureOf(error);
}

interface Limits<Answer> {
  readonly timeout: Milliseconds;
  /** The answer when there was none in time. */
  readonly late: Answer;
  readonly signal: AbortSignal;
}

/** One connection for one answer: `open` makes it, and says what came of it. Rejects on abort, and with what `open` throws; leaves no connection. */
function askOnce<Answer>(
  open: (finish: (answer: Answer) => void) => { readonly destroy: () => unknown },
  { timeout, late, signal }: Limits<Answer>,
): Promise<Answer> {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const finish = (answer: Answer): void => {
      end();
      resolve(answer);
    };
    const connection = open(finish);
    const timer = setTimeout(() => finish(late), timeout);
    const onAbort = (): void => {
      end();
      reject(signal.reason as Error);
    };
    const end = (): void => {
      clearTimeout(timer);
      signal.removeEventListener('abort', onAbort);
      connection.destroy();
    };
    signal.addEventListener('abort', onAbort, { once: true });
  });
}

/** The same certificates in one file: Debian and Ubuntu, RHEL, SUSE. */
const bundles = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/ca-bundle.pem',
];

/** The authorities that the system's own programs trust, not those that Node brings along. */
export function systemAuthorities(tls: typeof Tls): string[] {
  // Node has this from 22.15 on.
  const { getCACertificates } = tls as { getCACertificates?: (type: 'system') => string[] };
  return getCACertificates?.('system') ?? readFirst(process.env['SSL_CERT_FILE'], ...bundles);
}

function readFirst(...paths: readonly (string | undefined)[]): string[] {
  for (const path of paths) {
    try {
      if (path !== undefined) return [readFileSync(path, 'utf8')];
    } catch {
      // It is another distribution's.
    }
  }
  return [];
}
