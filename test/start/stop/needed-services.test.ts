import { expect, test } from 'vitest';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import { node } from '../../commands/support/node.ts';

const up = { initially: 'active' } as const;
const [agent, helper] = ['agent.service', 'helper.service'];

test.each([
  { links: { after: [helper] }, stops: ['agent', 'pacemaker', 'helper', 'corosync'] },
  { links: { requires: [helper] }, stops: ['agent', 'pacemaker', 'helper', 'corosync'] },
  { links: { after: ['multi-user.target'] }, stops: ['helper', 'agent', 'pacemaker', 'corosync'] },
  { links: {}, stops: ['helper', 'agent', 'pacemaker', 'corosync'] },
])('beside a resource with $links, muster down stops $stops', async ({ links, stops }) => {
  const testNode = node({
    file: 'version: 1\nservices: [corosync, pacemaker, agent, helper]\n',
    daemons: { corosync: up, pacemaker: up },
    units: [
      { name: agent, ...up },
      { name: helper, ...up, after: [agent] },
      { name: 'multi-user.target', ...up, after: [agent, helper] },
      { name: 'db.service', ...up, before: [pacemaker], ...links },
    ],
  });
  expect((await testNode.run('down')).code).toBe(0);
  expect(testNode.requests()).toEqual(stops.map(unit => `stop ${unit}`));
});
