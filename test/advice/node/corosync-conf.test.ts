import { expect, it } from 'vitest';
import { checkNotApplicable } from '../../../src/advice/next-boot/check-outcome.ts';
import {
  checkQuorumDevice,
  checkQuorumProvider,
  checkRequireQuorum,
  checkRingLoopback,
} from '../../../src/advice/node/corosync-conf.ts';
import { defaultCorosyncConfPath } from '../../../src/cluster/corosync-conf.ts';
import { factsWith } from '../support/node-facts.ts';

function conf(address: string, quorum = ''): Record<string, string> {
  return {
    [defaultCorosyncConfPath]: `nodelist {\nnode {\nname: n1\nring0_addr: ${address}\n}\n}\nquorum {\n${quorum}}\n`,
  };
}

it('corosync without pacemaker needs no quorum provider', async () => {
  expect(await checkQuorumProvider(factsWith({ file: 'services: [corosync]', files: conf('n1') }))).toEqual(
    checkNotApplicable,
  );
});

it('requireQuorum beside wait_for_all is an error if a failure is to stop the cluster', async () => {
  const file = 'stack: { requireQuorum: true, onFailure: stop }';
  const found = await checkRequireQuorum(factsWith({ file, files: conf('n1', 'wait_for_all: 1\n') }));
  expect(found).toMatchObject([{ code: 'require-quorum', severity: 'error' }]);
});

it('a remote node is not blamed for a corosync.conf that it does not use', async () => {
  const files = conf('127.0.0.1', 'device {\nmodel: net\n}\n');
  const facts = factsWith({ file: 'services: [pacemaker_remote]', files });
  expect([await checkQuorumDevice(facts), await checkRingLoopback(facts)]).toEqual([
    checkNotApplicable,
    checkNotApplicable,
  ]);
});

it.each([
  ['127.10.20.30', 1],
  ['::1', 1],
  ['fd00::1', 0],
  ['localhost-ring', 0],
])('the ring address %s gives %d warnings of a loopback', async (address, count) => {
  expect((await checkRingLoopback(factsWith({ files: conf(address) }))).results).toHaveLength(count);
});

it('the only node of a cluster may have a loopback address in /etc/hosts', async () => {
  const files = { ...conf('n1'), '/etc/hosts': '127.0.1.1 n1\n' };
  expect(await checkRingLoopback(factsWith({ files }))).toEqual(checkNotApplicable);
});

it('two_node beside a quorum device keeps the node down', async () => {
  const files = conf('n1', 'two_node: 1\ndevice {\nmodel: net\n}\n');
  expect(await checkQuorumDevice(factsWith({ files }))).toMatchObject({
    status: 'failed',
    results: [{ nextBoot: { is: 'stays-down' } }],
  });
});
