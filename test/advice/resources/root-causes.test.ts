import { expect, test } from 'vitest';
import { avoids, clone, colocation, group, order, service } from '../../support/cib-configuration.ts';
import {
  bans,
  describeObstaclesIn,
  failures,
  now,
  obstaclesIn,
  runs,
  stopped,
  type Cluster,
} from './support/cluster.ts';

const both = ['n1', 'n2'];
const two = { resources: service('disk') + service('app'), shown: stopped('disk') + stopped('app') };
const diskFails = { ...two, besides: failures('disk_start_0', both) };
const ofDisk = 'resource-failed disk: the start of disk failed on n1 and n2: no data';
const unexplained = 'resource-stopped app: pacemaker plans no start, and gives no reason';
const inSets = (element: string, rest: string, ...sets: readonly string[][]) => {
  const elements = sets.map(
    ids => `<resource_set>${ids.map(id => `<resource_ref id="${id}"/>`).join('')}</resource_set>`,
  );
  return `<${element} id="c" ${rest}>${elements.join('')}</${element}>`;
};

test.each<[string, Partial<Cluster>]>([
  ['an order', { constraints: order('disk', 'app') }],
  ['a colocation', { constraints: colocation('app', 'disk') }],
  ['a group', { resources: group('all', service('disk'), service('app')) }],
  ['a circle', { constraints: order('disk', 'app') + colocation('disk', 'app') }],
  ['an order in one set', { constraints: inSets('rsc_order', '', ['disk', 'app']) }],
  ['an order of two sets', { constraints: inSets('rsc_order', '', ['disk'], ['app']) }],
  ['a colocation in one set', { constraints: inSets('rsc_colocation', 'score="INFINITY"', ['disk', 'app']) }],
  ['a colocation of two sets', { constraints: inSets('rsc_colocation', 'score="INFINITY"', ['app'], ['disk']) }],
  ['a tag', { constraints: order('all', 'app'), more: '<tags><tag id="all"><obj_ref id="disk"/></tag></tags>' }],
])('blames only the first resource of %s', (_, more) => {
  expect(describeObstaclesIn({ ...diskFails, ...more })).toEqual([`${ofDisk}; 1 more resource waits for that`]);
});

test.each([
  order('disk', 'app', 'kind="Optional"'),
  order('disk', 'app', 'score="0"'),
  order('disk', 'app', 'first-action="stop"'),
  colocation('app', 'disk', 'score="100"'),
  colocation('app', 'disk', 'score="INFINITY" rsc-role="Promoted"'),
])('sees no cause in %s', constraints => {
  expect(describeObstaclesIn({ ...diskFails, constraints })).toEqual([ofDisk, unexplained]);
});

test('is silent about all that waits for a disabled resource, also in maintenance', () => {
  const shown = stopped('disk', 'target_role="Stopped" managed="false"') + stopped('app', 'managed="false"');
  expect(describeObstaclesIn({ ...two, shown, constraints: order('disk', 'app') })).toEqual([]);
});

test.each([
  ['granted="false"', []],
  ['granted="true" standby="true"', []],
  ['granted="true"', [unexplained]],
])('a ticket with %s', (state, expected) => {
  const constraints = '<rsc_ticket id="t" ticket="site" rsc="app"/>';
  const status = `<tickets><ticket_state id="site" ${state}/></tickets>`;
  expect(describeObstaclesIn({ resources: service('app'), shown: stopped('app'), constraints, status })).toEqual(
    expected,
  );
});

test('is silent about what follows a resource whose only node is in standby', () => {
  const constraints = avoids('disk', 'n2') + order('disk', 'app');
  const besides = bans(['disk-avoids-n2', 'disk', 'n2']);
  expect(describeObstaclesIn({ ...two, constraints, besides, states: ['standby="true"', ''] })).toEqual([]);
});

