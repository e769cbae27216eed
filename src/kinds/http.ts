/**
 * `http: URL`: a server answers as wanted. Polled. No text of this kind contains the user, password or query of the
 * URL, a header, or what the server says.
 */
import * as z from 'zod/mini';
import type { Milliseconds } from '../lib/duration.ts';
import { noted } from '../lib/schema.ts';
import { messageOf } from '../lib/words.ts';
import type { CertificateProblem, HttpAnswer, HttpFailure, Ports } from '../ports.ts';
import { simplifyPath } from '../systemd/unit-name.ts';
import { networkHint, withHint, type Kind, type Observation } from './condition.ts';
import { absolutePathPattern, expression, matches, tryTimeoutField } from './fields.ts';
import { pollingCondition } from './poll.ts';

export interface HttpSettings {
  /** Includes its secrets. */
  readonly http: string;
  readonly method?: (typeof methods)[number] | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** Undefined: 200 to 299. */
  readonly status: readonly number[] | undefined;
  readonly contains: string | undefined;
  /** Path of a PEM file with the only authorities to trust. */
  readonly ca: string | undefined;
  readonly tryTimeout?: Milliseconds | undefined;
}

const normally = 10_000;
const example = '`https://nas.example.com:8443/health`';

const url = z.pipe(
  noted(
    z
      .string({ error: `must be a URL, such as ${example}` })
      .check(z.refine(text => problemOf(text) === undefined, { error: issue => problemOf(String(issue.input)) ?? '' })),
    { pattern: '^[Hh][Tt][Tt][Pp][Ss]?://', examples: ['https://nas.example.com:8443/health'] },
  ),
  z.transform(text => URL.parse(text)?.href ?? text),
);

const badStatus = 'must be an HTTP status from 100 to 599, or a list of them';
const status = z
  .number({ error: badStatus })
  .check(z.refine(code => Number.isInteger(code) && code >= 100 && code <= 599, { error: badStatus }));

const methods = ['GET', 'HEAD', 'POST', 'PUT', 'OPTIONS'] as const;

