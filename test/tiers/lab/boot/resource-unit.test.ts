import { expect, it } from 'vitest';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { awaitBootRun, deploy } from '../support/site.ts';

it('a node powers off although a unit of its stop order has become a resource', async () => {
  await using lab = await Lab.create({ daemons: 'dummy-pcsd' });
  const node = lab.node('n1');
  await deploy(node, { config: 'version: 1\nstopAfterPacemaker: [app]\n' });
  await node.write('/etc/systemd/system/app.service', '[Service]\nExecStart=/bin/sleep infinity\n');
  await node.boot();
  await awaitBootRun(node);
  await node.execChecked([
    'cibadmin',
    '-C',
    '-o',
    'resources',
    '-X',
    '<primitive id="app" class="systemd" type="app"/>',
  ]);
  await node.waitForUnit('app.service');
  expect((await node.muster(['plan'])).stdout).toContain('stop-order: app.service');
  await node.poweroff();
  expect(await node.read('/var/log/pacemaker/pacemaker.log')).toMatch(
    /Result of stop operation for app on n1: (?:0 \()?ok/i,
  );
});
