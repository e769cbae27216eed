/** HTTP to servers and to the pcsd of this node. node:http takes 40 ms to load, so it is loaded at the first request. */
import { readFileSync } from 'node:fs';
import type { ClientRequest } from 'node:http';
import { connect } from 'node:net';
import type * as Tls from 'node:tls';
import type { Milliseconds } from '../lib/duration.ts';
import type { HttpAnswer, HttpFailure, Network } from '../ports.ts';
import { askOnce, failureOf, type Open } from './network-reason.ts';

const mostBody = 1024 * 1024;
const longestStatusLine = 4096;

/** Verifies the certificate as the system's own programs do. Redirects are not followed. */
export const getUrl: Network['get'] = async ({ url, method, headers, ca, wantsBody }, timeout, signal) => {
  const target = new URL(url);
  const tls = target.protocol === 'http:' ? undefined : await import('node:tls');
  const { request } = await (tls ? import('node:https') : import('node:http'));
  const options = { agent: false, method, headers: { 'user-agent': 'muster', accept: '*/*', ...headers } };
  const begin = () => request(target, { ...options, ...(tls && { secureContext: trusting(tls, ca) }) });
  return exchange(overHttp(begin, wantsBody), timeout, signal);
};

export const getLocal: Network['getLocal'] = async (target, path, timeout, signal) => {
  const open = 'socket' in target ? overSocket(target.socket, path) : await overTls(target.host, target.tlsPort, path);
  const answer = await exchange(open, timeout, signal);
  return 'status' in answer ? { status: answer.status } : answer.reason;
};

/** Never throws but on abort. */
function exchange<T>(open: Open<T>, timeout: Milliseconds, signal: AbortSignal): Promise<T | HttpFailure> {
  return askOnce(open, signal, timeout).catch((error: unknown) => {
    signal.throwIfAborted();
    return failureOf(error);
  });
}

/** Without `wantsBody` the status is the answer, however long the body would take. */
function overHttp(begin: () => ClientRequest, wantsBody: boolean): Open<HttpAnswer> {
  return finish => {
    const request = begin().on('response', response => {
      let body = '';
      const answer = (): void => finish({ status: response.statusCode ?? 0, body });
      if (!wantsBody) answer();
      response.setEncoding('utf8').on('data', (text: string) => {
        body = (body + text).slice(0, mostBody);
        if (body.length === mostBody) answer();
      });
      response.on('error', error => finish(failureOf(error)));
      response.on('end', answer);
    });
    return request.end();
  };
}

/** The daemon's certificate is self-signed. The question is only whether this machine's own daemon answers. */
async function overTls(host: string, port: number, path: string): Promise<Open<HttpAnswer>> {
  const { request } = await import('node:https');
  return overHttp(() => request({ host, port, path, agent: false, rejectUnauthorized: false }), false);
}

/** Every run asks pcsd's socket, and loading node:http would take longer than all else that is done for this answer. */
function overSocket(socket: string, path: string): Open<HttpAnswer> {
  return finish => {
    const connection = connect({ path: socket }).setEncoding('latin1');
    let told = '';
    const answer = (): void => {
      const status = /^HTTP\/1\.[01] (\d{3})\b/.exec(told)?.[1];
      const reason = told === '' ? 'connection closed without an answer' : 'does not speak HTTP';
      finish(status === undefined ? { reason } : { status: Number(status), body: '' });
    };
    connection.write(`GET ${path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n`);
    return connection.on('end', answer).on('data', (text: string) => {
      told += text;
      if (told.includes('\n') || told.length > longestStatusLine) answer();
    });
  };
}

/** Reading the system's authorities takes 150 ms, so it is done once. */
let ofSystem: Tls.SecureContext | undefined;

function trusting(tls: typeof Tls, ca: string | undefined): Tls.SecureContext {
  // As curl and openssl do: an intermediate authority in the file is trusted like a root.
  if (ca !== undefined) return tls.createSecureContext({ ca, allowPartialTrustChain: true });
  return (ofSystem ??= tls.createSecureContext({ ca: systemAuthorities(tls) }));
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
  if (getCACertificates) return getCACertificates('system');
  for (const path of [process.env['SSL_CERT_FILE'], ...bundles]) {
    try {
      if (path !== undefined) return [readFileSync(path, 'utf8')];
    } catch {
      // It is another distribution's.
    }
  }
  return [];
}