test('blames the guest that a resource needs', () => {
  const cluster = {
    resources: service('vm') + service('app'),
    shown: stopped('vm') + stopped('app'),
    otherNodes: '<node name="guest" type="remote" online="false" id_as_resource="vm"/>',
    constraints: avoids('app', 'n1') + avoids('app', 'n2'),
    besides: bans(['app-avoids-n1', 'app', 'n1'], ['app-avoids-n2', 'app', 'n2']) + failures('vm_start_0', both),
  };
  expect(describeObstaclesIn(cluster)).toEqual([expect.stringMatching(/^resource-failed vm: .*1 more resource waits/)]);
});

test('makes one finding of the resources with the same reason', () => {
  expect(describeObstaclesIn(two)).toEqual([unexplained.replace('app', 'disk,app')]);
});

test('follows a chain of 2,000 resources', () => {
  const ids = Array.from({ length: 2000 }, (_, place) => `r${place}`);
  const resources = group('all', ...ids.map(id => service(id)));
  const shown = `<group id="all">${ids.map(id => stopped(id)).join('')}</group>`;
  expect(describeObstaclesIn({ resources, shown, besides: failures('r0_start_0', both) })).toEqual([
    expect.stringMatching(/^resource-failed r0: .*1999 more resources wait/),
  ]);
});

test.each([
  [10, [expect.stringMatching(/^resource-not-promoted : db is promoted on no node/)]],
  [100, [expect.stringMatching(/^resource-not-promoted app: db is promoted on no node/)]],
])('a clone that is unpromoted %i s after its start', (age, expected) => {
  const start = `<lrm_rsc_op operation="start" last-rc-change="${now / 1000 - age}"/>`;
  const cluster = {
    resources: clone('db-clone', service('db')) + service('app'),
    shown: `<clone id="db-clone">${runs('db', 'n1', 'Unpromoted')}</clone>${stopped('app')}`,
    constraints: order('db-clone', 'app', 'first-action="promote" then-action="start"'),
    status: `<node_state uname="n1"><lrm><lrm_resource id="db">${start}</lrm_resource></lrm></node_state>`,
  };
  expect(describeObstaclesIn(cluster)).toEqual(expected);
});

const remote = {
  resources: service('r1') + service('app'),
  shown: stopped('r1', 'target_role="Stopped"', 'ocf:pacemaker:remote') + stopped('app'),
  otherNodes: '<node name="r1" type="remote" online="false"/>',
};

test('a disabled remote node hides no failure on the other nodes', () => {
  expect(describeObstaclesIn({ ...remote, besides: failures('app_start_0', both) })).toEqual([
    expect.stringMatching(/^resource-failed app/),
  ]);
});

test('is silent about the connection to a disabled guest', () => {
  const shown = stopped('vm', 'target_role="Stopped"') + stopped('guest', '', 'ocf:pacemaker:remote');
  const otherNodes = '<node name="guest" type="remote" online="false" id_as_resource="vm"/>';
  expect(describeObstaclesIn({ resources: service('vm'), shown, otherNodes })).toEqual([]);
});

test('is silent about a clone that stops without the ticket for its promotion', () => {
  const constraints = '<rsc_ticket id="t" ticket="site" rsc="db-clone" rsc-role="Promoted"/>';
  const shown = `<clone id="db-clone">${stopped('db')}</clone>`;
  expect(describeObstaclesIn({ resources: clone('db-clone', service('db')), shown, constraints })).toEqual([]);
});

test.each([
  inSets('rsc_order', '', ['disk', 'other'], ['app']).replace(
    '<resource_set>',
    '<resource_set require-all="false" sequential="false">',
  ),
  inSets('rsc_order', '', ['disk', 'app']).replace('<resource_set>', '<resource_set action="stop">'),
])('a disabled resource does not excuse a failure by %s', constraints => {
  const shown = stopped('disk', 'target_role="Stopped"') + stopped('app');
  expect(describeObstaclesIn({ ...two, shown, constraints, besides: failures('app_start_0', both) })).toHaveLength(1);
});

test('blames the first resource of a chain, wherever crm_mon lists it', () => {
  const shown = stopped('app') + stopped('disk');
  const besides = (failures('app_monitor_10000', ['n1']) + diskFails.besides).replace('</failures><failures>', '');
  expect(describeObstaclesIn({ ...two, shown, besides, constraints: order('disk', 'app') })).toEqual([
    `${ofDisk}; 1 more resource waits for that`,
  ]);
});

