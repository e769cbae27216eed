import { expect, it } from 'vitest';
import { checkResourceNetwork } from '../../../../src/advice/next-boot/resources/network.ts';
import { cibPath } from '../../../../src/cluster/pacemaker/cib.ts';
import { avoids } from '../../../support/cib-configuration.ts';
import { bans, cibOf, crmMonOf, runs } from '../../resources/support/cluster.ts';
import { primitive } from '../../support/cib.ts';
import { network, networkFile, ring } from '../support/ring.ts';
import { askNode, forecastSetup, mergeSetups, type Setup } from '../support/running-node.ts';

const state = '/run/systemd/netif/links/0';

function site(resources: string, constraints = ''): Setup {
  const cluster = {
    resources,
    constraints,
    besides: constraints && bans(['app-avoids-n1', 'app', 'n1']),
    shown: runs('app', 'n2'),
  };
  return mergeSetups(ring, {
    links: { lo: [], eth1: [{ local: '10.77.0.100', prefixlen: 24 }], eth0: [{ local: '10.77.0.11', prefixlen: 24 }] },
    files: { [cibPath]: cibOf(cluster), [state]: `NETWORK_FILE=${networkFile}`, '/etc/hosts': '10.99.0.1 router' },
    commands: {
      'ip route get': { stdout: 'x via 10.77.0.1 dev eth0' },
      crm_mon: { stdout: crmMonOf(cluster) },
      cibadmin: { stdout: cibOf(cluster) },
      crm_node: { stdout: 'n1' },
    },
  });
}
const agent = (type: string, parameters: Record<string, string>, id = 'app') =>
  primitive(id, `ocf:heartbeat:${type}`, parameters);
const vip = (more = {}, type = 'IPaddr2') => agent(type, { ip: '10.77.0.100', ...more });
const ping = (hosts = '10.99.0.1') => agent('ping', { host_list: hosts });
const route = (destination: string) => agent('Route', { destination }, 'route');
const bridge = agent('iface-bridge', { bridge_name: 'br0' }, 'bridge');
const saved = (text: string): Setup => ({ files: { [networkFile]: text } });
const [down, narrow] = [saved(`${network}[Link]\nUnmanaged=yes`), saved(network.replace('/24', '/28'))];
const generated: Setup = { files: { [state]: 'NETWORK_FILE=/run/systemd/network/a.network' } };
const [fine, limit] = [/^passed \[\]$/, /^passed.*limit/];
const [noCard, noGateway] = [
  /^cannot-know.*app: .*does not bring eth0 up/,
  /^cannot-know.*app: a route to 10.99.0.1 via 10.77.0.1/,
];

it.each<[string, string, Setup, RegExp]>([
  ['an address on a saved card', vip(), {}, fine],
  ['an address on a card that stays down', vip(), down, noCard],
  ['the old agent', vip({}, 'IPaddr'), down, noCard],
  ['an alias', vip({ nic: 'eth0:1', cidr_netmask: '24' }), down, noCard],
  ['a monitor of that card', agent('ethmonitor', { interface: 'eth0' }), down, noCard],
  ['another agent', vip({}, 'Dummy'), down, fine],
  ['an address outside the saved network', vip({ cidr_netmask: '24' }), narrow, /the network of 10.77.0.100/],
  ['that address with its card', vip({ nic: 'eth0' }), narrow, /the network of 10.77.0.100/],
  ['that address with card and mask', vip({ nic: 'eth0', cidr_netmask: '24' }), narrow, fine],
  ['an address that the boot sets too', vip(), saved(`${network}Address=10.77.0.100/24`), /two nodes/],
  ['an address without a network', agent('IPv6addr', { ipv6addr: 'fd00::9' }), {}, /no interface.*fd00::9/],
  ['a missing card', vip({ nic: 'br0' }), {}, /br0 is down or missing/],
  ['a card of the cluster', vip({ nic: 'br0' }) + bridge, {}, fine],
  ['a network that may come with that card', agent('IPv6addr', { ipv6addr: 'fd00::9' }) + bridge, {}, fine],
  ['the loopback interface', vip({ nic: 'lo' }), {}, fine],
  ['a card without a known manager', vip(), { enabled: [], files: { [state]: '' } }, limit],
  ['settings that a program writes', vip(), generated, limit],
  ['those settings after a change', vip(), { ...generated, changed: [networkFile] }, /^cannot-know/],
  ['routes that the manager derives', ping(), saved(`${network}DefaultRouteOnDevice=yes`), limit],
  ['another saved gateway', ping(), saved(`${network}Gateway=10.77.0.2`), /^cannot-know/],
  ['a saved gateway', ping(), saved(`${network}Gateway=10.77.0.1`), fine],
  ['a gateway by hand', ping(), { it: 'ping: 10.99.0.2', lastBoot: 'met' }, noGateway],
  ['a gateway that the last boot had', ping(), { it: 'ping: 10.99.0.1', lastBoot: 'met' }, fine],
  ['a gateway that no boot had', ping(), { it: 'ping: 10.99.0.1' }, noGateway],
  ['a second target in /etc/hosts', ping('elsewhere router'), {}, noGateway],
  ['a target in DNS', ping('elsewhere'), {}, limit],
  ['a target without a route', ping(), { commands: { 'ip route get': {} } }, /no route to 10.99.0.1/],
  ['a target on this node', ping(), { commands: { 'ip route get': { stdout: 'local x dev lo' } } }, fine],
  ['a gateway of the cluster', ping() + route('default'), {}, fine],
  ['a route of the cluster', ping() + route('10.99.0.0/24'), {}, fine],
  ['another route of the cluster', ping() + route('10.98.0.0/24'), {}, noGateway],
  ['a fence device', primitive('app', 'stonith:fence_ipmilan', { ip: 'router' }), {}, noGateway],
  ['an old fence device', primitive('app', 'stonith:fence_ipmilan', { ipaddr: 'router' }), {}, noGateway],
  ['a resource of another node', ping(), site(ping(), avoids('app', 'n1')), fine],
])('%s', async (_, resources, setup, words) => {
  const { status, results } = await askNode(mergeSetups(site(resources), setup), checkResourceNetwork);
  expect(`${status} ${JSON.stringify(results)}`).toMatch(words);
});

it('is part of the forecast', async () => {
  const files = { '/usr/lib/ocf/resource.d/heartbeat/ping': '' };
  expect((await forecastSetup(mergeSetups(site(ping()), { files }))).unknown.join()).toContain('app: a route');
});
