import { expect, it } from 'vitest';
import {
  forecastNetworkRequirement,
  readSavedLinkSettings,
} from '../../../../src/advice/next-boot/network/forecast-network.ts';
import { askNode, forecastCode, mergeSetups, type Setup } from '../support/running-node.ts';

const folder = '/etc/systemd/network';
const [port, early] = [`${folder}/port.network`, `${folder}/all.network`];
const bridged: Setup = {
  enabled: ['systemd-networkd.service'],
  changed: [port],
  files: {
    [`${folder}/br0.netdev`]: '[NetDev]\nName=br0',
    [`${folder}/br0.network`]: '[Match]\nName=br0\n[Network]\nAddress=10.0.0.1/8',
    [port]: '[Match]\nName=eth0',
    '/sys/class/net/br0/lower_bond0': '',
    '/sys/class/net/bond0/lower_eth0': '',
    '/sys/class/net/eth0/device': '',
    '/sys/class/net/eth0/ifindex': '2',
    '/run/systemd/netif/links/2': `NETWORK_FILE=${port}`,
  },
};

it.each<[string, Setup, string]>([
  ['keeps its file', {}, 'returns'],
  ['loses its file', { files: { [port]: '' } }, 'unknown'],
  ['gets another file', { files: { [early]: '[Match]\nName=eth*' } }, 'unknown'],
  ['may get another file', { files: { [early]: '[Match]\nName=eth*\nDriver=a' }, changed: [early] }, 'unknown'],
  ['has the files of this boot', { files: { [port]: '' }, changed: [] }, 'returns'],
])('a bridge whose card %s', async (_, setup, expected) => {
  const thing = { name: 'br0', link: 'br0', isConfiguredIn: () => true };
  expect((await askNode(mergeSetups(bridged, setup), node => forecastNetworkRequirement(thing, node))).is).toBe(
    expected,
  );
});

const lease = { '/run/dhclient.eth0.pid': '' };

it.each<[string, string[], Record<string, string>, string]>([
  ['Address=10.0.0.1/8', ['networking.service'], {}, 'networking'],
  ['Address=10.0.0.1/8', [], {}, 'systemd-networkd'],
  ['DHCP=yes', [], {}, 'networking'],
  ['DHCP=yes', [], lease, 'systemd-networkd'],
  ['DHCP=no', [], lease, 'networking'],
])('a card of ifupdown with %s in networkd, %j and %j belongs to %s', async (line, enabled, files, manager) => {
  const setup: Setup = {
    enabled: ['systemd-networkd.service', ...enabled],
    files: {
      ...files,
      [port]: `[Match]\nName=eth0\n[Network]\n${line}`,
      '/lib/ifupdown/settle-dad.sh': '',
      '/run/network/ifstate': 'eth0=eth0',
    },
    commands: { ifquery: { stdout: 'eth0' } },
  };
  expect((await askNode(setup, node => readSavedLinkSettings('eth0', node)))?.manager).toBe(`${manager}.service`);
});

it.each([
  ['lo', 'returns'],
  ['127.0.0.2', 'returns'],
  ['::1', 'returns'],
  ['10.127.0.1', 'unknown'],
])('%s on lo: %s', async (name, expected) => {
  expect(
    (await askNode({}, node => forecastNetworkRequirement({ name, link: 'lo', isConfiguredIn: () => true }, node))).is,
  ).toBe(expected);
});

it.each([
  'network',
  'netplan',
  'sysconfig/network',
  'sysconfig/network-scripts',
  'systemd/network',
  'NetworkManager/system-connections',
])('a change in /etc/%s ends the evidence of the last boot', async name => {
  const setup: Setup = { it: 'link: eth0', links: { eth0: [] }, lastBoot: 'met' };
  expect([await forecastCode(setup), await forecastCode({ ...setup, changed: [`/etc/${name}/a`] })]).toEqual([
    'starts',
    'unknown',
  ]);
});
