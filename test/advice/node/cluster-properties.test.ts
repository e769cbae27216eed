import { expect, test } from 'vitest';
import { checkResourcesMayStart } from '../../../src/advice/node/cluster-properties.ts';
import { cibPath } from '../../../src/cluster/pacemaker/cib.ts';
import { cib, primitive } from '../support/cib.ts';
import { factsWith } from '../support/node-facts.ts';

const files = {
  [cibPath]: cib(primitive('app', 'ocf:heartbeat:Dummy'), { 'have-watchdog': 'false', 'stop-all-resources': 'yes' }),
};

test('reports each cluster property that keeps all resources stopped', async () => {
  expect(await checkResourcesMayStart(factsWith({ files }))).toMatchObject([
    { code: 'no-fence-device' },
    { code: 'stop-all-resources' },
  ]);
});

test('ignores the CIB of a node that starts no pacemaker', async () => {
  expect(await checkResourcesMayStart(factsWith({ file: 'services: [corosync]', files }))).toEqual([]);
});
