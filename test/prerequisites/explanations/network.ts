import type { CommandResult, ConnectResult } from '../../../src/system/ports.ts';
import type { VirtualLink } from '../../harnesses/simulation/commands.ts';
import { specOf, type Explanation } from '../support/explain.ts';
import type { World } from '../support/world.ts';

const lo: VirtualLink = { up: true, carrier: true, operationalState: 'UNKNOWN', addresses: ['127.0.0.1', '::1'] };
const with1 =
  (eth1?: VirtualLink) =>
  ({ links }: World): void => {
    links.set('lo', lo);
    if (eth1) links.set('eth1', eth1);
  };
const ip = (result: Partial<CommandResult>) => (world: World) =>
  world.commands.answer(['ip', '-json', 'address', 'show'], result);

const eth1 = specOf('link', { link: 'eth1' });

export const links: readonly Explanation[] = [
  {
    title: 'carrier',
    spec: eth1,
    world: with1({ up: true, carrier: true }),
    status: 'met',
    reason: 'eth1 is up and has a carrier',
  },
  {
    title: 'known by another name',
    spec: eth1,
    world: ({ links }) => links.set('enp3s0', { up: true, carrier: true, alternativeNames: ['eth1'] }),
    status: 'met',
    reason: 'eth1 is up and has a carrier',
  },
  {
    title: 'not there',
    spec: eth1,
    world: with1(),
    status: 'unmet',
    reason: 'eth1 does not exist',
    hint: 'existing interfaces: lo',
  },
  {
    title: 'switched off',
    spec: eth1,
    world: with1({ up: false, carrier: false }),
    status: 'unmet',
    reason: 'eth1 is down',
    hint: 'configure it, or switch it on: ip link set eth1 up',
  },
  {
    title: 'no carrier',
    spec: eth1,
    world: with1({ up: true, carrier: false }),
    status: 'unmet',
    reason: 'eth1 has no carrier',
    hint: 'check the cable, the switch port or the lower interface',
  },
  {
    title: 'dormant',
    spec: eth1,
    world: with1({ up: true, carrier: true, operationalState: 'DORMANT' }),
    status: 'unmet',
    reason: 'eth1 is dormant',
    hint: 'it waits for 802.1X authentication or another protocol',
  },
  {
    title: '`ip` is missing',
    spec: eth1,
    world: ip({ exitCode: undefined, spawnError: 'ENOENT' }),
    status: 'unknown',
    reason: 'muster cannot read the network interfaces: ip cannot be run (ENOENT)',
    hint: 'install the package iproute2 (Debian, Ubuntu) or iproute',
  },
  {
    title: '`ip` fails',
    spec: eth1,
    world: ip({ exitCode: 255, stderr: 'Cannot open netlink socket: Permission denied\n' }),
    status: 'unknown',
    reason:
      'muster cannot read the network interfaces: `ip address show` failed: Cannot open netlink socket: Permission denied',
  },
  {
    title: '`ip` does not answer',
    spec: eth1,
    world: ip({ exitCode: undefined, timedOut: true }),
    status: 'unknown',
    reason: 'muster cannot read the network interfaces: `ip address show` did not answer',
  },
  {
    title: '`ip` is too old',
    spec: eth1,
    world: ip({ stdout: '1: lo: <LOOPBACK,UP,LOWER_UP>' }),
    status: 'unknown',
    reason: 'muster cannot read the network interfaces: `ip -json address show` did not answer with JSON',
    hint: 'install iproute2 5.0 or newer',
  },
  {
    title: '`ip` answers in a new form',
    spec: eth1,
    world: ip({ stdout: '{"links":[]}' }),
    status: 'unknown',
    reason: 'muster cannot read the network interfaces: `ip -json address show` answered in an unknown format',
  },
];

const four = specOf('address', { address: '10.77.0.11' });
const six = specOf('address', { address: 'fd00::11' });
const up = { up: true, carrier: true } as const;