/** A token of RFC 9110. With a length of its own, the server would wait for a body. */
const headerName = /^(?!(?:content-length|transfer-encoding)$)[\w!#$%&'*+.^`|~-]+$/i;

/** YAML makes a boolean of `Metadata: true`. It would turn `1.10` into 1.1, so that needs quotes. */
function isHeaderValue(value: unknown): boolean {
  return typeof value === 'string'
    ? /^[\t -~]*$/.test(value)
    : typeof value === 'boolean' || Number.isSafeInteger(value);
}

/** No message repeats a name or a value: in `{ key:SECRET }`, YAML takes the secret for a part of the name. */
const headers = z.pipe(
  z
    .record(z.string(), z.unknown(), { error: 'must be a mapping of names to values, such as `{ Metadata: "true" }`' })
    .check(
      z.refine(
        given => Object.keys(given).every(name => headerName.test(name)),
        'a name cannot be sent: write `Name: value` with a space, and leave the length of the request to muster',
      ),
      z.refine(
        given => Object.values(given).every(isHeaderValue),
        'each value must be one line of ASCII text, in quotes',
      ),
    ),
  z.transform(given => Object.fromEntries(Object.entries(given).map(([name, value]) => [name, String(value)]))),
);

const pemPath = z.pipe(
  noted(
    z.string({ error: 'must be the path of a PEM file, such as `/etc/ssl/site-ca.pem`' }).check(
      z.refine(text => simplifyPath(text) !== undefined, {
        error: 'must be a path from the root without `..`, such as `/etc/ssl/site-ca.pem`',
      }),
    ),
    { pattern: absolutePathPattern },
  ),
  z.transform(text => simplifyPath(text) ?? text),
);

const schema = z.pipe(
  z
    .strictObject({
      http: url,
      method: noted(z.optional(z.enum(methods)), { description: 'the request, which has no body', default: 'GET' }),
      headers: noted(z.optional(headers), { description: 'headers of the request', examples: [{ Metadata: 'true' }] }),
      status: noted(z.optional(z.union([status, z.array(status).check(z.minLength(1))], { error: badStatus })), {
        description: 'the expected status, or a list; without it 200 to 299',
        examples: [[200, 401]],
      }),
      contains: noted(z.optional(expression('^state: green$')), {
        description: 'a regular expression for the first MiB of the body',
        examples: ['^state: green$'],
      }),
      ca: noted(z.optional(pemPath), {
        description: 'a PEM file with the authorities to trust; without it, those of the system',
        examples: ['/etc/ssl/site-ca.pem'],
      }),
      tryTimeout: tryTimeoutField(normally),
    })
    .check(
      z.refine(({ method, contains }) => method !== 'HEAD' || contains === undefined, {
        path: ['contains'],
        error: 'the answer to HEAD has no body: leave out `contains` or `method`',
      }),
      z.refine(({ http, ca }) => ca === undefined || http.startsWith('https:'), {
        path: ['ca'],
        error: 'means nothing without TLS: write `https://` in the URL, or leave out `ca`',
      }),
    ),
  z.transform((raw): HttpSettings => ({
    ...raw,
    status: typeof raw.status === 'number' ? [raw.status] : raw.status,
    contains: raw.contains,
    ca: raw.ca,
  })),
);

export const http: Kind<HttpSettings> = {
  key: 'http',
  metWhen: 'the server answers with status 2xx, or with `status:`, and the body matches `contains:`',
  polled: true,
  schema,
  describe: ({ http, method }) => `http ${method === undefined ? '' : `${method} `}${shown(http)}`,
  condition: (settings, polling, ports) => {
    const { tryTimeout = normally } = settings;
    const look = (signal: AbortSignal) => ask({ ...settings, tryTimeout }, ports, signal);
    return pollingCondition({ look, tryTimeout, polling }, ports);
  },
};

/** No message repeats the URL: there may be a password in it. */
function problemOf(text: string): string | undefined {
  const scheme = /^([a-z][a-z0-9+.-]*):\/\//i.exec(text)?.[1]?.toLowerCase();
  if (scheme === undefined) return `must be a URL that begins with \`https://\` or \`http://\`, such as ${example}`;
  if (scheme !== 'http' && scheme !== 'https')
    return `\`${scheme.slice(0, 20)}://\` cannot be asked: only \`https://\` and \`http://\`, such as ${example}`;
  const parsed = URL.parse(text);
  if (parsed === null || /\s/.test(text))
    return `is not a URL: look at the host, the port (1 to 65535) and for spaces; ${example} is one`;
  return isEncoded(parsed.username) && isEncoded(parsed.password)
    ? undefined
    : 'has a `%` in its user or password that begins no code: write `%25` for the sign itself';
}

/** True if all `%` codes can be decoded, which is needed to send user and password. */
function isEncoded(text: string): boolean {
  try {
    decodeURIComponent(text);
    return true;
  } catch {
    return false;
  }
}

function shown(url: string): string {
  const { protocol, host, pathname, search } = new URL(url);
  const text = `${protocol}//${host}${pathname}`;
  return `${text.length > 100 ? `${text.slice(0, 99)}…` : text}${search === '' ? '' : '?…'}`;
}

async function ask(
  settings: HttpSettings & { readonly tryTimeout: Milliseconds },
  ports: Ports,
  signal: AbortSignal,
): Promise<Observation> {
  const ca = await readAuthorities(settings.ca, ports);
  if ('status' in ca) return ca;
  const { http: url, method, headers, contains } = settings;
  const request = { url, method, headers, ca: ca.pem, wantsBody: contains !== undefined };
  return judge(settings, await ports.network.get(request, settings.tryTimeout, signal));
}

/** The text of the file, or why there is none. It is read at each check, because it may come with a mount. */
async function readAuthorities(
  path: string | undefined,
  ports: Ports,
): Promise<{ readonly pem: string | undefined } | Observation> {
  if (path === undefined) return { pem: undefined };
  try {
    const pem = await ports.files.read(path);
    if (pem === undefined)
      return { status: 'unmet', reason: `${path} does not exist`, hint: 'copy it there, or correct `ca`' };
    if (pem.includes('-----BEGIN CERTIFICATE-----')) return { pem };
    return { status: 'unmet', reason: `${path} contains no certificate`, hint: '`ca` must name a PEM file' };
  } catch (error) {
    const why = messageOf(error);
    return { status: 'unknown', reason: `${path} cannot be read: ${why}` };
  }
}

function judge(settings: HttpSettings, answer: HttpAnswer | HttpFailure): Observation {
  const name = shown(settings.http);
  if ('reason' in answer) {
    const hint = answer.certificate
      ? certificateHint(answer.certificate, settings.ca)
      : networkHint(answer.why, new URL(settings.http).hostname);
    return { status: 'unmet', reason: `${name}: ${answer.reason}`, why: answer.why, ...withHint(hint) };
  }
  const { status, body } = answer;
  const wanted = settings.status?.includes(status) ?? (status >= 200 && status <= 299);
  if (!wanted) return unwanted(name, status);
  if (settings.contains !== undefined && !matches(settings.contains, body)) {
    const pattern = settings.contains.length > 40 ? `${settings.contains.slice(0, 39)}…` : settings.contains;
    return {
      status: 'unmet',
      reason: `${name} answered with status ${status}, but the body does not match /${pattern}/`,
    };
  }
  return { status: 'met', reason: `${name} answered with status ${status}` };
}

function unwanted(name: string, status: number): Observation {
  if (status >= 300 && status <= 399 && status !== 304) {
    return {
      status: 'unmet',
      reason: `${name} answered with a redirect (status ${status})`,
      hint: `muster does not follow redirects; give the final URL, or set \`status: ${status}\``,
    };
  }
  return { status: 'unmet', reason: `${name} answered with status ${status}` };
}

function certificateHint(problem: CertificateProblem, ca: string | undefined): string {
  switch (problem) {
    case 'untrusted':
      return ca === undefined
        ? 'if your own authority signed it, name its PEM file with `ca`'
        : `${ca} does not contain the authority that signed it`;
    case 'not-yet-valid':
      return 'the clock of this machine may be slow; wait for it first with `after`';
    case 'expired':
      return 'renew it on the server, or check whether the clock of this machine is fast';
    case 'other-name':
      return 'use a name in the URL that the certificate covers';
  }
}