test('blames the first resource of a chain even without a reason', () => {
  const shown = stopped('app') + stopped('disk');
  expect(describeObstaclesIn({ ...two, shown, constraints: order('disk', 'app') })).toEqual([
    `${unexplained.replace('app', 'disk')}; 1 more resource waits for that`,
  ]);
});

const circle = order('disk', 'app') + colocation('disk', 'app');

test('blames the failed resource of a dependency cycle, and else the first one', () => {
  const shown = stopped('app') + stopped('disk');
  expect(describeObstaclesIn({ ...diskFails, shown, constraints: circle })).toEqual([
    `${ofDisk}; 1 more resource waits for that`,
  ]);
  expect(describeObstaclesIn({ ...two, shown, constraints: circle })).toEqual([
    `${unexplained}; 1 more resource waits for that`,
  ]);
});

test('reports a failure although another node is in standby', () => {
  const besides = failures('app_start_0', ['n1']);
  expect(
    describeObstaclesIn({ resources: service('app'), shown: stopped('app'), besides, states: ['', 'standby="true"'] }),
  ).toEqual(['resource-failed app: the start of app failed on n1: no data']);
});

test('does not count a resource as waiting if it is stopped on purpose anyway', () => {
  const cluster = {
    resources: two.resources + service('web'),
    shown: two.shown + stopped('web'),
    constraints: order('disk', 'web') + order('app', 'web') + avoids('app', 'n1'),
    besides: bans(['app-avoids-n1', 'app', 'n1']) + diskFails.besides,
  };
  expect(describeObstaclesIn({ ...cluster, states: ['', 'standby="true"'] })).toEqual([ofDisk]);
});

interface Database {
  readonly role?: string;
  readonly attributes?: string;
  readonly meta?: Readonly<Record<string, string>>;
  readonly ticket?: string;
  readonly action?: string;
}

const demotingTicket = '<rsc_ticket id="t" ticket="site" rsc="db-clone" rsc-role="Promoted" loss-policy="demote"/>';

test.each<[string, Database, string[]]>([
  ['lacks the ticket for its promotion', { ticket: demotingTicket }, []],
  ['is demoted on purpose', { attributes: 'target_role="Unpromoted"' }, []],
  ['has promoted-max=0', { meta: { 'promoted-max': '0' } }, []],
  ['has master-max=0', { meta: { 'master-max': '0' } }, []],
  ['has promoted-max=1', { meta: { 'promoted-max': '1' } }, ['resource-not-promoted']],
  [
    'may not be promoted, but only has to run',
    { meta: { 'promoted-max': '0' }, action: 'start' },
    ['resource-stopped'],
  ],
  ['is promoted', { role: 'Promoted' }, ['resource-stopped']],
  ['is being promoted', { role: 'Promoting' }, ['resource-stopped']],
  ['is still promoted without its ticket', { role: 'Promoted', ticket: demotingTicket }, ['resource-stopped']],
])('judges a stopped resource that follows a clone which %s', (_, database, codes) => {
  const { role = 'Unpromoted', attributes = '', meta, ticket = '', action = 'promote' } = database;
  const first = runs('db', 'n1', role).replace('active=', `${attributes} active=`);
  const found = obstaclesIn({
    resources: clone('db-clone', service('db'), meta) + service('app'),
    shown: `<clone id="db-clone">${first}${runs('db', 'n2', 'Unpromoted')}</clone>${stopped('app')}`,
    constraints: order('db-clone', 'app', `first-action="${action}" then-action="start"`) + ticket,
  });
  expect(found.map(({ code }) => code)).toEqual(codes);
});

test('a disabled resource that still runs does not excuse the failure of its follower', () => {
  const disk = runs('disk', 'n1').replace('active=', 'target_role="Stopped" managed="false" active=');
  const cluster = { ...two, shown: disk + stopped('app'), constraints: order('disk', 'app') };
  expect(describeObstaclesIn({ ...cluster, besides: failures('app_start_0', both) })).toEqual([
    ofDisk.replaceAll('disk', 'app'),
  ]);
});
