import { expect, test } from 'vitest';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import { lateBy } from './support/boot.ts';

const neverEnds = { starts: [{ ends: 'never' }], timeoutStart: Infinity } as const;

test.each([
  ['heeded', 'store.service', 'systemctl start pacemaker'],
  ['heeded', 'shelf.service', 'systemctl restart corosync.service'],
  ['heeded', 'store.service', 'pcs cluster start --all'],
  ['cancelled', 'nightly.service', 'systemctl start pacemaker'],
  ['cancelled', 'store.service', 'systemctl start other'],
  ['cancelled', 'store.service', 'systemctl is-active pacemaker'],
])('an early request is %s if %s runs %s', async (result, unit, command) => {
  const node = await lateBy(20_000, {
    file: 'version: 1\ndeadline: 10s\nprerequisites: [store]\n',
    enabled: [{ name: 'store.service', requires: ['shelf.service'], ...neverEnds }],
    units: [{ name: 'shelf.service', ...neverEnds }],
  });
  const { files } = node.world.host;
  const words = command.split(' ');
  files.put('/proc/77/comm', { text: `${words[0] ?? ''}\n` });
  files.put('/proc/77/cmdline', { text: `${words.join('\0')}\0` });
  files.put('/proc/77/cgroup', { text: `0::/system.slice/${unit}\n` });
  node.systemctl(1000, 'start', pacemaker);
  await node.run('up');
  expect(node.startsOf(pacemaker)).toEqual(result === 'heeded' ? [3300] : []);
});
