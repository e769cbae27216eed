/** test/units/muster-fallback/shared-rules.test.ts has the table of single cases. */
import { expect, test } from 'vitest';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { lateBy, needs } from '../support/boot.ts';

const agent: VirtualUnit = { name: 'agent.service', type: 'simple', bindsTo: [needs.name] };

test.each([0, 2000])('a stop of a bound unit that takes %i ms to start outlasts a stop of the cluster', async takes => {
  const node = await lateBy(60_000, { enabled: [needs, { ...agent, type: 'notify', starts: [{ takes }] }] });
  node.systemctl(10_100, 'stop', agent.name);
  node.systemctl(10_110, 'stop', pacemaker);
  await node.run('up');
  expect((await node.run('status')).out).toContain(`systemctl start ${agent.name}`);
  node.trigger = 'manual';
  await node.run('up');
  expect(node.world.systemd.activeUnits([needs.name, agent.name])).toEqual([needs.name]);
});

test('a bound unit that somebody has restarted comes back after a stop of the cluster', async () => {
  const part: VirtualUnit = { ...needs, requires: [], partOf: [pacemaker] };
  const node = await lateBy(60_000, { enabled: [part, agent] });
  node.systemctl(10_100, 'stop', agent.name);
  node.systemctl(12_100, 'start', agent.name);
  node.systemctl(14_100, 'stop', pacemaker);
  await node.run('up');
  node.trigger = 'manual';
  await node.run('up');
  expect(node.world.systemd.activeUnits([agent.name])).toEqual([agent.name]);
});
