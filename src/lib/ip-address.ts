/**
 * Returns the canonical form of an IP address (RFC 5952 for IPv6). Returns undefined for anything else, including
 * names, zones and prefixes.
 */
export function canonicalizeIpAddress(text: string): string | undefined {
  if (text.includes(':'))
    return /^[0-9a-fA-F:.]{2,45}$/.test(text) ? URL.parse(`http://[${text}]/`)?.hostname.slice(1, -1) : undefined;
  const isByte = (part: string) => String(Number(part)) === part && Number(part) < 256;
  return /^\d{1,3}(\.\d{1,3}){3}$/.test(text) && text.split('.').every(isByte) ? text : undefined;
}

/** Returns the network of an address, both in canonical form: `10.9.0.5` and 24 give `10.9.0.0`. */
export function computeNetworkAddress(address: string, prefixLength: number): string {
  const isIpv6 = address.includes(':');
  const bits = isIpv6 ? 16 : 8;
  const groups = (isIpv6 ? parseIpv6Groups(address) : address.split('.').map(Number)).map((group, i) => {
    const hostBits = Math.max(0, bits * (i + 1) - prefixLength);
    return group - (group % 2 ** hostBits);
  });
  if (!isIpv6) return groups.join('.');
  const text = groups.map(group => group.toString(16)).join(':');
  return canonicalizeIpAddress(text) ?? text;
}

function parseIpv6Groups(address: string): number[] {
  const [left = [], right = []] = address.split('::').map(part => (part === '' ? [] : part.split(':')));
  const zeros = Array.from({ length: 8 - left.length - right.length }, () => '0');
  return [...left, ...zeros, ...right].map(group => parseInt(group, 16));
}

export function isLoopback(address: string): boolean {
  return address.startsWith('127.') || address === '::1';
}
