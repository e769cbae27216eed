import { expect, it } from 'vitest';
import { cibPath } from '../../../src/cluster/cib.ts';
import { primitive } from '../support/cib.ts';
import { avoids, order } from '../../support/cib-configuration.ts';
import { bans, cibOf, crmMonOf, runs, stopped, type Cluster } from '../cluster/resources/support/cluster.ts';
import { answerOf, type Setup } from '../../outlook/support/running-node.ts';

const agent = '/usr/lib/ocf/resource.d/lab/Service';
const resources =
  primitive('fs', 'ocf:heartbeat:Filesystem', { directory: '/srv' }) + primitive('app', 'ocf:lab:Service');

function says(exitCode: number, reason: string, more: Partial<Cluster> = {}): Setup {
  const cluster = { resources, shown: runs('app', 'n2'), ...more };
  return {
    files: { [cibPath]: cibOf(cluster), [agent]: '' },
    modes: { [agent]: 0o755 },
    commands: {
      crm_mon: { stdout: crmMonOf(cluster) },
      cibadmin: { stdout: cibOf(cluster) },
      crm_node: { stdout: 'n1' },
      '…crm_resource': { exitCode, stdout: `ocf-exit-reason:${reason}` },
    },
  };
}
const afterStorage = { constraints: order('fs', 'app') };
const missing = 'resource-not-installed';

it.each<[string, string, Setup]>([
  ['is content', 'starts', says(0, '')],
  ['lacks its software', missing, says(5, 'server not found')],
  ['is not executable', missing, { ...says(4, ''), modes: {} }],
  ['may not write', 'starts', says(5, 'cannot create a folder')],
  [
    'lacks its software after an address',
    missing,
    says(5, 'not found', {
      resources: resources + primitive('vip', 'ocf:heartbeat:IPaddr2'),
      constraints: order('vip', 'app'),
    }),
  ],
  [
    'lacks a program behind a link to a file system',
    'starts',
    { ...says(5, "couldn't find command: /opt/app/run"), symlinks: { '/opt/app': '../srv/app' } },
  ],
  ['is content, but banned', 'unknown', says(0, '', { besides: bans(['cli-ban-app-on-n1', 'app', 'n1']) })],
  ['has another complaint', 'starts', says(1, 'no data')],
  ['lacks a file after a file system', 'starts', says(5, 'configuration not found', afterStorage)],
  ['lacks a program after a file system', missing, says(5, "couldn't find command: nginx", afterStorage)],
  ['lacks a program on that file system', 'starts', says(5, "couldn't find command: /srv/bin/app")],
  ['lacks software for a stopped resource', 'starts', says(5, 'not found', { shown: stopped('app') })],
  [
    'lacks software on a node that it avoids',
    'starts',
    says(5, 'not found', { constraints: avoids('app', 'n1'), besides: bans(['app-avoids-n1', 'app', 'n1']) }),
  ],
])('an agent that %s: %s', async (_, answer, setup) => {
  expect(await answerOf(setup)).toBe(answer);
});
