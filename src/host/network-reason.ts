import { untilAborted } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { messageOf } from '../lib/words.ts';
import type { HttpFailure, NetworkFailure } from '../ports.ts';
import { codeOf } from './node-view.ts';

export const noAnswer: NetworkFailure = { reason: 'no answer', why: 'silent' };
export const refused: NetworkFailure = { reason: 'connection refused', why: 'refused' };
const untrusted = { reason: 'its certificate is not signed by a trusted authority', certificate: 'untrusted' } as const;

/** The error codes of the system, of Node and of OpenSSL in words. */
const known: Readonly<Record<string, HttpFailure>> = {
  ECONNREFUSED: refused,
  ECONNRESET: { reason: 'connection reset' },
  ETIMEDOUT: noAnswer,
  EHOSTUNREACH: { reason: 'no route to host', why: 'no-route' },
  ENETUNREACH: { reason: 'network unreachable', why: 'unreachable' },
  EHOSTDOWN: { reason: 'host is down' },
  ENETDOWN: { reason: 'network is down', why: 'network-down' },
  EADDRNOTAVAIL: { reason: 'no local address to connect from', why: 'no-local-address' },
  EACCES: { reason: 'not permitted' },
  EPERM: { reason: 'not permitted (a local packet filter?)' },
  ENOENT: { reason: 'no such socket' },
  ENOTSOCK: { reason: 'is not a socket' },
  EPROTOTYPE: { reason: 'is a socket of another type' },
  ENOTFOUND: { reason: 'name does not resolve', why: 'unknown-name' },
  EAI_NONAME: { reason: 'name does not resolve', why: 'unknown-name' },
  EAI_NODATA: { reason: 'name has no address', why: 'unknown-name' },
  EAI_AGAIN: { reason: 'name does not resolve: the name server does not answer', why: 'name-server-silent' },
  EAI_FAIL: { reason: 'name does not resolve: the name server failed', why: 'name-server-failed' },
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

export function failureOf(error: unknown): HttpFailure {
  const code = codeOf(error);
  if (/^(EPROTO$|ERR_SSL_)/.test(code)) return { reason: 'does not speak TLS, or no version of it that is still safe' };
  if (code.startsWith('HPE_')) return { reason: 'does not speak HTTP' };
  return known[code] ?? { reason: messageOf(error) };
}

export type Open<Answer> = (
  finish: (answer: Answer | HttpFailure) => void,
) => NodeJS.EventEmitter & { destroy(): unknown };

/** One connection for one answer. Rejects on abort, and with what `open` throws. Leaves no connection. */
export async function askOnce<T>(open: Open<T>, signal: AbortSignal, limit?: Milliseconds): Promise<T | HttpFailure> {
  signal.throwIfAborted();
  const { promise, resolve } = Promise.withResolvers<T | HttpFailure>();
  const connection = open(resolve).on('error', error => resolve(failureOf(error)));
  const timer = limit === undefined ? undefined : setTimeout(resolve, limit, noAnswer);
  return untilAborted(promise, signal).finally(() => {
    clearTimeout(timer);
    connection.destroy();
  });
}
