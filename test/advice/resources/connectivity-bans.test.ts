import { expect, test } from 'vitest';
import { mayHaveFailoverObstacle } from '../../../src/advice/resources/failover.ts';
import { avoids, bannedIf, service } from '../../support/cib-configuration.ts';
import { primitive } from '../support/cib.ts';
import { bans, obstaclesIn, runs, stopped, viewOf, type Cluster } from './support/cluster.ts';

const ban = (more = 'node="n1"'): string => `<bans><ban id="app-rule" resource="app" ${more}/></bans>`;
const zero = '<node_attributes><node name="n1"><attribute name="pingd" value="0"/></node></node_attributes>';

function measuredBy(agent: string, attribute: string, parameters = {}): Cluster {
  return {
    resources: service('app') + primitive('net', agent, parameters),
    constraints: bannedIf('app', `<expression attribute="${attribute}"/>`),
    shown: runs('app', 'n2') + runs('net', 'n1').replace('ocf:lab:Service', agent),
    besides: ban() + zero,
  };
}
const ping = measuredBy('ocf:pacemaker:ping', 'pingd');

test.each<[string, Cluster]>([
  ['pingd (from net) is 0', { ...ping, isBusy: true }],
  ['uplink (from net) is not set', measuredBy('ocf:pacemaker:pingd', 'uplink', { name: 'uplink' })],
  [
    'ethmonitor-eth1 (from net) is not set',
    measuredBy('ocf:heartbeat:ethmonitor', 'ethmonitor-eth1', { interface: 'eth1' }),
  ],
])('warns if %s', (reading, cluster) => {
  expect(mayHaveFailoverObstacle('n1', viewOf(cluster))).toBe(true);
  expect(obstaclesIn(cluster)).toMatchObject([
    { code: 'resource-not-here', effect: 'app cannot run on this node', message: expect.stringContaining(reading) },
  ]);
});

test('warns if the rule forbids a promotion', () => {
  const cluster = { ...ping, shown: runs('app', 'n1'), besides: ban('node="n1" promoted-only="true"') };
  expect(obstaclesIn(cluster)).toMatchObject([{ effect: 'app cannot be promoted on this node' }]);
});

test.each<[string, Partial<Cluster>]>([
  ['the ban of a peer', { besides: ban('node="n2"') }],
  ['a mere preference', { besides: ban('node="n1" weight="-100"') }],
  ['a node in standby', { states: ['standby="true"', ''] }],
  ['a node that has not measured yet', { besides: ban(), isBusy: true }],
  ['another attribute', measuredBy('ocf:pacemaker:ping', 'replica')],
  [
    'a group that a ban is moving',
    {
      shown: stopped('app'),
      isBusy: true,
      states: ['', 'standby="true"'],
      constraints: avoids('app', 'n1', 'cli-ban'),
      besides: bans(['cli-ban', 'app', 'n1']),
    },
  ],
])('is silent about %s', (_, more) => {
  expect(obstaclesIn({ ...ping, ...more })).toEqual([]);
});

test.each([
  ['of a fence device', ping.shown.replace('ocf:lab:Service', 'stonith:fence_ipmilan')],
  ['in a cluster that measures nothing', runs('app', 'n2')],
])('does not read the CIB for a ban %s', (_, shown) => {
  expect(mayHaveFailoverObstacle('n1', viewOf({ ...ping, shown }))).toBe(false);
});
