import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { generatedDropInPath } from '../../../src/system/muster-units.ts';
import { node } from '../../commands/support/node.ts';

const up = { initially: 'active' } as const;
const [agent, helper] = ['agent.service', 'helper.service'];
const afterHelper = { after: [helper] };

test.each([
  { db: afterHelper, own: [], stops: 'agent pacemaker corosync helper' },
  { db: { requires: [helper] }, own: [], stops: 'agent pacemaker corosync helper' },
  { db: afterHelper, own: [agent], stops: 'pacemaker corosync helper agent' },
  { db: afterHelper, own: [corosync], stops: 'agent pacemaker helper corosync' },
  { db: afterHelper, own: ['lock.service'], stops: 'agent pacemaker helper corosync' },
  { db: { after: ['multi-user.target'] }, own: [], stops: 'helper agent pacemaker corosync' },
  { db: {}, own: [], stops: 'helper agent pacemaker corosync' },
])('beside a resource with $db and a helper after $own, muster down stops $stops', async ({ db, own, stops }) => {
  const testNode = node({
    file: 'version: 1\nservices: [corosync, pacemaker, agent, helper]\n',
    daemons: { corosync: up, pacemaker: up },
    units: [
      { name: agent, ...up },
      { name: 'lock.service', ...up, after: [corosync] },
      { name: helper, ...up, after: [agent, ...own] },
      { name: 'multi-user.target', ...up, after: [agent, helper] },
      { name: 'db.service', ...up, before: [pacemaker], ...db },
    ],
  });
  const { host, systemd } = testNode.world;
  host.files.put(generatedDropInPath(helper), { text: `[Unit]\nAfter=${agent}\n` });
  host.files.put((await systemd.unit(helper)).fragmentPath, { text: `[Unit]\nAfter=${own.join(' ')}\n` });
  expect((await testNode.run('down')).code).toBe(0);
  expect(testNode.requests()).toEqual(stops.split(' ').map(unit => `stop ${unit}`));
});

test.each(['dlm', 'corosync-qdevice'])('muster down stops %s after pacemaker, wherever it is listed', async name => {
  const testNode = node({
    file: `version: 1\nservices: [corosync, pacemaker, ${name}]\n`,
    daemons: { corosync: up, pacemaker: up },
    units: [{ name: `${name}.service`, ...up, requires: [corosync], after: [corosync] }],
  });
  expect((await testNode.run('down')).code).toBe(0);
  expect(testNode.requests()).toEqual(['stop pacemaker', `stop ${name}`, 'stop corosync']);
});
