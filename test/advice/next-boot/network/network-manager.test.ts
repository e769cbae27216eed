import { expect, it } from 'vitest';
import { forecastCode, type Setup } from '../support/running-node.ts';

const uuid = '368cc32b-1c8b-45ce-a1ff-7fcc027bcb47';
const ifcfg = '/etc/sysconfig/network-scripts/ifcfg-lan: one';
const nmcli = 'nmcli --terse --escape no --fields';

/** In the form that NetworkManager 1.42 prints. */
const profile = {
  'connection.id': 'lan: one',
  'connection.autoconnect': 'yes',
  'ipv4.method': 'manual',
  'ipv4.addresses': '10.88.0.11/24, 10.88.0.13/24',
  'ipv4.gateway': '10.88.0.1',
  'ipv4.routes': '10.89.0.0/24 10.88.0.1 100, 10.90.0.0/24',
  'ipv6.method': 'manual',
  'ipv6.addresses': 'fd00::11/64',
  'ipv6.gateway': '',
  'ipv6.routes': '',
};
const onDisk = 'IPADDR=10.88.0.11\nIPADDR1=10.88.0.13\n';

function managed(changes: Partial<typeof profile> = {}, file = ifcfg): Setup {
  const lines = Object.entries({ ...profile, ...changes }).map(([key, value]) => `${key}:${value}\n`);
  return {
    it: 'address: 10.88.0.13',
    enabled: ['NetworkManager.service'],
    links: { br5: ['10.88.0.11', '10.88.0.12', '10.88.0.13', 'fd00::11'] },
    files: { [file]: onDisk },
    commands: {
      [`${nmcli} UUID,DEVICE,FILENAME`]: { stdout: `${uuid}:br5:${file}\n` },
      [`${nmcli} profile connection show uuid ${uuid}`]: { stdout: lines.join('') },
    },
  };
}

const inMemory = '/run/NetworkManager/system-connections/br5.nmconnection';
const route = (dst: string, gateway: string): Setup => ({
  it: `route: ${dst}, via: ${gateway}`,
  routes: [{ dst, gateway, dev: 'br5', protocol: 'static' }],
});

it.each<[string, string, Setup]>([
  ['a saved address', 'starts', {}],
  ['a saved IPv6 address', 'starts', { it: 'address: "fd00::11"' }],
  ['an address by hand', 'network-not-saved', { it: 'address: 10.88.0.12' }],
  ['a saved route', 'starts', route('10.89.0.0/24', '10.88.0.1')],
  ['a saved gateway', 'starts', route('default', '10.88.0.1')],
  [
    'the host route to a gateway',
    'starts',
    { it: 'route: 10.88.0.1/32', routes: [{ dst: '10.88.0.1', dev: 'br5', protocol: 'static' }] },
  ],
  ['a route by hand', 'network-not-saved', route('10.91.0.0/24', '10.88.0.1')],
  ['a connection that does not start by itself', 'network-not-saved', managed({ 'connection.autoconnect': 'no' })],
  ['a connection in memory', 'unknown', managed({}, inMemory)],
  ['an interface that another program has set up', 'unknown', managed({ 'connection.autoconnect': 'no' }, inMemory)],
  ['a file that was deleted without a reload', 'unknown', { files: {} }],
  ['a file that was edited without a reload', 'unknown', { files: { [ifcfg]: onDisk.replace('0.13', '0.14') } }],
  ['an ifcfg file that was switched off', 'unknown', { files: { [ifcfg]: `${onDisk}ONBOOT="no"\n` } }],
  ['an nmcli that fails', 'unknown', { commands: { nmcli: { exitCode: 8 } } }],
])('%s: %s', async (_, answer, setup) => {
  expect(await forecastCode({ ...managed(), ...setup })).toBe(answer);
});

const [own, other] = [
  '/etc/NetworkManager/system-connections/lan.nmconnection',
  '/etc/NetworkManager/system-connections/spare',
];
const keyfile = `[connection]\nuuid=${uuid}\ninterface-name=br5\n[ipv4]\nmethod=manual\naddress1=10.88.0.13/24,10.88.0.1\n`;
const rival = (priority: number): Setup => ({
  files: { [own]: keyfile, [other]: `[connection]\ninterface-name=br5\nautoconnect-priority=${priority}\n` },
});
const auto = keyfile.replace('manual', 'auto');
const unmanaged = (specs: string): Setup => ({
  commands: { 'NetworkManager --print-config': { stdout: `[keyfile]\nunmanaged-devices=${specs}\n` } },
});
const unbound = (lines: string): Setup => ({
  files: { [own]: keyfile, [other]: `[connection]\nautoconnect-priority=1\n${lines}`, '/sys/class/net/br5/device': '' },
});
const lost = 'network-not-saved';

