/** Fields that several kinds have. */
import * as z from 'zod/mini';
import { writeDuration, type Milliseconds } from '../lib/duration.ts';
import { canonicalAddress } from '../lib/ip-address.ts';
import { duration, noted } from '../lib/schema.ts';
import { messageOf } from '../lib/words.ts';
import { unitTypes } from '../systemd/unit-name.ts';

// Patterns for editors. The schema checks more and decides.

const characters = String.raw`[A-Za-z0-9:_.\\@-]`;
const noTemplate = String.raw`(?!.*@(\.service)?$)`;
const otherTypes = unitTypes.filter(type => type !== 'service').join('|');

/** Without a suffix it is a service; a template needs its instance. */
export const unitPattern = `^${noTemplate}(?!@)${characters}{1,255}$`;
export const servicePattern = `^${noTemplate}(?!@)(?!.*\\.(${otherTypes})$)${characters}{1,255}$`;

/** D-Bus Specification, "Message Protocol", "Bus names". */
export const busNamePattern = '^(?!.{256})[A-Za-z_-][A-Za-z0-9_-]*(\\.[A-Za-z_-][A-Za-z0-9_-]*)+$';

export const absolutePathPattern = '^/';

const octet = '(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)';
const ipv4 = `(${octet}\\.){3}${octet}`;
const ipv6 = '[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*';
const port = '0{0,4}([1-9]|[1-9]\\d{1,3}|[1-5]\\d{4}|6[0-4]\\d{3}|65[0-4]\\d\\d|655[0-2]\\d|6553[0-5])';

export const addressPattern = `^(${ipv4}|${ipv6})$`;
export const scopedAddressPattern = `^(${ipv4}|${ipv6}(%[\\w.-]+)?)$`;

export const prefixPattern = `^(default|(${ipv4}|${ipv6})/(12[0-8]|1[01]\\d|[1-9]?\\d))$`;

/** An IPv6 address stands in brackets and may name its interface; digits and dots are a whole IPv4 address. */
export const hostAndPortPattern = `^(\\[${ipv6}(%[\\w.-]+)?\\]|${ipv4}|(?![\\d.]+:)[A-Za-z0-9_]([A-Za-z0-9_.-]{0,251}[A-Za-z0-9_.])?):${port}$`;

// `contains:` of several kinds: a regular expression whose `^` and `$` match at lines.

export function expression(example: string): z.ZodMiniType<string> {
  return z.string({ error: `must be a regular expression, such as \`"${example}"\`` }).check(
    z.refine(text => problemOf(text) === undefined, {
      error: issue => `must be a regular expression: ${problemOf(String(issue.input)) ?? ''}`,
    }),
  );
}

export function matches(source: string, text: string): boolean {
  return new RegExp(source, 'mu').test(text);
}

function problemOf(source: string): string | undefined {
  try {
    new RegExp(source, 'mu');
    return undefined;
  } catch (error) {
    const message = messageOf(error);
    // After words of its own and the whole expression.
    return message.replace(/^Invalid regular expression: (\/.*\/mu: )?/s, '');
  }
}

// Reads a host from the file: a name, an IPv4 address, or an IPv6 address with its interface if needed.

/** A name or a whole IPv4 address; undefined for anything else. */
export function nameOrIPv4(text: string): string | undefined {
  if (text.length > 253) return undefined;
  // Text of digits and dots must be a complete address.
  return /^[\d.]+$/.test(text)
    ? canonicalAddress(text)
    : /^[A-Za-z0-9_]([A-Za-z0-9_.-]*[A-Za-z0-9_.])?$/.test(text)
      ? text
      : undefined;
}

/** An IPv6 address in its canonical form. A link-local one needs its interface: `fe80::1%eth1`. */
export function scopedIPv6(text: string): string | undefined {
  const [address = '', zone, ...more] = text.split('%');
  const canonical = address.includes(':') ? canonicalAddress(address) : undefined;
  if (canonical === undefined || more.length > 0) return undefined;
  return zone === undefined ? canonical : /^[\w.-]+$/.test(zone) ? `${canonical}%${zone}` : undefined;
}

export function hostAndPort(host: string, port: number): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

// How a network interface is named in the file.

// dev_valid_name() of the kernel, for short names and alternative names.
export const interfaceName = noted(
  z.string({ error: 'must be the name of a network interface, such as `eth1`' }).check(
    z.refine(text => /^[^\s/:]{1,127}$/.test(text) && text !== '.' && text !== '..', {
      error: issue =>
        `\`${String(issue.input).slice(0, 40)}\` cannot be the name of a network interface: write it as \`ip link\` shows it, such as \`eth1\``,
    }),
    z.refine(text => !text.includes('@'), {
      error: issue =>
        `write \`${String(issue.input).split('@')[0]?.slice(0, 40)}\`: what \`ip link\` shows after the \`@\` is the interface below`,
    }),
  ),
  { pattern: '^[^\\s/:@]{1,127}$', examples: ['eth1', 'bond0'] },
);

// The field `tryTimeout` of kinds that ask another machine or program.

/** How long one try may take; without it, `normally`. */
export function tryTimeoutField(normally: Milliseconds): z.ZodMiniOptional<z.ZodMiniType<Milliseconds>> {
  return noted(z.optional(duration()), {
    description: 'time limit of one try',
    default: writeDuration(normally),
    examples: ['30s'],
  });
}
