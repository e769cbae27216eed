import { expect, it } from 'vitest';
import { forecastAddress } from '../../../../src/advice/next-boot/prerequisites/address.ts';
import { defaultCorosyncConfPath } from '../../../../src/cluster/corosync-conf.ts';
import { askNode } from '../support/running-node.ts';

const conf = 'nodelist {\nnode {\nname: n1\nring0_addr: 10.0.0.1\n}\nnode {\nname: n2\nring0_addr: 10.0.0.2\n}\n}';

it.each([
  ['expects the loopback address again', '127.0.0.1', { is: 'returns' }],
  ['makes no prediction for an address that no interface has', '10.0.0.9', { is: 'unknown' }],
  ['reports the ring address of another node', '10.0.0.2', { is: 'lost', code: 'ring-changed' }],
])('%s', async (_, address, expected) => {
  expect(
    await askNode({ files: { [defaultCorosyncConfPath]: conf } }, node => forecastAddress(address, node)),
  ).toMatchObject(expected);
});
