import { expect, it } from 'vitest';
import { readNetworkdSettings } from '../../../../src/advice/next-boot/network/networkd.ts';
import type { ScriptedAnswer } from '../../../harnesses/simulation/commands.ts';
import { askNode, forecastCode, type Setup } from '../support/running-node.ts';

const own = '/etc/systemd/network/20-lan.network';
const usual: Setup = {
  it: 'address: 10.88.0.11',
  enabled: ['systemd-networkd.service'],
  links: { eth1: [{ local: '10.88.0.11', prefixlen: 24 }] },
};

function managed(text: string, more: Readonly<Record<string, string>> = {}, file = own): Setup {
  const state = { '/sys/class/net/eth1/ifindex': '3\n', '/run/systemd/netif/links/3': `NETWORK_FILE=${file}\n` };
  return {
    files: { ...state, '/sys/class/net/eth1/device/uevent': '', [file]: `[Match]\nName=eth1\n${text}`, ...more },
  };
}

const saved = '[Network]\nAddress=10.88.0.11/24\n';
const route = (dst: string, protocol = 'boot'): Setup => ({
  it: `route: ${dst}`,
  routes: [{ dst, dev: 'eth1', protocol }],
});
const earlier = '/etc/systemd/network/10-all.network';
const generated = '/run/systemd/network/10-netplan-eth1.network';
const ofNetplan = (answer: ScriptedAnswer): Setup => ({
  ...managed(saved, { '/usr/libexec/netplan/generate': '' }, generated),
  changed: ['/etc/netplan/lan.yaml'],
  enabled: [],
  units: { 'systemd-networkd.service': {} },
  commands: { '…netplan/generate': answer },
});
const dropIn = `${own}.d/more.conf`;
const denied = (path: string, mode = 0o640, asked = path): Setup => ({
  modes: { [path]: mode },
  changed: [own],
  commands: {
    [`setpriv --reuid=systemd-network --regid=systemd-network --init-groups test -r ${asked}`]: { exitCode: 1 },
  },
});
const leased: Setup = { links: { eth1: [{ local: '10.88.0.11', dynamic: true }] } };

it.each<[string, string, Setup]>([
  ['a saved address', 'starts', managed(saved)],
  ['in a section of its own, with Windows line ends', 'starts', managed('[Address]\r\nAddress = 10.88.0.11/24\r\n')],
  ['in a drop-in', 'starts', managed('', { [`${own}.d/more.conf`]: saved })],
  ['cleared by a drop-in', 'network-not-saved', managed(saved, { [`${own}.d/less.conf`]: '[Network]\nAddress=\n' })],
  ['only in a comment', 'network-not-saved', managed('[Network]\n#Address=10.88.0.11/24\n')],
  ['not saved, but there in the last boot', 'starts', { ...managed(''), lastBoot: 'met' }],
  ['removed since the last boot', 'network-not-saved', { ...managed(''), lastBoot: 'met', changed: [own] }],
  ['saved, and deleted by hand', 'unknown', { ...managed(saved), links: { eth1: [] } }],
  ['from DHCP', 'starts', { ...managed('[Network]\nDHCP=ipv4\n'), ...leased }],
  ['from a lease without an end', 'unknown', managed('[Network]\nDHCP=ipv4\n', { '/run/systemd/netif/leases/3': '' })],
  ['static now, and DHCP in the file', 'network-not-saved', managed('[Network]\nDHCP=ipv4\n')],
  ['a file that only root can read', 'network-not-saved', { ...managed(saved), ...denied(own) }],
  ['a file that its group can read', 'starts', { ...managed(saved), modes: { [own]: 0o640 } }],
  ['another name', 'network-not-saved', { ...managed(`Name=\nName=eht1\n${saved}`), changed: [own] }],
  ['another name in the file that networkd runs with', 'unknown', managed(`Name=\nName=eht1\n${saved}`)],
  ['a comment after the address', 'unknown', managed(saved.replace('/24', '/24 # ring'))],
  ['a drop-in that only root can read', 'unknown', { ...managed(saved, { [dropIn]: '' }), ...denied(dropIn) }],
  [
    'a folder of drop-ins that is closed',
    'unknown',
    { ...managed(saved, { [dropIn]: '' }), ...denied(`${own}.d`, 0o754, `${own}.d/.`) },
  ],
  [
    'a link to a file of root',
    'network-not-saved',
    { ...managed(saved), ...denied(own, 0o777), symlinks: { [own]: '/root/lan' } },
  ],
  ['a file for everybody, which needs no question', 'starts', { ...managed(saved), ...denied(own, 0o604) }],
  [
    'rights that muster cannot test',
    'unknown',
    { ...managed(saved), ...denied(own), commands: { setpriv: { exitCode: 1, stderr: 'no such user' } } },
  ],
  ['an earlier file without a match', 'starts', managed(saved, { [earlier]: '[Network]\n' })],
  [
    'an earlier file for this hardware address',
    'network-not-saved',
    managed(saved, { [earlier]: '[Match]\nPermanentMACAddress=52:54:00:00:00:01' }),
  ],
  ['an earlier backup', 'starts', managed(saved, { [`${earlier}.bak`]: '[Match]\nName=*' })],
  ['a match that only networkd can judge', 'starts', managed(`Driver=igb\n${saved}`)],
  [
    'another hardware address',
    'network-not-saved',
    { ...managed(`MACAddress=52:54:00:00:00:02\n${saved}`), changed: [own] },
  ],
  ['an earlier file that matches', 'network-not-saved', managed(saved, { [earlier]: '[Match]\nName=e*\n' })],
  ['an earlier file for all others', 'starts', managed(saved, { [earlier]: '[Match]\nName=!eth1 lo\n' })],
  ['an earlier file that networkd has passed over', 'starts', managed(saved, { [earlier]: '[Match]\nDriver=igb\n' })],
  [
    'a new earlier file that may match',
    'unknown',
    { ...managed(saved, { [earlier]: '[Match]\nDriver=igb\n' }), changed: [earlier] },
  ],
  ['a route that networkd derives', 'unknown', { ...managed(`${saved}IPv4LLRoute=yes\n`), ...route('169.254.0.0/16') }],
  [
    'a saved gateway that is another one',
    'network-not-saved',
    {
      ...managed('[Network]\nGateway=10.88.0.254\n'),
      it: 'route: default, via: 10.88.0.1',
      routes: [{ dst: 'default', dev: 'eth1', gateway: '10.88.0.1' }],
    },
  ],
  ['from a dhclient by hand', 'network-not-saved', { ...managed(''), ...leased }],
  ['on an interface that stays down', 'network-not-saved', managed(`${saved}[Link]\nActivationPolicy=manual\n`)],
  ['networkd is not enabled', 'network-not-saved', { ...managed(saved), enabled: [] }],
  ['written by netplan', 'starts', ofNetplan({ stdout: `\0${generated}\n[Match]\nName=eth1\n${saved}` })],
  ['no longer written by netplan', 'network-not-saved', ofNetplan({ stdout: `\0${generated}\n[Match]\nName=eth1\n` })],
  ['in files that netplan refuses', 'network-not-saved', ofNetplan({ exitCode: 1, stderr: 'Invalid YAML' })],
  ['netplan cannot be asked', 'unknown', ofNetplan({ exitCode: 1, stderr: 'unshare: unshare failed' })],
  ['written by another program', 'unknown', managed(saved, {}, '/run/systemd/network/70-eth1.network')],
  ['another manager', 'unknown', {}],
  ['another manager, and there in the last boot', 'starts', { lastBoot: 'met' }],
  ['another manager, whose file has changed', 'unknown', { lastBoot: 'met', changed: ['/etc/network/interfaces'] }],
  ['a managed link', 'starts', { ...managed(''), it: 'link: eth1' }],
  [
    'a saved route',
    'starts',
    { ...managed('[Route]\nDestination=10.89.0.0/24\n'), ...route('10.89.0.0/24', 'static') },
  ],
  ['a route by hand', 'network-not-saved', { ...managed(saved), ...route('10.89.0.0/24') }],
  ['a saved gateway', 'starts', { ...managed('[Network]\nGateway=10.88.0.1\n'), ...route('default', 'static') }],
  ['a gateway from DHCP', 'starts', { ...managed('[Network]\nDHCP=yes\n'), ...route('default', 'dhcp') }],
  ['the route of a saved address', 'starts', { ...managed(saved), ...route('10.88.0.0/24', 'kernel') }],
  ['a route of a routing daemon', 'unknown', { ...managed(saved), ...route('10.89.0.0/24', 'bird') }],
])('%s: %s', async (_, answer, setup) => {
  expect(await forecastCode({ ...usual, ...setup })).toBe(answer);
});

