import { expect, it } from 'vitest';
import {
  listLoadedNetworkManagerProfiles,
  readSavedNetworkManagerProfiles,
} from '../../../../src/advice/next-boot/network/network-manager-profiles.ts';
import { askNode } from '../support/running-node.ts';

const file = '/usr/lib/NetworkManager/system-connections/lan.nmconnection';
const read = (text: string, mode = 0o600) =>
  askNode({ files: { [file]: text }, modes: { [file]: mode } }, readSavedNetworkManagerProfiles);

it.each<[string, object]>([
  ['', { isAutomatic: true, isRefused: false, dynamicFamilies: [4, 6], hasOtherRoutes: false }],
  ['[connection]\nautoconnect=false', { isAutomatic: false }],
  ['[connection]\nautoconnect=0', { isAutomatic: false }],
  ['[ipv4]\nmethod=manual\n[ipv6]\nmethod=dhcp', { dynamicFamilies: [6] }],
  ['[ipv4]\nmethod=disabled\naddress1=10.0.0.1/8', { addresses: [] }],
  ['[ipv6]\nmethod=ignore\naddress1=fd00::1/64', { addresses: [] }],
  ['[ipv6]\naddresses=fd00::1;', { addresses: ['fd00::1'], hasOtherRoutes: true }],
  ['[ipv4]\naddress1=10.0.0.1/8\naddress1=10.0.0.2/8', { addresses: ['10.0.0.2'] }],
  ['[ipv4]\nroute1=10.0.0.0/8\nroute1_options=a', { routes: [{ prefix: '10.0.0.0/8' }], unparsed: undefined }],
  ['[ipv6]\ngateway=fd00::9', { routes: [{ prefix: '::/0' }, { prefix: 'fd00::9/128' }] }],
])('reads %j', async (text, expected) => expect(await read(text)).toMatchObject([expected]));

it.each([0o640, 0o620, 0o604, 0o601])('refuses the mode %d', async mode => {
  expect(await read('', mode)).toMatchObject([{ isRefused: true }]);
});

it('names a connection without an id after its file', async () => {
  expect((await read(''))[0]?.value('connection.id')).toBe('lan');
});

it.each(['.a', 'a~', 'a.swp', 'a.pem', 'a.der', 'a.nmmeta', 'a.Xy12Zq', 'folder/a'])('skips %s', async name => {
  expect(
    await askNode(
      { files: { [`/etc/NetworkManager/system-connections/${name}`]: '' } },
      readSavedNetworkManagerProfiles,
    ),
  ).toEqual([]);
});

it('takes the connections of netplan', async () => {
  const setup = {
    files: { '/lib/netplan/generate': '' },
    commands: { unshare: { stdout: '\0a.network\n\0b.nmconnection\n' } },
  };
  expect(await askNode(setup, readSavedNetworkManagerProfiles)).toMatchObject([{ file: 'b.nmconnection' }]);
});

it('does not wake a NetworkManager that is down', async () => {
  expect(await askNode({ commands: { nmcli: { stdout: 'a:b:c' } } }, listLoadedNetworkManagerProfiles)).toEqual([]);
});
