import { expect, test } from 'vitest';
import { createNodeFacts } from '../../../src/advice/checks/node-facts.ts';
import { findShutdownCycles } from '../../../src/advice/node/shutdown-cycles.ts';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import type { ClusterObstacle } from '../../../src/lib/messages/findings/findings.ts';
import { generatedDropInPath } from '../../../src/system/muster-units.ts';
import { fakeSystemd, type FakeUnit } from '../support/fake-systemd.ts';
import { config, files } from '../support/node.ts';

const docker = 'docker.service';
const running: FakeUnit = { activeState: 'active' };
const resource: FakeUnit = { ...running, after: [docker], before: [pacemaker] };

function findCyclesWith(web: FakeUnit, order = `After=${pacemaker}`): Promise<ClusterObstacle[]> {
  const systemd = fakeSystemd({
    [pacemaker]: running,
    [docker]: { ...running, after: [pacemaker] },
    'failed.service': { ...resource, activeState: 'failed' },
    'web.service': web,
  });
  const ports = { systemd, files: files({ [generatedDropInPath(docker)]: order }) };
  return findShutdownCycles(createNodeFacts(config('services: [corosync, pacemaker, docker]'), ports));
}

test('a running resource that is ordered after a later service closes a cycle', async () => {
  const [obstacle] = await findCyclesWith(resource);
  expect(obstacle).toMatchObject({ code: 'stop-order', blocks: false });
  expect(obstacle?.message).toContain('(docker.service, then web.service, then pacemaker.service)');
});

test.each<[string, FakeUnit]>([
  ['runs on another node', { ...resource, activeState: 'inactive' }],
  ['is not ordered after the service', { ...resource, after: [] }],
  ['is no resource', { ...resource, before: [] }],
])('a unit that %s closes none', async (_, web) => {
  expect(await findCyclesWith(web)).toEqual([]);
});

test('a cycle without a line of muster is not reported, because the remedy would not end it', async () => {
  expect(await findCyclesWith(resource, 'After=agent.service')).toEqual([]);
});
