import { expect, it } from 'vitest';
import { readAutoLoginIscsiTargets } from '../../../src/cluster/storage/iscsi.ts';
import { createVirtualFiles } from '../../harnesses/simulation/host.ts';

it('the automatic targets are those that open-iscsi logs in to, in each form of its records', async () => {
  const files = createVirtualFiles();
  void files.remove('/etc/iscsi/nodes');
  const record = (path: string, node: string, connection = 'manual') =>
    files.put(`/var/lib/iscsi/nodes/${path}`, {
      text: `node.startup = ${node}\nnode.conn[0].startup = ${connection}\n`,
    });
  record('iqn.a:both/10.9.0.1,3260,1/default', 'automatic');
  record('iqn.a:both/fd00::1,3260,1/eth1', 'automatic');
  record('iqn.a:both/10.9.2.1,3260,1/default', 'manual');
  record('iqn.a:by-connection/10.9.0.2,3260,1/default', 'manual', 'automatic');
  record('iqn.a:flat/10.9.0.3,3260', 'onboot');
  record('iqn.a:flat-and-retired/10.9.0.4,3260', 'manual');
  expect(await readAutoLoginIscsiTargets(files)).toEqual([
    { name: 'iqn.a:both', hosts: ['10.9.0.1', 'fd00::1'], hasOnboot: false },
    { name: 'iqn.a:by-connection', hosts: ['10.9.0.2'], hasOnboot: false },
    { name: 'iqn.a:flat', hosts: ['10.9.0.3'], hasOnboot: true },
  ]);
});
