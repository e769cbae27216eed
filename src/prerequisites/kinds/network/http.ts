/**
 * `http: URL` is met when a server answers with the expected status and body. muster polls it. To protect secrets, its
 * messages never show the URL's user, password or query, a header, or the response body.
 */
import * as z from 'zod/mini';
import { logError } from '../../../lib/debug-log.ts';
import type { CertificateProblem, HttpFailure, HttpResponse, Ports } from '../../../system/ports.ts';
import { simplifyPath } from '../../../system/systemd/unit-name.ts';
import { createErrorToUnknownHandler, met, unmet, type Observation } from '../../condition.ts';
import {
  addCrossFieldRules,
  defineContainsField,
  defineOptionalField,
  defineTextField,
  defineTryTimeoutField,
  matchesMultilineRegex,
  transformSchema,
  truncateWithEllipsis,
} from '../../shared/fields.ts';
import { networkFailureToObservation, noAnswerFailure } from '../../shared/hosts.ts';
import { definePolledKind } from '../../shared/polling.ts';
import { concealSecretSettings, revealSecretSettings } from '../../shared/secrets.ts';

const defaultTimeout = 10_000;
const example = '`https://nas.example.com:8443/health`';

/**
 * The schema of the URL in `http:`. The parsed value still includes any password and query, so messages must not print
 * it as it is.
 */
const url = defineTextField({
  error: `must be a URL, such as ${example}`,
  read: text => (findUrlProblem(text) === undefined ? new URL(text).href : undefined),
  explain: findUrlProblem,
  pattern: '^[Hh][Tt][Tt][Pp][Ss]?://',
  examples: ['https://nas.example.com:8443/health'],
});

const badStatus = 'must be an HTTP status from 100 to 599, or a list of them';
const isStatus = (code: number) => Number.isInteger(code) && code >= 100 && code <= 599;
const status = z.number(badStatus).check(z.refine(isStatus, badStatus));
const statuses = transformSchema(z.union([status, z.array(status).check(z.minLength(1))], badStatus), codes =>
  [codes].flat(),
);

/**
 * A header name is a token of RFC 9110. Headers that set a length are refused, because the server would wait for a
 * body.
 */
const headerName = /^(?!(?:content-length|transfer-encoding)$)[\w!#$%&'*+.^`|~-]+$/i;
const badName =
  'a name cannot be sent: write `Name: value` with a space, and leave the length of the request to muster';
/**
 * Accepts booleans and integers as header values too, because YAML parses `Metadata: true` as a boolean. It refuses
 * unquoted decimals, because YAML would turn `1.10` into 1.1.
 */
const isHeaderValue = (value: unknown) =>
  typeof value === 'string' ? /^[\t -~]*$/.test(value) : typeof value === 'boolean' || Number.isSafeInteger(value);

/**
 * The schema of `headers:`. Its errors repeat neither values nor names, because YAML takes the secret in `{ key:SECRET
 * }` (no space) for part of the name.
 */
const headers = transformSchema(
  z.record(z.string(), z.unknown(), 'must be a mapping of names to values, such as `{ Metadata: "true" }`').check(
    z.refine(entries => Object.keys(entries).every(name => headerName.test(name)), badName),
    z.refine(
      entries => Object.values(entries).every(isHeaderValue),
      'each value must be one line of ASCII text, in quotes',
    ),
  ),
  entries => Object.fromEntries(Object.entries(entries).map(([name, value]) => [name, String(value)])),
);

const pemPath = defineTextField({
  error: 'must be the path of a PEM file, such as `/etc/ssl/site-ca.pem`',
  read: simplifyPath,
  explain: () => 'must be a path from the root without `..`, such as `/etc/ssl/site-ca.pem`',
  pattern: '^/',
});

const method = z.enum(['GET', 'HEAD', 'POST', 'PUT', 'OPTIONS']);
const fields = z.strictObject({
  http: url,
  method: defineOptionalField(method, 'the request, which has no body', { default: 'GET' }),
  headers: defineOptionalField(headers, 'headers of the request', { examples: [{ Metadata: 'true' }] }),
  status: defineOptionalField(statuses, 'the expected status, or a list; without it 200 to 299', {
    examples: [[200, 401]],
  }),
  contains: defineContainsField('the first MiB of the body', '^state: green$'),
  /** If `ca` is set, muster trusts only the authorities in that file. */
  ca: defineOptionalField(pemPath, 'a PEM file with the authorities to trust; without it, those of the system', {
    examples: ['/etc/ssl/site-ca.pem'],
  }),
  tryTimeout: defineTryTimeoutField(defaultTimeout),
});
type Settings = z.infer<typeof fields>;

export const httpKind = definePolledKind({
  key: 'http',
  metWhen: 'the server answers with status 2xx, or with `status:`, and the body matches `contains:`',
  schema: addCrossFieldRules(fields, ({ http, method, contains, ca }, refuse) => {
    if (method === 'HEAD' && contains !== undefined)
      refuse('contains', 'the answer to HEAD has no body: leave out `contains` or `method`');
    if (ca !== undefined && !http.startsWith('https:'))
      refuse('ca', 'means nothing without TLS: write `https://` in the URL, or leave out `ca`');
  }),
  describe: ({ http, method }) => `http ${method === undefined ? '' : `${method} `}${formatUrl(http)}`,
  conceal: settings => concealSecretSettings(settings, { http: concealUrl(settings.http), headers: undefined }),
  simulateResults: settings => [
    `${formatUrl(settings.http)} answered`,
    judgeAnswer(settings, noAnswerFailure),
    settings.tryTimeout ?? defaultTimeout,
  ],
  poll: ({ tryTimeout = defaultTimeout, ...settings }, ports) => ({
    tryTimeout,
    async check(signal) {
      const { http: url, method, headers, contains } = revealSecretSettings(settings);
      const authorities = settings.ca ? await readAuthorities(settings.ca, ports) : undefined;
      if (authorities?.type === 'unusable') return authorities.observation;

      const ca = authorities?.pem;
      const request = { url, method, headers, ca, wantsBody: contains !== undefined };
      return judgeAnswer(settings, await ports.network.get(request, tryTimeout, signal));
    },
  }),
});

/** Says what is wrong with a URL, if anything. No message repeats the URL, because it may contain a password. */
function findUrlProblem(text: string): string | undefined {
  const scheme = /^([a-z][a-z0-9+.-]*):\/\//i.exec(text)?.[1]?.toLowerCase();
  if (scheme === undefined) return `must be a URL that begins with \`https://\` or \`http://\`, such as ${example}`;
  if (scheme !== 'http' && scheme !== 'https')
    return `\`${scheme.slice(0, 20)}://\` cannot be asked: only \`https://\` and \`http://\`, such as ${example}`;

  const parsed = URL.parse(text);
  if (parsed === null || /\s/.test(text))
    return `is not a URL: look at the host, the port (1 to 65535) and for spaces; ${example} is one`;

  try {
    // muster must percent-decode user and password to send them, so this call throws early on a stray `%`.
    decodeURIComponent(`${parsed.username}:${parsed.password}`);
    return undefined;
  } catch (error) {
    logError(error);
    return 'has a `%` in its user or password that begins no code: write `%25` for the sign itself';
  }
}

/**
 * Replaces the path and query of a URL by `***`, and drops any user and password. Even the path may be a secret, as in
 * the URL of a webhook.
 */
function concealUrl(url: string): string {
  const { origin, pathname, search } = new URL(url);
  return pathname === '/' && search === '' ? `${origin}/` : `${origin}/***`;
}

export function parseHttpHostAndPort(settings: { readonly http: string }): { host: string; port: number } {
  const { hostname, port, protocol } = new URL(revealSecretSettings(settings).http);
  const usualPort = protocol === 'https:' ? 443 : 80;
  return { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port) || usualPort };
}

