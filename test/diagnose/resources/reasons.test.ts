import { expect, test } from 'vitest';
import { avoids, bannedIf, colocation, service } from '../../support/cib-configuration.ts';
import { bans, failures, obstaclesIn, runs, stopped, told, type Cluster } from './support/cluster.ts';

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
  expect(told({ ...app, ...more })).toEqual([expect.stringMatching(expected)]);
});

test.each<[string, Partial<Cluster>]>([
  [
    'a start that has failed on one node while the DC is busy',
    { besides: failures('app_start_0', ['n1']), isBusy: true },
  ],
  ['no reason while a node is in standby', { states: ['', 'standby="true"'] }],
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
  ['no reason while the DC is busy', { isBusy: true }],
  ['a rule on the site', byRule('<expression attribute="#cluster-name"/>')],
  [
    'an old failure on its only node, which is in standby',
    { ...onlyOnN1, besides: onlyOnN1.besides + failures('app_monitor_10', ['n1']), states: ['standby="true"', ''] },
  ],
])('is silent about %s', (_, more) => {
  expect(told({ ...app, ...more })).toEqual([]);
});

test('hides a password in the words of an agent', () => {
  const [obstacle] = obstaclesIn({
    ...app,
    besides: failures('app_start_0', ['n1', 'n2'], 'psql password=hunter2 failed'),
  });
  expect(obstacle?.message).toMatch(/psql password=\*+ failed$/);
});
