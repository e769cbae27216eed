import { expect, test } from 'vitest';
import { avoids, bannedIf, clone, colocation, group, order, service, set } from '../../support/cib-configuration.ts';
import { bans, describeObstaclesIn, failures, obstaclesIn, runs, stopped, type Cluster } from './support/cluster.ts';

const app = { resources: service('app') + service('other'), shown: stopped('app') + runs('other', 'n1') };
const onlyOnN1 = { constraints: avoids('app', 'n2'), besides: bans(['app-avoids-n2', 'app', 'n2']) };
const byRule = (test: string) => ({
  constraints: bannedIf('app', test),
  besides: bans(['app-rule', 'app', 'n1'], ['app-where', 'app', 'n2']),
});
const unfencing = ['n1', 'n2'].map(node => `<fence_event action="on" target="${node}" status="failed"/>`).join('');

test.each<[string, Partial<Cluster>, RegExp]>([
  [
    'a failure that stops it everywhere',
    { besides: failures('app_monitor_10000', ['n1']) },
    /^resource-failed app: the monitor of app failed on n1/,
  ],
  [
    'a failure on the node of its partner',
    { constraints: colocation('app', 'other'), besides: failures('app_start_0', ['n1']), isBusy: true },
    /^resource-failed/,
  ],
  [
    'a node that a failure has put in standby',
    {
      ...onlyOnN1,
      besides: onlyOnN1.besides + failures('app_monitor_10', ['n1']),
      states: ['standby="true" standby_onfail="true"', ''],
    },
    /^resource-failed/,
  ],
  [
    'a node that is offline',
    { ...onlyOnN1, states: ['online="false"', ''] },
    /^resource-no-node app: the cluster does not run on n1; no other/,
  ],
  ['red health', { states: ['health="red"', 'health="red"'] }, /^resource-no-node app: the health of n1 and n2 is red/],
  [
    'failed unfencing',
    { besides: `<fence_history>${unfencing}</fence_history>`, isBusy: true },
    /^resource-no-node app: the unfencing of n1 and n2/,
  ],
  [
    'a rule',
    byRule('<expression attribute="pingd"/>'),
    /^resource-banned app: the rule of app-where .* n1 and n2, .* pingd$/,
  ],
  ['a rule on names', byRule('<expression attribute="#uname"/>'), /^resource-banned app: location constraints keep/],
])('names %s', (_, more, expected) => {
  expect(describeObstaclesIn({ ...app, ...more })).toEqual([expect.stringMatching(expected)]);
});

test.each<[string, Partial<Cluster>]>([
  [
    'a start that has failed on one node while the DC is busy',
    { besides: failures('app_start_0', ['n1']), isBusy: true },
  ],
  [
    'a partner that has left the node in standby',
    {
      constraints: avoids('app', 'n1') + colocation('app', 'other'),
      besides: bans(['app-avoids-n1', 'app', 'n1']),
      states: ['', 'standby="true"'],
    },
  ],
  [
    'a rule on a fixed attribute of the node in standby',
    {
      ...byRule('<expression attribute="room"/>'),
      nodes: { n1: { room: 'b' } },
      besides: bans(['app-rule', 'app', 'n1']),
      states: ['', 'standby="true"'],
    },
  ],
  [
    'an unmanaged resource whose only node is in standby',
    { ...onlyOnN1, shown: stopped('app', 'managed="false"'), states: ['standby="true"', ''] },
  ],
  ['no reason while the DC is busy', { isBusy: true }],
  ['a rule on the site', byRule('<expression attribute="#cluster-name"/>')],
  [
    'an old failure on its only node, which is in standby',
    { ...onlyOnN1, besides: onlyOnN1.besides + failures('app_monitor_10', ['n1']), states: ['standby="true"', ''] },
  ],
])('is silent about %s', (_, more) => {
  expect(describeObstaclesIn({ ...app, ...more })).toEqual([]);
});

