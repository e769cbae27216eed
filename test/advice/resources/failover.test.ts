import { expect, test } from 'vitest';
import { mayHaveFailoverObstacle } from '../../../src/advice/resources/failover.ts';
import { avoids, colocation, service } from '../../support/cib-configuration.ts';
import { bans, failures, obstaclesIn, runs, viewOf, type Cluster } from './support/cluster.ts';

const elsewhere = { resources: service('app') + service('other'), shown: runs('app', 'n2') + runs('other', 'n2') };
const effectsIn = (more: Partial<Cluster>): string[] =>
  obstaclesIn({ ...elsewhere, ...more }).map(({ effect }) => effect);

const failCount = (count: string, threshold: string): string =>
  `<node_history><node name="n1"><resource_history id="app" fail-count="${count}" migration-threshold="${threshold}"/></node></node_history>`;
const failedStart = failures('app_start_0', ['n1']) + failCount('INFINITY', '1000000');
const notHere = 'app cannot run on this node';

test.each<[string, Partial<Cluster>, string]>([
  ['a failed start', { besides: failedStart }, notHere],
  ['a failed start in standby', { besides: failedStart, states: ['standby="true"', ''] }, notHere],
  ['a fail count at its threshold', { besides: failCount('3', '3') }, notHere],
  [
    'a missing agent',
    { besides: '<failures><failure op_key="app_monitor_0" node="n1" exitcode="5"/></failures>' },
    notHere,
  ],
  ['red health', { states: ['health="red"', ''] }, 'the health of this node keeps resources away'],
])('warns of %s on this node', (_, more, effect) => {
  expect(mayHaveFailoverObstacle('n1', viewOf({ ...elsewhere, ...more }))).toBe(true);
  expect(effectsIn(more)).toEqual([effect]);
});

test.each<[string, Partial<Cluster>]>([
  ['a fail count below its threshold', { besides: failures('app_monitor_10000', ['n1']) + failCount('2', '3') }],
  [
    'a resource that must avoid this node',
    { constraints: avoids('app', 'n1'), besides: failedStart + bans(['app-avoids-n1', 'app', 'n1']) },
  ],
  [
    'a resource whose partner must avoid it',
    {
      constraints: avoids('other', 'n1') + colocation('app', 'other'),
      besides: failedStart + bans(['other-avoids-n1', 'other', 'n1']),
    },
  ],
  ['the health of the peer', { states: ['', 'health="red"'] }],
])('is silent about %s', (_, more) => {
  expect(effectsIn(more)).toEqual([]);
});

const fenced =
  '<fence_history><fence_event action="reboot" target="n2" status="success" completed="2027-01-01 10:00:00Z"/></fence_history>';

test.each<[string, Partial<Cluster>, string[]]>([
  ['is still out', {}, ['n2 is out after a fencing']],
  ['is back', { states: ['', ''] }, []],
  ['has joined and was shut down since', { status: '<node_state uname="n2"><lrm/></node_state>' }, []],
])('judges a fenced peer that %s', (_, more, effects) => {
  expect(effectsIn({ shown: runs('app', 'n1'), states: ['', 'online="false"'], besides: fenced, ...more })).toEqual(
    effects,
  );
});
