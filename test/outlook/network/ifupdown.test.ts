import { expect, it } from 'vitest';
import { answerOf, merged, type Setup } from '../support/running-node.ts';

const added = 'run-parts /etc/network/if-pre-up.d\nip addr add 10.88.0.11/255.255.255.0 dev eth1\n';
const usual: Setup = {
  it: 'address: 10.88.0.11',
  enabled: ['networking.service'],
  links: { eth1: ['10.88.0.11'] },
  files: { '/lib/ifupdown/settle-dad.sh': '', '/run/network/ifstate': 'lo=lo\neth1=eth1\n' },
  commands: { '…--allow=hotplug': {}, ifquery: { stdout: 'lo\neth1\n' }, ifup: { stderr: added } },
};
const hotplug = { '…--allow=hotplug': { stdout: 'eth1\n' }, ifquery: { stdout: 'lo\n' } };
const lost = 'network-not-saved';

it.each<[string, string, Setup]>([
  ['a saved address', 'starts', {}],
  ['another address', lost, { commands: { ifup: { stderr: added.replace('0.11', '0.12') } } }],
  ['no auto line', lost, { commands: { ifquery: { stdout: 'eth10\n' } } }],
  ['allow-hotplug', 'starts', { commands: hotplug, files: { '/run/udev/control': '' } }],
  ['allow-hotplug without udev', lost, { commands: hotplug }],
  ['a mistake in the file', lost, { commands: { ifquery: { exitCode: 1 } } }],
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
  expect(await answerOf(merged(usual, setup))).toBe(answer);
});
