import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';

/** The only port that the kernel can give to a connection here is the one that it goes to. */
const alone = `
ip link set lo up
echo '40000 40000' >/proc/sys/net/ipv4/ip_local_port_range
exec "$0" --input-type=module --eval "$1"`;
const connect = `
const { hostNetwork } = await import(${JSON.stringify(new URL('../../../src/system/host/network/network.ts', import.meta.url).href)});
const connection = await hostNetwork.connect({ host: '127.0.0.1', port: 40000 }, 5000, new AbortController().signal);
console.log(JSON.stringify(connection));`;

test('a port where nobody listens is refused, also when TCP connects to itself', () => {
  const answer = execFileSync('unshare', ['--net', 'sh', '-c', alone, process.execPath, connect], { encoding: 'utf8' });
  expect(JSON.parse(answer)).toEqual({ open: false, reason: 'connection refused', reasonCode: 'refused' });
});
