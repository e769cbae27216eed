import type { NetworkWhy } from '../lib/why.ts';
import { messageOf } from '../lib/words.ts';
import type { CertificateProblem, HttpFailure, NetworkFailure } from '../ports.ts';

/** System errors of connections in words: a fact, not a code. */
const known: Readonly<Record<string, readonly [reason: string, why?: NetworkWhy]>> = {
  ECONNREFUSED: ['connection refused', 'refused'],
  ECONNRESET: ['connection reset'],
  ETIMEDOUT: ['no answer', 'silent'],
  EHOSTUNREACH: ['no route to host', 'no-route'],
  ENETUNREACH: ['network unreachable', 'unreachable'],
  EHOSTDOWN: ['host is down'],
  ENETDOWN: ['network is down', 'network-down'],
  EADDRNOTAVAIL: ['no local address to connect from', 'no-local-address'],
  EACCES: ['not permitted'],
  EPERM: ['not permitted (a local packet filter?)'],
  ENOENT: ['no such socket'],
  ENOTSOCK: ['is not a socket'],
  EPROTOTYPE: ['is a socket of another type'],
  ENOTFOUND: ['name does not resolve', 'unknown-name'],
  EAI_NONAME: ['name does not resolve', 'unknown-name'],
  EAI_NODATA: ['name has no address', 'unknown-name'],
  EAI_AGAIN: ['name does not resolve: the name server does not answer', 'name-server-silent'],
  EAI_FAIL: ['name does not resolve: the name server failed', 'name-server-failed'],
};

export const noAnswer: NetworkFailure = { reason: 'no answer', why: 'silent' };

export function failureOf(error: unknown): NetworkFailure {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  if (/^(EPROTO$|ERR_SSL_)/.test(code)) return { reason: 'does not speak TLS, or no version of it that is still safe' };
  if (code.startsWith('HPE_')) return { reason: 'does not speak HTTP' };
  const [reason, why] = known[code] ?? [messageOf(error)];
  return { reason, why };
}

// What is wrong with a server's certificate, from the codes of Node and OpenSSL.

const problems: Readonly<Record<string, CertificateProblem>> = {
  DEPTH_ZERO_SELF_SIGNED_CERT: 'untrusted',
  SELF_SIGNED_CERT_IN_CHAIN: 'untrusted',
  UNABLE_TO_GET_ISSUER_CERT: 'untrusted',
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: 'untrusted',
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: 'untrusted',
  CERT_SIGNATURE_FAILURE: 'untrusted',
  CERT_UNTRUSTED: 'untrusted',
  CERT_NOT_YET_VALID: 'not-yet-valid',
  CERT_HAS_EXPIRED: 'expired',
  ERR_TLS_CERT_ALTNAME_INVALID: 'other-name',
};

const words: Readonly<Record<CertificateProblem, string>> = {
  untrusted: 'its certificate is not signed by a trusted authority',
  'not-yet-valid': 'its certificate is not yet valid',
  expired: 'its certificate has expired',
  'other-name': 'its certificate is for another name',
};

export function certificateProblem(error: unknown): HttpFailure | undefined {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  const certificate = problems[code];
  return certificate && { reason: words[certificate], certificate };
}
