import { expect, it } from 'vitest';
import { checkSavedFirewall } from '../../../../src/advice/next-boot/firewall/firewall.ts';
import { cmap, ring } from '../support/ring.ts';
import { mergeSetups, summarizeCheck } from '../support/running-node.ts';

const zone = (ports: string) => ({ stdout: `public\n  interfaces: eth0\n  ports: ${ports}/udp\n` });
const closed = mergeSetups(ring, {
  enabled: ['firewalld.service'],
  commands: {
    'firewall-offline-cmd --list-all-zones': zone('5406'),
    'firewall-cmd --list-all-zones': zone('5405-5406'),
  },
});
const udpu = 'totem.transport (str) = udpu\n';

it.each([
  ['', /^cannot-know.*connection tracking$/],
  ['totem.transport (str) = knet', /^cannot-know.*connection tracking$/],
  [udpu, /^failed: UDP port 5405 for n2 is open now, but not in the permanent/],
  ['totem.interface.0.mcastaddr (str) = 239.1.1.1', /^failed/],
  [`${udpu}totem.interface.0.knet_transport (str) = sctp`, /^cannot-know/],
  [`${udpu}totem.interface.0.mcastport (u16) = 5406`, /^passed/],
  [`${udpu}runtime.members.2.ip (str) = r(0) ip(10.77.0.12) r(1) ip(10.78.0.12)`, /^passed/],
  [`${udpu}runtime.members.2.status (str) = left`, /^passed/],
  ['runtime.members.2.ip (str) = none', /^cannot-know.*lets n2 in/],
  [
    `${udpu}runtime.members.2.ip (str) = none\nruntime.members.3.status (str) = joined\nruntime.members.3.ip (str) = r(0) ip(10.77.0.13)`,
    /^failed.*node 3/,
  ],
])('a port that is not saved, with %j', async (lines, words) => {
  const setup = mergeSetups(closed, { commands: { 'corosync-cmapctl': { stdout: cmap + lines } } });
  expect(await summarizeCheck(setup, checkSavedFirewall)).toMatch(words);
});
