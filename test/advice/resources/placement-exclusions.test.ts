import { expect, test } from 'vitest';
import { findPlacementExclusion, type PlacementExclusion } from '../../../src/advice/resources/placement-exclusions.ts';
import { buildClusterSnapshot } from '../../../src/advice/resources/snapshot.ts';
import { parseLiveCib } from '../../../src/cluster/pacemaker/live-cib.ts';
import { avoids, bannedIf, colocation, order, service } from '../../support/cib-configuration.ts';
import { bans, cibOf, failures, obstaclesIn, runs, stopped, viewOf, type Cluster } from './support/cluster.ts';

const app = { resources: service('app') + service('other'), shown: stopped('app') + runs('other', 'n1') };

/** Returns what keeps app from each node that may run resources, or `none`. */
function exclusionsIn(more: Partial<Cluster>): (PlacementExclusion['by'] | 'none')[] {
  const cluster = { ...app, ...more };
  const view = viewOf(cluster);
  const snapshot = buildClusterSnapshot(view, parseLiveCib(cibOf(cluster))!);
  const resource = snapshot.resources.find(({ id }) => id === 'app')!;
  return snapshot.hosts.map(host => findPlacementExclusion(resource, host, snapshot)?.by ?? 'none');
}

function prefers(node: string, score: number): string {
  return `<rsc_location id="app-prefers-${node}" rsc="app" node="${node}" score="${score}"/>`;
}

const optIn = { properties: { 'symmetric-cluster': 'false' } };
const withRemote = { otherNodes: '<node name="r1" type="remote" online="true"/>' };
const apart = colocation('app', 'other', 'score="-INFINITY"');
const withPromoted = colocation('app', 'other', 'score="INFINITY" with-rsc-role="Promoted"');
const promotable = `<clone id="all">${runs('other', 'n1', 'Unpromoted')}${runs('other', 'n2', 'Promoted')}</clone>`;
const bundle = `<bundle id="other"><replica id="0">${runs('other-podman-0', 'n1')}${runs('other-0', 'n1')}${runs('db', 'other-0', 'Promoted')}</replica></bundle>`;
const startsFailed = failures('app_start_0', ['n1', 'n2']);
const banned = {
  constraints: avoids('app', 'n1', 'cli-ban-app-on-n1'),
  besides: bans(['cli-ban-app-on-n1', 'app', 'n1']),
};

test.each<[string, Partial<Cluster>, string[]]>([
  [
    'a probe that finds no software',
    { besides: failures('app_monitor_0', ['n2']).replace('node=', 'exitcode="5" node=') },
    ['none', 'failure'],
  ],
  [
    'a probe with an error that pacemaker recovers from',
    { besides: failures('app_monitor_0', ['n2']) },
    ['none', 'none'],
  ],
  ['a ban by pcs', banned, ['move', 'none']],
  [
    'a ban by pcs and a lasting constraint',
    {
      constraints: banned.constraints + avoids('app', 'n2'),
      besides: bans(['cli-ban-app-on-n1', 'app', 'n1'], ['app-avoids-n2', 'app', 'n2']),
    },
    ['move', 'location'],
  ],
  [
    'a ban by pcs on a node where it has failed',
    { ...banned, besides: banned.besides + startsFailed },
    ['failure', 'failure'],
  ],
  [
    'a failure on a node that it must avoid',
    { constraints: avoids('app', 'n1'), besides: bans(['app-avoids-n1', 'app', 'n1']) + startsFailed },
    ['location', 'failure'],
  ],
  [
    'a failure on a node that a timetable forbids',
    {
      constraints: bannedIf('app', '<date_expression operation="gt" start="2026-01-01"/>'),
      besides: bans(['app-rule', 'app', 'n1']) + startsFailed,
    },
    ['plan', 'failure'],
  ],
  ['an opt-in cluster without a constraint', optIn, ['opt-in', 'opt-in']],
  ['an opt-in cluster that names one node', { ...optIn, constraints: prefers('n2', 100) }, ['opt-in', 'none']],
  [
    'an opt-in cluster with a zero and a negative score',
    { ...optIn, constraints: prefers('n1', 0) + prefers('n2', -10) },
    ['none', 'opt-in'],
  ],
  [
    'an opt-in cluster with a rule',
    { ...optIn, constraints: bannedIf('app', '<expression attribute="room"/>').replace('-INFINITY', '100') },
    ['none', 'none'],
  ],
  ['a remote node', withRemote, ['none', 'none', 'none']],
  [
    'a remote node, if it is a fence device',
    { ...withRemote, shown: stopped('app', '', 'stonith:fence_ipmilan') },
    ['none', 'none', 'opt-in'],
  ],
  [
    'a remote node, if it connects to another one',
    { ...withRemote, shown: stopped('app', '', 'ocf:pacemaker:remote') },
    ['none', 'none', 'opt-in'],
  ],
  ['a partner on one node', { constraints: colocation('app', 'other') }, ['none', 'partner']],
  [
    'a partner that runs nowhere',
    { constraints: colocation('app', 'other'), shown: stopped('app') + stopped('other') },
    ['none', 'none'],
  ],
  ['an order after a resource on one node', { constraints: order('other', 'app') }, ['none', 'none']],
  ['a promoted partner', { constraints: withPromoted, shown: stopped('app') + promotable }, ['partner', 'none']],
  [
    'a partner in any role',
    { constraints: colocation('app', 'other'), shown: stopped('app') + promotable },
    ['none', 'none'],
  ],
  [
    'a partner that is promoted in a container',
    {
      constraints: withPromoted,
      shown: stopped('app') + bundle,
      otherNodes: '<node name="other-0" type="remote" online="true" id_as_resource="other-podman-0"/>',
    },
    ['none', 'partner'],
  ],
  ['a rival on one node', { constraints: apart }, ['rival', 'none']],
  ['a node in maintenance', { states: ['', 'maintenance="true"'] }, ['none', 'maintenance']],
])('judges each node for a resource with %s', (_, more, expected) => {
  expect(exclusionsIn(more)).toEqual(expected);
});

test.each<[string, Partial<Cluster>, string, string]>([
  [
    'a forgotten ban before a node that is offline',
    { ...banned, states: ['', 'online="false"'] },
    'a move or ban has left a constraint that keeps app from n1; no other node may run it',
    'pcs resource clear app',
  ],
  [
    'the group that an opt-in cluster allows nowhere',
    { ...optIn, shown: `<group id="all">${stopped('app')}</group>` },
    'symmetric-cluster is off, and no location constraint allows a node for all',
    'crm_resource --move --resource all --node n1',
  ],
  [
    'a rival on the only node',
    { besides: bans(['app-avoids-n2', 'app', 'n2']), constraints: apart + avoids('app', 'n2') },
    'a colocation keeps app from other, which runs on n1; no other node may run it',
    'crm_resource --constraints --resource app',
  ],
  [
    'one of two partners that run on different nodes',
    {
      constraints: colocation('app', 'other') + colocation('app', 'db'),
      shown: stopped('app') + runs('other', 'n2') + runs('db', 'n1'),
    },
    'a colocation ties app to other',
    'crm_resource --constraints --resource app',
  ],
])('blames %s', (_, more, message, command) => {
  expect(obstaclesIn({ ...app, ...more })).toMatchObject([{ code: 'resource-banned', message, command }]);
});

test('blames a negative colocation although the other node is in standby', () => {
  const found = obstaclesIn({ ...app, constraints: apart, states: ['', 'standby="true"'] });
  expect(found).toMatchObject([{ code: 'resource-banned', resources: ['app'] }]);
});
