import { expect, it } from 'vitest';
import { quickCib } from '../lab/cluster-files.ts';
import { Lab, placeCib } from '../lab/lab.ts';
import { deploy } from './support/site.ts';

it('a node powers off although its file names a unit that is a resource', async () => {
  await using lab = await Lab.create({ daemons: 'dummy-pcsd' });
  const node = lab.node('n1');
  await deploy(node, { config: 'version: 1\nstopAfterPacemaker: [app]\n' });
  await node.write('/etc/systemd/system/app.service', '[Service]\nExecStart=/bin/sleep infinity\n');
  await placeCib(
    node,
    quickCib.replace('<resources/>', '<resources><primitive id="app" class="systemd" type="app"/></resources>'),
  );
  await node.boot();
  await node.waitForUnit('app.service');
  expect((await node.muster(['plan', '--fix'])).stdout).toContain('stop-order: app.service');
  await node.poweroff();
  expect(await node.read('/var/log/pacemaker/pacemaker.log')).toMatch(
    /Result of stop operation for app on n1: (?:0 \()?ok/i,
  );
});