function formatUrl(url: string): string {
  const { protocol, host, pathname, search } = new URL(url);
  return `${truncateWithEllipsis(`${protocol}//${host}${pathname}`, 100)}${search === '' ? '' : '?…'}`;
}

type Authorities =
  | { readonly type: 'read'; readonly pem: string }
  | { readonly type: 'unusable'; readonly observation: Observation };

/** Reads the PEM file of `ca`. Each check reads it again, because the file may come with a mount. */
async function readAuthorities(path: string, { files }: Ports): Promise<Authorities> {
  const unusable = (observation: Observation): Authorities => ({ type: 'unusable', observation });
  try {
    const pem = await files.read(path);
    if (pem === undefined) return unusable(unmet(`${path} does not exist`, 'copy it there, or correct `ca`'));
    if (pem.includes('-----BEGIN CERTIFICATE-----')) return { type: 'read', pem };
    return unusable(unmet(`${path} contains no certificate`, '`ca` must name a PEM file'));
  } catch (error) {
    return unusable(createErrorToUnknownHandler(`${path} cannot be read`)(error));
  }
}

const certificateHints: Readonly<Record<CertificateProblem, string>> = {
  untrusted: 'if your own authority signed it, name its PEM file with `ca`',
  'not-yet-valid': 'the clock of this machine may be slow; wait for it first with `after`',
  expired: 'renew it on the server, or check whether the clock of this machine is fast',
  'other-name': 'use a name in the URL that the certificate covers',
};

function judgeFailure({ http, ca }: Settings, failure: HttpFailure): Observation {
  const observation = networkFailureToObservation(formatUrl(http), failure, new URL(http).hostname);
  if (failure.certificate === 'untrusted' && ca !== undefined)
    return { ...observation, hint: `${ca} does not contain the authority that signed it` };
  return failure.certificate ? { ...observation, hint: certificateHints[failure.certificate] } : observation;
}

function judgeAnswer(settings: Settings, answer: HttpResponse | HttpFailure): Observation {
  if ('reason' in answer) return judgeFailure(settings, answer);

  const { http, status: wanted, contains } = settings;
  const { status, body } = answer;
  const name = formatUrl(http);
  const answered = `${name} answered with status ${status}`;
  const isWanted = wanted ? wanted.includes(status) : status >= 200 && status <= 299;
  if (isWanted) {
    if (contains === undefined || matchesMultilineRegex(revealSecretSettings(settings).contains ?? contains, body))
      return met(answered);
    return unmet(`${answered}, but the body does not match /${truncateWithEllipsis(contains, 40)}/`);
  }

  const isRedirect = status >= 300 && status <= 399 && status !== 304;
  if (!isRedirect) return unmet(answered);

  const hint = `muster does not follow redirects; give the final URL, or set \`status: ${status}\``;
  return unmet(`${name} answered with a redirect (status ${status})`, hint);
}
