import { expect, it } from 'vitest';
import { readSavedLinkSettings } from '../../../../src/advice/next-boot/network/forecast-network.ts';
import { createRouteRequirement, findNextHop } from '../../../../src/advice/next-boot/network/next-hop.ts';
import { network, networkFile, ring } from '../support/ring.ts';
import { askNode, mergeSetups, type Setup } from '../support/running-node.ts';

const gateway = 'Gateway=10.77.0.1\n';
const route = '[Route]\nDestination=10.99.0.0/16\n';
const otherFile = '/etc/systemd/network/other.network';
const rival = (changed = [otherFile], address = '10.78.0.11'): Setup => ({
  links: { eth0: ['10.77.0.11'], eth1: [address] },
  files: { [otherFile]: '[Match]\nName=eth1\n[Network]\nAddress=10.78.0.11/24\nGateway=10.78.0.1' },
  changed,
});
const leased: Setup = { links: { eth0: [{ local: '10.77.0.11', dynamic: true }] } };

it.each<[string, string, boolean | undefined, Setup?]>([
  ['the gateway in use', gateway, true],
  ['no gateway', '', false],
  ['another gateway', 'Gateway=10.77.0.2', undefined],
  ['a second gateway', `${gateway}Gateway=10.77.0.2`, undefined],
  ['two gateways since the boot', `${gateway}Gateway=10.77.0.2`, true, { changed: [] }],
  ['a gateway that was replaced by hand', 'Gateway=10.77.0.2', undefined, { changed: [] }],
  ['a closer route elsewhere', `${gateway}${route}Gateway=10.77.0.2`, undefined],
  ['a closer route to the gateway in use', `Gateway=10.77.0.2\n${route}${gateway}`, true],
  ['a gateway outside the network', `Address=\nAddress=10.77.0.11/29\n${gateway}`, undefined],
  ['routes that muster does not know', 'DefaultRouteOnDevice=yes', undefined],
  ['DHCP that works', 'DHCP=yes', true, leased],
  ['DHCP with an endless lease', 'DHCP=yes', true, { files: { '/run/systemd/netif/leases/0': '' } }],
  ['DHCP that is untried', 'DHCP=yes', false],
  ['no more DHCP', '', false, leased],
  ['a new gateway on another card', gateway, undefined, rival()],
  ['only that gateway', '', undefined, rival()],
  ['that gateway and a closer route', route + gateway, true, rival()],
  ['that gateway since the boot', gateway, true, rival([])],
  ['that gateway on an unused card', gateway, true, rival([otherFile], 'fe80::1')],
])('settings with %s', async (...[, lines, expected, more = {}]) => {
  const commands = { 'ip route get 10.99.0.1': { stdout: '10.99.0.1 via 10.77.0.1 dev eth0 src 10.77.0.11' } };
  const setup = mergeSetups(
    mergeSetups({ ...ring, commands, changed: [networkFile] }, { files: { [networkFile]: network + lines } }),
    more,
  );
  const isSaved = await askNode(setup, async node => {
    const thing = await createRouteRequirement('10.99.0.1', (await findNextHop('10.99.0.1', node))!, node);
    return thing.isConfiguredIn((await readSavedLinkSettings(thing.link, node))!);
  });
  expect(isSaved).toBe(expected);
});

it.each([
  ['fe80::1', true],
  ['fd00::1', false],
])('a router advertises the gateway %s: %s', async (via, expected) => {
  const isSaved = await askNode(ring, async node =>
    (await createRouteRequirement('fd99::1', { link: 'eth0', via }, node)).isConfiguredIn(
      (await readSavedLinkSettings('eth0', node))!,
    ),
  );
  expect(isSaved).toBe(expected);
});
