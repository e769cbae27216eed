import { expect, test } from 'vitest';
import { isUnitOwnedByCluster } from '../../../src/advice/resource-needs/cluster-owned.ts';
import { cibPath } from '../../../src/cluster/pacemaker/cib.ts';
import { cib, primitive } from '../support/cib.ts';
import { factsWith } from '../support/node-facts.ts';

test.each([
  ['corosync.service', true],
  ['mariadb.service', true],
  ['shared.mount', true],
  ['local.mount', false],
  ['cron.service', false],
])('%s belongs to a cluster that runs MySQL: %s', async (name, expected) => {
  const files = {
    [cibPath]: cib(primitive('db', 'ocf:heartbeat:mysql')),
    '/etc/fstab': '/dev/sdb /shared gfs2 _netdev\n/dev/sdc /local xfs defaults\n',
  };
  expect(await isUnitOwnedByCluster(name, factsWith({ files }))).toBe(expected);
});
