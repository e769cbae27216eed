import { expect, test } from 'vitest';
import { queryClusterSnapshot } from '../../../src/advice/resources/query-snapshot.ts';
import { crmMonCommand } from '../../../src/cluster/pacemaker/crm-mon.ts';
import { createVirtualHost } from '../../harnesses/simulation/host.ts';
import { service } from '../../support/cib-configuration.ts';
import { cibOf, crmMonOf, runs } from './support/cluster.ts';

test.each([
  [0, 'n1'],
  [102, undefined],
])('if cibadmin exits with %i, the snapshot is that of the node %s', async (exitCode, expected) => {
  const cluster = { resources: service('app'), shown: runs('app', 'n1') };
  const host = createVirtualHost();
  host.commands.answer(crmMonCommand, { stdout: crmMonOf(cluster) });
  host.commands.answer(['cibadmin', '--query'], { exitCode, stdout: cibOf(cluster) });
  host.commands.answer(['crm_node', '--name'], { stdout: 'n1\n' });
  const answer = await host.clock.run(queryClusterSnapshot(host, new AbortController().signal));
  expect(answer?.name).toBe(expected);
});
