import { expect, it } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { deploy, killPcsdSoon } from '../../lab/support/site.ts';

const config = `version: 1
fallback: hold
prerequisites:
  storage: { unit: storage.service }
services: [corosync, pacemaker, agent, pcsd]
`;
const service = '[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n';

/** The names of all links, and the sums of all files, that tell systemd what to start. */
async function setUpOf(node: LabNode): Promise<string[]> {
  const folders = '/etc/systemd /etc/needrestart';
  const listing = await node.execChecked(['sh', '-c', `find ${folders} -type l -print -o -type f -exec md5sum {} +`]);
  return listing.trim().split('\n').toSorted();
}

it('the tests boot what muster install makes', async () => {
  await using lab = await Lab.create({ daemons: 'dummy', nodes: 2 });
  const [deployed, installed] = [lab.node('n1'), lab.node('n2')];
  for (const node of lab.nodes)
    for (const unit of ['storage', 'agent']) await node.write(`/etc/systemd/system/${unit}.service`, service);
  await deploy(deployed, { config });
  await killPcsdSoon(installed);
  await installed.write('/etc/muster/muster.yaml', config);
  await Promise.all(lab.nodes.map(node => node.boot()));
  await installed.waitForBoot();

  await installed.systemctl('enable', 'corosync', 'pacemaker');
  const { exitCode, stderr } = await installed.installMuster();
  expect(exitCode, stderr).toBe(0);
  expect(await setUpOf(deployed)).toEqual(await setUpOf(installed));
});
