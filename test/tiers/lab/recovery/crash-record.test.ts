import { expect, it } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { addUnit, deploy, dropIn } from '../support/site.ts';

const folder = '/var/lib/muster/guard';

/** corosync requires a unit that fails until /srv/works exists. It fails only after the guard has written its marker. */
async function deployWithFailingRequirement(node: LabNode, rejoin: string): Promise<void> {
  await deploy(node, { config: `version: 1\nrejoin: ${rejoin}\n` });
  const unit = '[Unit]\nAfter=muster-guard.service\n[Service]\nType=oneshot\nExecStart=test -e /srv/works\n';
  await addUnit(node, 'first.service', unit);
  await dropIn(node, 'corosync.service', '[Unit]\nRequires=first.service\nAfter=first.service\n');
}

it('the record of a crash outlasts a start that never reaches corosync, and ends with a stop in order', async () => {
  await using lab = await Lab.create({ daemons: 'dummy-pcsd' });
  const node = lab.node('n1');
  await deployWithFailingRequirement(node, '{ pause: 1s }');
  await node.write(`${folder}/running`, 'crashed\n');

  await node.boot();
  await node.waitForUnit('muster.service', 'failed');
  await node.waitForUnit('muster-guard.service', 'inactive');
  expect(await node.journal('muster-guard.service')).toContain('Stopped');
  expect(await node.execChecked(['cat', `${folder}/running`])).toBe('crashed');

  await node.write('/srv/works', '');
  expect(await node.muster(['up'])).toMatchObject({ exitCode: 0 });
  expect(await node.muster(['down'])).toMatchObject({ exitCode: 0 });
  await node.waitForUnit('muster-guard.service', 'inactive');
  expect(await node.execChecked(['ls', folder])).toBe('clean');
});

it('a start that never reaches corosync is no crash, whoever has requested it', async () => {
  await using lab = await Lab.create({ daemons: 'dummy' });
  const node = lab.node('n1');
  await deployWithFailingRequirement(node, '{ afterUncleanShutdown: hold }');

  await node.boot();
  await node.waitForUnit('muster.service', 'failed');
  expect(await node.muster(['up'])).toMatchObject({ exitCode: 1 });
  await node.waitForUnit('muster-guard.service', 'inactive');

  expect(await node.exec(['systemctl', 'start', 'corosync'])).toMatchObject({ exitCode: 1 });
  await node.write('/srv/works', '');
  expect(await node.muster(['up', '--dry-run'])).toMatchObject({ exitCode: 0 });
  expect(await node.muster(['up'])).toMatchObject({ exitCode: 0 });
  expect(await node.unit('muster-guard.service')).toMatchObject({ activeState: 'active' });
});

it('the record of a crash outlasts such a start also if corosync has run earlier in the boot', async () => {
  await using lab = await Lab.create({ daemons: 'dummy-pcsd' });
  const node = lab.node('n1');
  await deployWithFailingRequirement(node, '{ pause: 1s }');
  await node.write('/srv/works', '');
  await node.boot();
  await node.waitForUnit('muster.service');
  await node.systemctl('stop', 'corosync');
  await node.waitForUnit('muster-guard.service', 'inactive');

  await node.write(`${folder}/running`, 'crashed\n');
  await node.execChecked(['rm', '/srv/works']);
  expect(await node.muster(['up'])).toMatchObject({ exitCode: 1 });
  await node.waitForUnit('muster-guard.service', 'inactive');
  expect(await node.execChecked(['cat', `${folder}/running`])).toBe('crashed');
});
