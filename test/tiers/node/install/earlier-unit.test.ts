import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { installAtBoot } from '../../lab/support/deploy.ts';
import { awaitBootRun, deploy, readReport } from '../../lab/support/site.ts';

const unitPath = '/etc/systemd/system/muster.service';
const config = `version: 1
prerequisites:
  home:   { path: /root/ready }
  device: { path: /dev/flag }
  tmp:    { path: /tmp/ready }
`;

it("an administrator's copy of the boot unit of 0.2.0 still sees all files, and starts the cluster", async () => {
  const stored = readFileSync(`${import.meta.dirname}/../../../interface/stored/0.2.0/installed.json`, 'utf8');
  const { files } = JSON.parse(stored) as { readonly files: Readonly<Record<string, string>> };
  await using lab = await Lab.create({ daemons: 'dummy' });
  const node = lab.node('n1');
  await deploy(node, { config, atBoot: false });
  await node.write(unitPath, `${files[unitPath]!}# Edited on this node.\n`);
  await installAtBoot(node);

  await node.boot();
  await node.waitForUnit('muster.service', 'activating');
  await node.execChecked(['touch', '/root/ready', '/dev/flag', '/tmp/ready']);
  expect(await awaitBootRun(node), await node.journal('muster.service')).toBe('active');
  expect(await readReport(node)).toMatchObject({ outcome: 'ready' });
});
