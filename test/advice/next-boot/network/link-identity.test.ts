import { expect, it } from 'vitest';
import {
  matchesLinkMac,
  matchesLinkName,
  readLinkIdentity,
} from '../../../../src/advice/next-boot/network/link-identity.ts';
import { askNode } from '../support/running-node.ts';

const identity = { names: ['eth0', 'ens3'], macs: ['aa:01', 'aa:02'], isPhysical: true };

it.each([
  [{ altnames: ['ens3'], address: 'aa:01', permaddr: 'aa:02', link_netnsid: 0 }, identity],
  [{}, { names: ['eth0'], macs: [], isPhysical: false }],
])('reads %j', async (row, expected) => {
  const commands = { 'ip -json link show dev eth0': { stdout: JSON.stringify([row]) } };
  expect(await askNode({ commands }, node => readLinkIdentity('eth0', node))).toEqual(expected);
});

it('matches any name, and any spelling of a hardware address', () => {
  for (const pattern of ['ens3', 'en*', 'eth?', 'eth[01]'])
    expect(matchesLinkName(identity, ['lo', pattern])).toBe(true);
  expect(matchesLinkName(identity, ['eth', 'wl*'])).toBe(false);
  expect([matchesLinkMac(identity, ['bb:01', 'AA-02']), matchesLinkMac(identity, ['bb:01'])]).toEqual([true, false]);
});