test('hides a password in the output of an agent', () => {
  const [obstacle] = obstaclesIn({
    ...app,
    besides: failures('app_start_0', ['n1', 'n2'], 'psql password=hunter2 failed'),
  });
  expect(obstacle?.message).toMatch(/psql password=\*+ failed$/);
});

type Finding = readonly [code: string, message: string, command: string];

function findingsIn(more: Partial<Cluster>): Finding[] {
  return obstaclesIn({ ...app, ...more }).map(({ code, message, command = '' }) => [code, message, command]);
}

const unmanaged = stopped('app', 'managed="false"');
const broken = (more: string): string => runs('app', 'n1').replace('active=', `failed="true" ${more} active=`);
const stopFailed = failures('app_stop_0', ['n1'], 'busy');

test.each<[string, Partial<Cluster>, string, string]>([
  [
    'the cluster in maintenance',
    { shown: unmanaged, options: 'maintenance-mode="true"' },
    'the cluster is in maintenance mode',
    'pcs property set maintenance-mode=false',
  ],
  [
    'a resource in maintenance',
    { shown: unmanaged, resources: service('app', { maintenance: 'true', 'is-managed': 'false' }) },
    'app is in maintenance',
    'crm_resource --resource app --meta --delete-parameter maintenance',
  ],
  [
    'an unmanaged clone',
    {
      shown: `<clone id="all">${unmanaged}${stopped('app')}</clone>`,
      resources: clone('all', service('app', { maintenance: 'false' }), { 'is-managed': 'false' }),
    },
    'all is unmanaged',
    'pcs resource manage all',
  ],
  [
    'a resource that a node in maintenance holds',
    { shown: unmanaged, states: ['', 'maintenance="true"'] },
    'node n2 is in maintenance',
    'pcs node unmaintenance n2',
  ],
  [
    'unmanaged defaults',
    { shown: unmanaged },
    'the defaults make resources unmanaged',
    'crm_attribute --type rsc_defaults --name is-managed --delete',
  ],
  [
    'maintenance of its only node',
    { ...onlyOnN1, states: ['maintenance="true"', ''] },
    'pacemaker starts nothing on n1 during maintenance',
    'pcs node unmaintenance n1',
  ],
  [
    'a failed resource that is unmanaged',
    { shown: broken('managed="false"'), besides: stopFailed, resources: service('app', { 'is-managed': 'false' }) },
    'the stop of app failed on n1: busy, and app is unmanaged',
    'pcs resource manage app',
  ],
  [
    'a blocked resource of a cluster in maintenance',
    { shown: broken('blocked="true" managed="false"'), besides: stopFailed, options: 'maintenance-mode="true"' },
    'the stop of app failed on n1: busy, and the cluster is in maintenance mode',
    'pcs property set maintenance-mode=false',
  ],
])('says how to end %s, even while the DC is busy', (_, more, message, command) => {
  expect(findingsIn({ ...more, isBusy: true })).toEqual([['maintenance-left-on', message, command]]);
});

// crm_mon calls a blocked resource unmanaged too, although no setting makes it so.
test.each([
  ['a resource', broken('blocked="true" managed="false"')],
  [
    'one instance of a clone',
    `<clone id="all">${broken('blocked="true"')}${stopped('app', 'managed="false"')}</clone>`,
  ],
])('advises a cleanup if pacemaker has blocked %s after a failed stop', (_, shown) => {
  const message = 'the stop of app failed on n1: busy; pacemaker has blocked it, and does not recover it';
  expect(findingsIn({ shown, besides: stopFailed, isBusy: true })).toEqual([
    ['resource-blocked', message, 'pcs resource cleanup app'],
  ]);
});

const scores = 'crm_simulate --live-check --show-scores';
const unexplained: Finding = ['resource-stopped', 'pacemaker plans no start, and gives no reason', scores];
const lock = '<node_state uname="n2"><lrm><lrm_resource id="app" shutdown-lock="1799999000"/></lrm></node_state>';
const demanding = {
  resources: group('all', service('app', {}, set('utilization', 'needs', { cpu: '8' }))),
  shown: `<group id="all">${stopped('app')}</group>`,
};
const needsPromoted = {
  resources: clone('db-clone', service('db')) + service('app'),
  shown: `<clone id="db-clone">${runs('db', 'n1', 'Unpromoted')}</clone>${stopped('app')}`,
  constraints: order('db-clone', 'app', 'first-action="promote" then-action="start"'),
};

