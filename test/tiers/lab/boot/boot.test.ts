import { expect, it } from 'vitest';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { addSlowOneshot, awaitBootRun, cluster, deploy, orderBy, readReport } from '../support/site.ts';

it('a boot with late storage brings the cluster up in order, and pcs sees it as it is', async () => {
  await using lab = await Lab.create();
  const node = lab.node('n1');
  await deploy(node, { config: 'version: 1\nprerequisites: { storage: { unit: storage.service } }\n' });
  await addSlowOneshot(node, 'storage.service', 4);
  await node.boot();
  await awaitBootRun(node);
  const report = await readReport(node);
  expect(report.outcome, await node.journal('muster.service')).toBe('ready');
  expect(orderBy(report, 'activeMs')).toEqual(cluster);
  const status = await node.execChecked(['pcs', 'status']);
  expect(status).toMatch(/corosync: active\/enabled\s+pacemaker: active\/enabled\s+pcsd: active\/disabled/);
});
