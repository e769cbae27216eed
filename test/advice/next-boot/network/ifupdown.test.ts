import { expect, it } from 'vitest';
import { readIfupdownSettings } from '../../../../src/advice/next-boot/network/ifupdown.ts';
import { askNode, forecastCode, mergeSetups, type Setup } from '../support/running-node.ts';

const added = 'run-parts /etc/network/if-pre-up.d\nip addr add 10.88.0.11/255.255.255.0 dev eth1\n';
const usual: Setup = {
  it: 'address: 10.88.0.11',
  enabled: ['networking.service'],
  links: { eth1: ['10.88.0.11'] },
  files: { '/lib/ifupdown/settle-dad.sh': '', '/run/network/ifstate': 'lo=lo\neth1=eth1\n' },
  commands: { '…--allow=hotplug': {}, ifquery: { stdout: 'lo\neth1\n' }, ifup: { stderr: added } },
};
const hotplug = { '…--allow=hotplug': { stdout: 'eth1\n' }, ifquery: { stdout: 'lo\n' } };
const refusing = { ifquery: { exitCode: 1 }, ifup: { exitCode: 1 } };
const lost = 'network-not-saved';

it.each<[string, string, Setup]>([
  ['a saved address', 'starts', {}],
  ['another address', lost, { commands: { ifup: { stderr: added.replace('0.11', '0.12') } } }],
  ['no auto line', lost, { commands: { ifquery: { stdout: 'eth10\n' } } }],
  ['allow-hotplug', 'starts', { commands: hotplug, files: { '/run/udev/control': '' } }],
  ['allow-hotplug without udev', lost, { commands: hotplug }],
  ['a mistake in the file', lost, { commands: refusing, changed: ['/etc/network/interfaces'] }],
  ['a refusal of the file that this boot has used', 'unknown', { commands: refusing }],
  ['a mistake about another card', 'starts', { commands: { ifquery: { exitCode: 1, stdout: 'eth1\n' } } }],
  ['a list that may be incomplete', 'unknown', { commands: { ifquery: { exitCode: 1, stdout: 'lo\n' } } }],
  ['only an alias', 'starts', { commands: { ifquery: { stdout: 'eth1:0\n' } } }],
  [
    'allow-hotplug and a disabled service',
    'starts',
    { commands: hotplug, files: { '/run/udev/control': '' }, enabled: [] },
  ],
  ['a missing input of a pre-up line', lost, { commands: { ifup: { stderr: `restore < /root/rules\n${added}` } } }],
  [
    'a pre-up script that exists',
    'starts',
    { commands: { ifup: { stderr: `/root/rules\n${added}` } }, files: { '/root/rules': '' } },
  ],
  ['a pre-up line that goes on', 'starts', { commands: { ifup: { stderr: `/root/rules ; true\n${added}` } } }],
  ['a missing script after the address', 'starts', { commands: { ifup: { stderr: `${added}/root/rules\n` } } }],
  ['a disabled service', lost, { enabled: [] }],
  ['a missing pre-up script', lost, { commands: { ifup: { stderr: `/root/rules\n${added}` } } }],
  ['a pre-up script that may fail', 'starts', { commands: { ifup: { stderr: `/root/rules || true\n${added}` } } }],
  [
    'a route of an up line',
    'starts',
    {
      it: 'route: 10.89.0.0/24',
      routes: [{ dst: '10.89.0.0/24', dev: 'eth1' }],
      commands: { ifup: { stderr: `${added}ip route add 10.89.0.0/24 via 10.88.0.1\n` } },
    },
  ],
])('%s: %s', async (_, answer, setup) => {
  expect(await forecastCode(mergeSetups(usual, setup))).toBe(answer);
});

const settingsWith = (setup: Setup) => askNode({ ...usual, ...setup }, node => readIfupdownSettings('eth1', node));

it.each<[string, object]>([
  [
    'ip addr add 10.0.0.1/255.255.254.0 \t dev eth1:0',
    { routes: [{ prefix: '10.0.0.0/23' }], dynamicFamilies: [6], hasOtherRoutes: false, hasLease: false },
  ],
  ['ip addr add 10.0.0.1/255.0.255.0 dev eth1', { addresses: [], unparsed: '10.0.0.1/255.0.255.0' }],
  ['ip -6 a replace fd00::1/64 dev $IFACE', { addresses: ['fd00::1'] }],
  ['ip addr add 10.0.0.1/24 dev eth10', { addresses: [] }],
  [' ip route add default via 10.0.0.9  dev eth1 onlink', { routes: [{ prefix: '0.0.0.0/0', via: '10.0.0.9' }] }],
  ['ip -6 r replace default via fd00::9', { routes: [{ prefix: '::/0', via: 'fd00::9' }] }],
  ['ip rule add from 10.0.0.1', { routes: [], unparsed: undefined }],
  ['dhclient eth1', { dynamicFamilies: [4, 6] }],
  ['dhcpcd eth1', { dynamicFamilies: [4, 6] }],
  ['route add -net 10.1.0.0/16', { hasOtherRoutes: true }],
  ['route add default gw 10.0.0.9', { hasOtherRoutes: true }],
  ['ip addr add 10.0.0.1 peer 10.0.0.2', { hasOtherRoutes: true }],
])('reads the command %s', async (stderr, expected) => {
  const commands = { 'ifquery --list': { stdout: 'eth1' }, 'ifup --no-act --force eth1': { stderr } };
  expect(await settingsWith({ commands })).toMatchObject(expected);
});

it.each(['dhclient.eth1', 'dhcpcd/eth1', 'dhcpcd/eth1-4', 'udhcpc.eth1'])('%s.pid shows a lease', async name => {
  const files = { '/usr/libexec/ifupdown/settle-dad.sh': '', [`/run/${name}.pid`]: '' };
  expect(await settingsWith({ files })).toMatchObject({ hasLease: true, isCurrent: false });
});

it('does not ask ifupdown2, or an ifupdown that is not in use', async () => {
  expect(await settingsWith({ files: {} })).toBeUndefined();
  expect(await settingsWith({ files: { '/lib/ifupdown/settle-dad.sh': '' }, enabled: [] })).toBeUndefined();
});