test.each<[string, Partial<Cluster>, Finding]>([
  [
    'a lock to a node that was shut down',
    { status: lock, properties: { 'shutdown-lock': 'true' }, states: ['', 'online="false"'] },
    [
      'resource-no-node',
      'shutdown-lock keeps app for n2, where it ran before that node was shut down',
      'crm_resource --refresh --resource app --node n2',
    ],
  ],
  ['an old lock after shutdown-lock was switched off', { status: lock }, unexplained],
  ['shutdown-lock without a lock', { properties: { 'shutdown-lock': 'true' } }, unexplained],
  [
    'more utilization than any node has left',
    { ...demanding, properties: { 'placement-strategy': 'balanced' } },
    [
      'resource-no-node',
      'no node that may run app has enough capacity left for its utilization',
      'crm_simulate --live-check --show-utilization',
    ],
  ],
  ['a utilization that the default strategy ignores', demanding, unexplained],
  ['a placement strategy, but no utilization', { properties: { 'placement-strategy': 'balanced' } }, unexplained],
  [
    'a clone whose promotion has failed',
    { ...needsPromoted, besides: failures('db_promote_0', ['n1']) },
    ['resource-failed', 'the promote of db failed on n1: no data', 'pcs resource cleanup db'],
  ],
  [
    'an unpromoted clone with an old failure of its monitor',
    { ...needsPromoted, besides: failures('db_monitor_10000', ['n1']) },
    [
      'resource-not-promoted',
      'db is promoted on no node. Its agent decides that, and often waits for data that is up to date',
      scores,
    ],
  ],
  [
    'an agent of a fence device that cannot start',
    { shown: stopped('app', '', 'stonith:fence_ipmilan'), besides: failures('app_start_0', ['n1', 'n2']) },
    ['resource-failed', 'the start of app failed on n1 and n2: no data', 'crm_resource --cleanup --resource app'],
  ],
])('explains a stopped resource with %s', (_, more, finding) => {
  expect(findingsIn(more)).toEqual([finding]);
});

test.each<[string, Partial<Cluster>, string]>([
  [
    'a failure',
    { besides: failures('app_start_0', ['n2']) },
    'see the details on n2: journalctl -b -u pacemaker | grep -F app; fix that error; then: pcs resource cleanup app',
  ],
  ['maintenance', { shown: unmanaged, states: ['maintenance="true"', ''] }, 'is over: pcs node unmaintenance n1'],
  ['an offline node', { ...onlyOnN1, states: ['online="false"', ''] }, 'start n1, and run there: muster up'],
  ['a rule', byRule('<expression attribute="pingd"/>'), 'its values: crm_mon --one-shot --show-node-attributes'],
  ['a rule on names', byRule('<expression attribute="#uname"/>'), 'on n1: pcs constraint delete app-where'],
  ['red health', { states: ['health="red"', 'health="red"'] }, 'attribute is red: cibadmin --query --xpath'],
  ['failed unfencing', { besides: `<fence_history>${unfencing}</fence_history>` }, 'then: stonith_admin --unfence n1'],
])('gives the remedy for %s', (_, more, remedy) => {
  expect(obstaclesIn({ ...app, ...more })[0]?.remedy).toContain(remedy);
});

test('lists different failures separately, and shortens long output of an agent', () => {
  const onBoth = failures('app_start_0', ['n1']) + failures('app_start_0', ['n2'], 'no '.repeat(100));
  expect(describeObstaclesIn({ ...app, besides: onBoth.replace('</failures><failures>', '') })).toEqual([
    `resource-failed app: the start of app failed on n1: no data; the start of app failed on n2: ${'no '.repeat(80)}`,
  ]);
});
