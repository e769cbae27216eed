import { expect, test } from 'vitest';
import { service } from '../../support/cib-configuration.ts';
import { obstaclesIn, stopped, type Cluster } from './support/cluster.ts';

const app = { resources: service('app'), shown: stopped('app') };
const inStandby = { ...app, states: ['standby="true"', 'standby="true"'] } as const;

function untilReboot(node: string): string {
  const standby = '<instance_attributes><nvpair name="standby" value="on"/></instance_attributes>';
  return `<node_state uname="${node}"><transient_attributes>${standby}</transient_attributes></node_state>`;
}

test('stop-all-resources is an outage, even while the DC is busy', () => {
  expect(obstaclesIn({ ...app, options: 'stop-all-resources="true"', isBusy: true })).toMatchObject([
    {
      code: 'stop-all-resources',
      effect: 'no resource can start, so app runs nowhere',
      blocks: true,
      command: 'crm_attribute --name stop-all-resources --delete',
    },
  ]);
});

test('stop-all-resources is no obstacle if every resource is disabled anyway', () => {
  const shown = stopped('app', 'target_role="Stopped"');
  const stopsAll = obstaclesIn({ ...app, shown, options: 'stop-all-resources="true"' });
  expect(stopsAll).toEqual([]);
});

test.each<[string, Partial<Cluster>, string]>([
  ['for good', {}, 'pcs node unstandby --all'],
  ['beside a remote node', { otherNodes: '<node name="r1" type="remote" online="true"/>' }, 'pcs node unstandby --all'],
  ['of which one ends at a reboot', { status: untilReboot('n1') }, 'pcs node unstandby --all'],
  [
    'until their reboot',
    { status: untilReboot('n1') + untilReboot('n2') },
    'crm_standby --node n1 --delete --lifetime reboot',
  ],
])('says how to end the standby of all nodes %s', (_, more, command) => {
  expect(obstaclesIn({ ...inStandby, ...more })).toMatchObject([
    { code: 'all-nodes-standby', message: 'every node that is online is in standby: n1 and n2', command },
  ]);
});

test('does not blame standby if no node is online', () => {
  const found = obstaclesIn({ ...app, states: ['online="false"', 'online="false"'] });
  expect(found.map(({ code }) => code)).toEqual(['resource-no-node']);
});
