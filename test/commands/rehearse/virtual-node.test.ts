import { expect, test } from 'vitest';
import { faultFreeScenario } from '../../../src/commands/rehearse/scenario.ts';
import { buildVirtualNode, schedulePrerequisiteTimelines } from '../../../src/commands/rehearse/virtual-node.ts';
import { configOf, startedAt } from './support/play.ts';

test('a prerequisite is unmet until the time that the scenario gives', async () => {
  const config = configOf('version: 1\nimplicit: false\nprerequisites: { data: { path: /srv/data } }');
  const prerequisites = new Map([['data', [{ at: 3000, met: true }]]]);
  const node = buildVirtualNode(config, { ...faultFreeScenario, prerequisites }, startedAt);
  const changes: object[] = [];
  schedulePrerequisiteTimelines(node, () => met => changes.push({ at: node.clock.now(), met }));
  await node.clock.advanceUntil(() => false);
  expect(changes).toEqual([
    { at: 0, met: false },
    { at: 3000, met: true },
  ]);
});