it.each<[string, string, Setup]>([
  ['is sound', 'starts', {}],
  ['has the gateway beside its address', 'starts', route('default', '10.88.0.1')],
  ['others can read', lost, { modes: {} }],
  ['asks for a lease in vain, even after a good boot', 'unknown', { files: { [own]: auto }, lastBoot: 'met' }],
  [
    'has its lease',
    'starts',
    { files: { [own]: auto }, commands: { [`${nmcli} DHCP4 device show br5`]: { stdout: 'x' } } },
  ],
  ['waits for a lease for ever', 'starts', { files: { [own]: `${auto}dhcp-timeout=2147483647` } }],
  [
    'waits for a router beside its only address',
    'unknown',
    { it: 'link: br5', files: { [own]: '[connection]\n[ipv4]\nmethod=disabled\n[ipv6]\naddress1=fd00::11/64' } },
  ],
  ['has no address to lose', 'starts', { it: 'link: br5', files: { [own]: '[connection]' } }],
  ['has a comment after its address', 'unknown', { files: { [own]: keyfile.replace('/24', '/24 # ring') } }],
  [
    'gets an id for nmcli',
    lost,
    { commands: { '…id=unnamed\\n\'; cat "$1"; } | nmcli --offline connection modify': { exitCode: 1 } } },
  ],
  ['nmcli refuses, although the daemon runs with it', 'unknown', { commands: { '…--offline': { exitCode: 1 } } }],
  [
    'has changed beside an old nmcli',
    'unknown',
    { changed: [own], commands: { '…--offline': { exitCode: 2, stderr: "'--offline'" } } },
  ],
  [
    'a disabled daemon would not read',
    lost,
    { enabled: [], units: { 'NetworkManager.service': { activeState: 'active' } } },
  ],
  ['a broken daemon would not read', lost, { commands: { NetworkManager: { exitCode: 1 } } }],
  ['is unmanaged by its hardware address', lost, unmanaged('eth7;mac:52:54:00:00:00:01')],
  ['is unmanaged by its exact name', lost, unmanaged('eth7, interface-name:=br5')],
  ['may be an exception', 'starts', unmanaged('*,except:type:bridge')],
  ['is not among the unmanaged', 'starts', unmanaged('eth7')],
  ['has a rival for any card', lost, unbound('type=ethernet')],
  ['has a rival of another type', 'starts', unbound('type=wifi')],
  ['has a rival for other names', 'starts', unbound('type=ethernet\n[match]\ninterface-name=eth*')],
  ['has a rival for such names', lost, unbound('type=ethernet\n[match]\ninterface-name=eth*;br*')],
  ['has a copy with the same UUID', lost, { files: { [own]: keyfile, [other]: keyfile.replace('0.13', '0.14') } }],
  ['is gone', lost, { files: {} }],
  ['has another address', lost, { files: { [own]: keyfile.replace('0.13', '0.14') } }],
  ['names another interface', lost, { files: { [own]: keyfile.replace('br5', 'br6') } }],
  [
    'names another hardware address',
    lost,
    { files: { [own]: `${keyfile}[ethernet]\nmac-address=52:54:00:00:00:02\n` } },
  ],
  ['has a rival of the same priority', 'starts', rival(0)],
  ['has a rival of a higher priority', lost, rival(1)],
  ['nmcli refuses', lost, { commands: { '…--offline': { exitCode: 2, stderr: 'Error: invalid' } } }],
  [
    'nmcli is too old to judge',
    'starts',
    { commands: { '…--offline': { exitCode: 2, stderr: "Error: Option '--offline' is unknown" } } },
  ],
  [
    'is for an unmanaged device',
    lost,
    { commands: { NetworkManager: { stdout: '[keyfile]\nunmanaged-devices=interface-name:br*\n' } } },
  ],
])('a keyfile that %s: %s', async (_, answer, setup) => {
  const usual = { ...managed({}, own), files: { [own]: keyfile }, modes: { [own]: 0o600, [other]: 0o600 } };
  const changed = answer === lost ? ['/etc/NetworkManager/NetworkManager.conf'] : [];
  expect(await forecastCode({ ...usual, changed, ...setup, commands: { ...usual.commands, ...setup.commands } })).toBe(
    answer,
  );
});