export const addresses: readonly Explanation[] = [
  {
    title: 'link-local, on its interface',
    spec: specOf('address', { address: 'fe80::1%eth1' }),
    world: with1({ ...up, addresses: ['fe80::1'] }),
    status: 'met',
    reason: 'fe80::1 is on eth1',
  },
  {
    title: 'link-local, on another interface',
    spec: specOf('address', { address: 'fe80::1%eth0' }),
    world: with1({ ...up, addresses: ['fe80::1'] }),
    status: 'unmet',
    reason: 'fe80::1 is not on eth0',
    hint: 'see all addresses: ip -brief address',
  },
  {
    title: 'on an interface',
    spec: four,
    world: with1({ ...up, addresses: ['10.77.0.11'] }),
    status: 'met',
    reason: '10.77.0.11 is on eth1',
  },
  {
    title: 'written differently',
    spec: six,
    world: with1({ ...up, addresses: ['fd00:0:0::0011'] }),
    status: 'met',
    reason: 'fd00::11 is on eth1',
  },
  {
    title: 'on no interface',
    spec: four,
    world: with1({ ...up, addresses: ['10.77.0.1', 'fd00::11'] }),
    status: 'unmet',
    reason: '10.77.0.11 is on no interface',
    hint: 'existing addresses: 10.77.0.1 (eth1), fd00::11 (eth1)',
  },
  {
    title: 'tentative',
    spec: six,
    world: with1({ ...up, addresses: [{ local: 'fd00::11', tentative: true }] }),
    status: 'unmet',
    reason: 'fd00::11 is on eth1, but the kernel still checks it for duplicates',
    hint: 'this takes a second or two, but never ends without a carrier',
  },
  {
    title: 'taken by another machine',
    spec: six,
    world: with1({ ...up, addresses: [{ local: 'fd00::11', tentative: true, dadfailed: true }] }),
    status: 'unmet',
    reason: 'fd00::11 is on eth1, but another machine uses it too',
    hint: 'remove it from the other machine, then: ip link set eth1 down && ip link set eth1 up',
  },
  {
    title: 'on an interface that is switched off',
    spec: four,
    world: with1({ up: false, carrier: false, addresses: ['10.77.0.11'] }),
    status: 'unmet',
    reason: '10.77.0.11 is on eth1, which is down',
    hint: 'switch the interface on: ip link set eth1 up',
  },
];

const nas = specOf('tcp', { tcp: { host: 'nas.example.com', port: 2049 } });
const answers = (connection: ConnectResult | 'open' | 'refused' | 'silent') => (world: World) =>
  world.network.set('nas.example.com:2049', connection);

export const tcp: readonly Explanation[] = [
  { title: 'open', spec: nas, world: answers('open'), status: 'met', reason: 'nas.example.com:2049 is open' },
  {
    title: 'nobody listens',
    spec: nas,
    world: answers('refused'),
    status: 'unmet',
    reason: 'nas.example.com:2049: connection refused',
    hint: 'the host answers, but nothing listens on that port yet',
  },
  {
    title: 'no answer',
    spec: nas,
    world: answers('silent'),
    status: 'unmet',
    reason: 'nas.example.com:2049: no answer',
    hint: 'nas.example.com is down or unreachable, or a firewall drops the packets',
  },
  {
    title: 'name unknown',
    spec: nas,
    world: answers({ open: false, reason: 'name does not resolve', reasonCode: 'unknown-name' }),
    status: 'unmet',
    reason: 'nas.example.com:2049: name does not resolve',
    hint: 'check /etc/hosts and the name servers in /etc/resolv.conf: getent ahosts nas.example.com',
  },
  {
    title: 'no name server',
    spec: nas,
    world: answers({
      open: false,
      reason: 'name does not resolve: the name server does not answer',
      reasonCode: 'name-server-silent',
    }),
    status: 'unmet',
    reason: 'nas.example.com:2049: name does not resolve: the name server does not answer',
    hint: 'check the name servers in /etc/resolv.conf and the route to them: ip route',
  },
  {
    title: 'no route yet',
    spec: nas,
    world: answers({ open: false, reason: 'network unreachable', reasonCode: 'unreachable' }),
    status: 'unmet',
    reason: 'nas.example.com:2049: network unreachable',
    hint: 'there is no route to nas.example.com yet; see: ip route',
  },
  {
    title: 'nobody has the address',
    spec: nas,
    world: answers({ open: false, reason: 'no route to host', reasonCode: 'no-route' }),
    status: 'unmet',
    reason: 'nas.example.com:2049: no route to host',
    hint: 'nas.example.com does not answer on its network, or a firewall rejects it; see: ip neigh',
  },
];
