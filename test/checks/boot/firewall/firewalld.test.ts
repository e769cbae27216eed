import { expect, it } from 'vitest';
import { ring } from '../support/ring.ts';
import { answerOf, merged, type Setup } from '../../../outlook/support/running-node.ts';

const zone = (name: string, lines: string): string => `${name}\n  ${lines}\n\n`;
const open = zone('public', 'services: ssh high-availability');
const closed = zone('public', 'services: ssh');
const saved = (stdout: string, running = open): Setup => ({
  enabled: ['firewalld.service', 'systemd-networkd.service'],
  commands: {
    'firewall-offline-cmd --list': { stdout },
    'firewall-cmd --list': { stdout: running },
    '…--get-default-zone': { stdout: 'public\n' },
    '…--info-service=high': { stdout: zone('high-availability', 'ports: 2224/tcp 5405-5412/udp') },
  },
});
const rule = (source: string): Setup =>
  saved(zone('public', `rule family="ipv4" source address="${source}" port port="5405" protocol="udp" accept`));
const rich = (words: string, services = 'ssh'): Setup =>
  saved(zone('public', `services: ${services}\n  rule ${words}`));
const blocks = 'firewall-not-saved';

it.each<[string, string, Setup]>([
  ['the service', 'starts', saved(open)],
  ['no such service', blocks, saved(closed)],
  ['no such service, as now', 'starts', saved(closed, closed)],
  ['the port', 'starts', saved(zone('public', 'ports: 5405/udp'))],
  ['the port of TCP', blocks, saved(zone('public', 'ports: 5405/tcp'))],
  ['a trusted source', 'starts', saved(closed + zone('trusted', 'target: ACCEPT\n  sources: 10.77.0.0/24'))],
  ['the interface in another zone', blocks, saved(open + zone('dmz', 'interfaces: eth0'))],
  ['a rich rule for the peer', 'starts', rule('10.77.0.12')],
  ['a rich rule for another host', blocks, rule('10.77.0.13')],
  ['a rich rule with the service', 'starts', rich('service name="high-availability" accept')],
  ['a rich rule for all of UDP', 'starts', rich('protocol value="udp" accept')],
  ['a rich rule for this node', 'starts', rich('destination address="10.77.0.0/24" accept')],
  ['a rich rule for IPv6', blocks, rich('family="ipv6" service name="high-availability" accept')],
  ['a rich rule that only logs', blocks, rich('protocol value="udp" log')],
  ['the service, but a rule against the peer', blocks, rich('source address="10.77.0.12" drop', 'high-availability')],
  ['a set of sources', 'unknown', saved(closed + zone('trusted', 'sources: ipset:nodes'))],
])('saved zones with %s: %s', async (_, answer, setup) => {
  expect(await answerOf(merged(ring, setup))).toBe(answer);
});
