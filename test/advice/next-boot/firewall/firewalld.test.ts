import { expect, it } from 'vitest';
import { checkSavedFirewall } from '../../../../src/advice/next-boot/firewall/firewall.ts';
import { cmap, ring } from '../support/ring.ts';
import { askNode, mergeSetups, type Setup } from '../support/running-node.ts';

const zone = (name: string, lines: string): string => `${name}\n  ${lines}\n\n`;
const open = zone('public', 'services: high-availability');
const closed = zone('public', 'services: ssh');
const saved = (stdout: string, running = open): Setup => ({
  enabled: ['firewalld.service', 'systemd-networkd.service'],
  commands: {
    'corosync-cmapctl': { stdout: `${cmap}totem.transport (str) = udpu` },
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
const knet: Setup = { commands: { 'corosync-cmapctl': { stdout: cmap } } };
const stopped = { 'firewalld.service': { activeState: 'inactive' } } as const;
const blocks = 'failed';

it.each<[string, string, Setup]>([
  ['the service', 'passed', saved(open)],
  ['no such service', blocks, saved(closed)],
  ['no such service, as now, although the ring works', 'cannot-know', saved(closed, closed)],
  ['no such service, as now, for knet', 'passed', mergeSetups(saved(closed, closed), knet)],
  ['a source port for knet', 'passed', mergeSetups(saved(zone('public', 'source-ports: 5405/udp')), knet)],
  ['a source port', blocks, saved(zone('public', 'source-ports: 5405/udp'))],
  ['all of UDP', 'passed', saved(zone('public', 'protocols: udp'))],
  ['the ports around it', blocks, saved(zone('public', 'ports: 1-5404/udp 5406-6000/udp'))],
  [
    'a service that includes it',
    'passed',
    mergeSetups(saved(closed), { commands: { '…--info-service=ssh': { stdout: '  includes: high-availability' } } }),
  ],
  ['no default zone', 'cannot-know', saved(zone('dmz', 'services: ssh'))],
  ['a service less than now', 'cannot-know', saved(open, closed)],
  ['a TCP port less than now', 'cannot-know', saved(open, zone('public', 'ports: 80/tcp'))],
  [
    'a rich rule less than now',
    'cannot-know',
    saved(open, zone('public', 'rule port port="7789" protocol="tcp" accept')),
  ],
  ['a ban less than now', 'passed', saved(open, zone('public', 'rule source address="10.9.9.9" reject'))],
  ['no such service, for knet', 'cannot-know', mergeSetups(saved(zone('public', 'services:')), knet)],
  ['the service in place of its port', 'passed', saved(open, zone('public', 'ports: 5405/udp'))],
  ['the service, while firewalld is stopped', 'cannot-know', { ...saved(open), units: stopped }],
  ['no such service, while firewalld is stopped', blocks, { ...saved(closed, closed), units: stopped }],
  [
    'a source that goes before the interface',
    blocks,
    saved(zone('public', 'target: ACCEPT\n  interfaces: eth0') + zone('drop', 'sources: 10.77.0.12')),
  ],
  ['a rule against all others', 'passed', rich('source NOT address="10.77.0.12" drop', 'high-availability')],
  ['a rule that rejects', blocks, rich('protocol value="udp" reject', 'high-availability')],
  ['a late rule that drops', 'passed', rich('priority="1" drop', 'high-availability')],
  ['a late rule that accepts', 'cannot-know', rich('priority="1" accept')],
  ['a rule against floods', 'cannot-know', rich('protocol value="udp" drop limit value="1/s"', 'high-availability')],
  ['a rule for a hardware address', 'cannot-know', rich('source mac="02:00:00:00:00:01" accept')],
  ['a rule for ICMP', blocks, rich('icmp-type name="high" accept')],
  ['a rule for all of TCP', blocks, rich('protocol value="tcp" accept')],
  ['the port', 'passed', saved(zone('public', 'ports: 5405/udp'))],
  ['the port of TCP', blocks, saved(zone('public', 'ports: 5405/tcp'))],
  ['a trusted source', 'passed', saved(closed + zone('trusted', 'target: ACCEPT\n  sources: 10.77.0.0/24'))],
  ['the interface in another zone', blocks, saved(open + zone('dmz', 'interfaces: eth0'))],
  ['a rich rule for the peer', 'passed', rule('10.77.0.12')],
  ['a rich rule for another host', blocks, rule('10.77.0.13')],
  ['a rich rule with the service', 'passed', rich('service name="high-availability" accept')],
  ['a rich rule for all of UDP', 'passed', rich('protocol value="udp" accept')],
  ['a rich rule for this node', 'passed', rich('destination address="10.77.0.0/24" accept')],
  ['a rich rule for IPv6', blocks, rich('family="ipv6" service name="high-availability" accept')],
  ['a rich rule that only logs', blocks, rich('protocol value="udp" log')],
  ['the service, but a rule against the peer', blocks, rich('source address="10.77.0.12" drop', 'high-availability')],
  ['a set of sources', 'cannot-know', saved(closed + zone('trusted', 'sources: ipset:nodes'))],
])('saved zones with %s: %s', async (_, answer, setup) => {
  expect((await askNode(mergeSetups(ring, setup), checkSavedFirewall)).status).toBe(answer);
});