const settingsWith = (setup: Setup) => askNode({ ...usual, ...setup }, node => readNetworkdSettings('eth1', node));
const down = { obstacle: { reason: `${own} does not bring eth1 up at boot` } };

it.each<[string, string, object]>([
  ['[Link]\nActivationPolicy=%', 'manual down always-down', down],
  ['[Link]\nUnmanaged=no\nUnmanaged=%', 'yes True on 1', down],
  ['[Network]\nDHCP=no\nDHCP=%', 'yes True on 1 both ipv4 v4', { dynamicFamilies: [4, 6] }],
  ['[Network]\nDHCP=%', 'no ipv6 yess', { dynamicFamilies: [6], hasOtherRoutes: false, isReplaced: false }],
  ['[Network]\nIPv6AcceptRA=%', 'no False off 0', { dynamicFamilies: [] }],
  ['[Network]\nIPv6AcceptRA=no\nDHCP=%', 'yes true', { dynamicFamilies: [4, 6] }],
  ['[Network]\nIPv6AcceptRA=no\nDHCP=%', 'ipv6', { dynamicFamilies: [6] }],
  ['[Route]\n%=1', 'NextHop MultiPathRoute DefaultRouteOnDevice Peer', { hasOtherRoutes: true }],
  ['[Address]\nAddress=10.0.0.1/8\nAddress=%', '10.0.0.2', { addresses: ['10.0.0.2'], hasOtherRoutes: true }],
  ['[Route]\nGateway=%', '10.0.0.9', { routes: [{ prefix: '0.0.0.0/0', via: '10.0.0.9' }] }],
])('reads %j with %s', async (text, values, expected) => {
  for (const value of values.split(' '))
    expect(await settingsWith(managed(text.replace('%', value)))).toMatchObject(expected);
});

it.each([
  ['[NetDev]\nName=eth1', undefined],
  ['[Peer]\nName=eth1', undefined],
  ['[NetDev]\nName=eth2', 'no file of networkd creates the interface eth1'],
])('a virtual interface beside %j', async (netdev, doubt) => {
  const files = {
    [own]: '[Match]\nName=eth1',
    [earlier]: '[Match]\nPermanentMACAddress=52:54:00:00:00:01',
    '/etc/systemd/network/a.netdev': netdev,
  };
  expect(await settingsWith({ files })).toMatchObject({ doubt, place: own, isCurrent: false, isReplaced: true });
});
