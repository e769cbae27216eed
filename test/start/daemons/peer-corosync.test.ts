import { expect, test } from 'vitest';
import { probeCorosyncOnPeers } from '../../../src/start/daemons/peer-corosync.ts';
import { corosyncConf } from '../../harnesses/lab/cluster-files.ts';
import { createVirtualHost } from '../../harnesses/simulation/host.ts';
import { contextOf } from '../support/context.ts';

const { signal } = new AbortController();

test.each([
  ['refused', 'not-running'],
  ['silent', 'may-run'],
] as const)('a peer whose port is %s counts as %s', async (port, state) => {
  const host = createVirtualHost();
  host.files.put('/proc/sys/kernel/hostname', { text: 'n1\n' });
  host.commands.answer(['ip', 'neighbour', 'show', 'nud', 'incomplete', 'nud', 'failed'], { stdout: '' });
  host.network.setUdp('10.77.0.12:5405', port);
  const ports = { ...contextOf().ports, ...host };
  expect(await host.clock.run(probeCorosyncOnPeers(corosyncConf(2), ports, signal))).toEqual([state]);
});

test('without a list of nodes, muster assumes that a peer runs', async () => {
  expect(await probeCorosyncOnPeers('', contextOf().ports, signal)).toEqual(['may-run']);
});
