/**
 * Says which part of a network manager's file no check covers. A line is covered only if it is listed here, in its
 * section and with a value that muster wholly understands.
 */
import { isMap, isSeq, parseDocument } from 'yaml';
import { canonicalizeIpAddress } from '../../../lib/ip-address.ts';
import { parseCidr } from './saved-settings.ts';

/** The first group of a pattern, if it has one, holds addresses. */
interface Grammar {
  /** The checks judge these lines, or no value of them takes an address or a route away. */
  readonly settings: readonly RegExp[];
  /** These say to which interface the others apply, and when. So they count beside any line that is not covered. */
  readonly selectors: readonly RegExp[];
}

const networkd: Grammar = {
  settings: [
    /^\[(?:Network|Address)\]Address=([^\s,]+\/\d+)$/,
    /^\[(?:Network|Route)\]Gateway=([^\s,/]+)$/,
    /^\[Route\]Destination=([^\s,]+)$/,
    /^\[Network\]DHCP=(?:yes|no|true|false|ipv4|ipv6)$/,
    /^\[Network\]IPv6AcceptRA=(?:yes|no|true|false)$/,
    /^\[Network\](?:Description|DNS|Domains|NTP|LLDP|EmitLLDP|LLMNR|MulticastDNS)=[^\\]*$/,
    /^\[(?:Network|Address|Route|Link)\]$/,
  ],
  selectors: [
    /^\[Match\]$/,
    /^\[Match\]Name=[\w.*? -]+$/,
    /^\[Match\](?:Permanent)?MACAddress=[\da-fA-F]{2}(?::[\da-fA-F]{2}){5}$/,
  ],
};

const keyfile: Grammar = {
  settings: [
    /^\[ipv4\](?:address\d+|route\d+|gateway)=([\d.,/]+)$/,
    /^\[ipv6\](?:address\d+|route\d+|gateway)=([\da-fA-F:,/]+)$/,
    /^\[ipv[46]\](?:dns|dns-search|dns-options|dns-priority|ignore-auto-dns)=/,
    /^\[ipv6\]addr-gen-mode=default$/,
    /^\[connection\](?:timestamp|zone|lldp)=[\w-]*$/,
    /^\[connection\]permissions=$/,
    /^\[(?:connection|ethernet|ipv4|ipv6|proxy)\]$/,
  ],
  selectors: [
    /^\[connection\]id=./,
    /^\[connection\](?:uuid|interface-name)=[\w.-]+$/,
    /^\[connection\]type=(?:802-3-)?ethernet$/,
    /^\[connection\]autoconnect=(?:true|false)$/,
    /^\[connection\]autoconnect-priority=-?\d{1,3}$/,
    /^\[ethernet\]mac-address=[\da-fA-F]{2}(?::[\da-fA-F]{2}){5}$/,
    /^\[ipv[46]\]method=(?:manual|auto|disabled|ignore)$/,
  ],
};

const networkManagerConf: Grammar = {
  settings: [/^\[(?:logging|connectivity)\]/, /^\[main\](?:$|dns=|rc-manager=)/],
  selectors: [],
};

const ifupdown: Grammar = {
  settings: [
    /^(?:address|gateway) ([^\s,]+)$/,
    /^netmask [\d.]+$/,
    /^(?:dns-\w+|down|pre-down|post-down) [^\\]*$/,
    /^(?:post-)?up ip route (?:add|replace) (\S+ via \S+)(?: dev [$\w.-]+)?(?: \|\| true)?$/,
    /^(?:post-)?up ip addr(?:ess)? add (\S+) dev [$\w.-]+$/,
  ],
  selectors: [
    /^(?:auto|allow-hotplug) [\w.: -]+$/,
    /^iface [\w.:-]+ inet6? (?:static|dhcp|manual|loopback|auto)$/,
    /^source(?:-directory)? (?:\/etc\/network\/)?interfaces\.d\b\S*$/,
  ],
};

/** netplan itself judges the values, and the checks read what it generates from them. */
const netplan: Grammar = {
  settings: [
    /^network version=/,
    /^network \w+ \S+ (?:addresses|gateway[46]|dhcp[46]|accept-ra|routes to|routes via|nameservers \w+)=/,
  ],
  selectors: [/^network renderer=/, /^network ethernets \S+ (?:renderer|match name|match macaddress)=/],
};

/** Returns an empty text if the checks cover the whole file. Comments and layout are no difference. */
export function extractUncheckedNetworkLines(path: string, text: string): string {
  if (path.startsWith('/etc/netplan/'))
    return path.endsWith('.yaml') ? extractUncovered(flattenYaml(text), netplan) : '';
  if (path.startsWith('/etc/NetworkManager/')) {
    // Here a semicolon begins no comment, and a blank at the end belongs to the value.
    return extractUncovered(
      withSections(splitLines(text)),
      path.includes('/system-connections/') ? keyfile : networkManagerConf,
    );
  }

  const lines = splitLines(text).map(line => line.trimEnd().replaceAll(/[ \t]+/g, ' '));
  if (path.startsWith('/etc/network/')) return extractUncovered(lines, ifupdown);
  if (!/\.(network|netdev|link|conf)$/.test(path)) return '';
  const settings = withSections(lines.filter(line => !line.startsWith(';')));
  return /\.network($|\.d\/)/.test(path) ? extractUncovered(settings, networkd) : settings.join('\n');
}

function extractUncovered(lines: readonly string[], { settings, selectors }: Grammar): string {
  const rest = lines.filter(line => !settings.some(pattern => matchesSetting(line, pattern)));
  return rest.every(line => selectors.some(pattern => pattern.test(line))) ? '' : rest.join('\n');
}

function matchesSetting(line: string, pattern: RegExp): boolean {
  const match = pattern.exec(line);
  if (match?.[1] === undefined) return match !== null;
  const [prefix = '', ...gateways] = match[1].replace(/^default via /, '').split(/,| via /);
  return parseCidr(prefix) !== undefined && gateways.every(gateway => canonicalizeIpAddress(gateway) !== undefined);
}

function splitLines(text: string): string[] {
  return text
    .split(/\r?\n/)
    .map(line => line.replace(/^[ \t]+/, ''))
    .filter(line => line !== '' && !line.startsWith('#'));
}

/** Puts the section before each setting, as in `[Network]DHCP=yes`. */
function withSections(lines: readonly string[]): string[] {
  let section = '';
  return lines.map(line => {
    if (!line.startsWith('[')) return section + line.replace(/^([\w-]+) *= */, '$1=');
    section = /^\[[\w-]{1,64}\]$/.test(line) ? line : 'invalid ';
    return section === line ? line : section + line;
  });
}

/** The parser would take seconds for a larger file. */
const maxYamlLength = 64 * 1024;

/** Gives each value a line with its keys, as in `network ethernets eth0 mtu=9000`. Aliases are not followed. */
function flattenYaml(text: string): string[] {
  if (text.length > maxYamlLength) return splitLines(text);
  const { errors, contents } = parseDocument(text);
  if (errors.length > 0) return splitLines(text);
  return contents === null ? [] : flatten(contents, []);
}

function flatten(node: unknown, keys: readonly string[]): string[] {
  if (isSeq(node) && node.items.length > 0) return node.items.flatMap(item => flatten(item, keys));
  if (isMap(node) && node.items.length > 0)
    return node.items.flatMap(({ key, value }) => flatten(value, [...keys, String(key)]));
  return [`${keys.join(' ')}=${String(node)}`];
}
