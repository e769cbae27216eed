import { expect, test } from 'vitest';
import { clone, order, service } from '../../support/cib-configuration.ts';
import { failures, now, obstaclesIn, runs, stopped, type Cluster } from './support/cluster.ts';

const resources = service('app') + service('other');
const address = runs('other', 'n1').replace('lab:Service', 'heartbeat:IPaddr2');
const fails = failures('app_start_0', ['n1', 'n2']);
const fenced = { properties: { 'stonith-enabled': 'true' } };

test.each<[string, Cluster, boolean[]]>([
  ['nothing else runs', { shown: stopped('app'), besides: fails }, [true]],
  ['only an address runs', { shown: stopped('app') + address, besides: fails }, [true]],
  ['another resource runs', { shown: stopped('app') + runs('other', 'n1'), besides: fails }, [false]],
  [
    'another resource may still start',
    { shown: stopped('app') + stopped('other'), besides: fails, isBusy: true },
    [false],
  ],
  ['only a fence device has failed', { shown: stopped('app', '', 'stonith:fence_ipmilan'), besides: fails }, [false]],
  ['there is no fence device', { ...fenced, shown: stopped('app') + runs('other', 'n1'), isBusy: true }, [true]],
  ['the cluster is in maintenance', { shown: stopped('app'), options: 'maintenance-mode="true"' }, [false]],
  [
    'sbd fences',
    { properties: { ...fenced.properties, 'have-watchdog': 'true' }, shown: stopped('app'), isBusy: true },
    [],
  ],
  [
    'one node is in standby and the other is off',
    { shown: stopped('app'), states: ['standby="true"', 'online="false"'] },
    [true],
  ],
  [
    'the nodes are still joining',
    { shown: stopped('app'), states: ['standby="true" pending="true"', 'standby="true"'], isBusy: true },
    [],
  ],
])('decides whether an outage is critical if %s', (_, cluster, blocks) => {
  expect(obstaclesIn({ resources, ...cluster }).map(obstacle => obstacle.blocks)).toEqual(blocks);
});

test.each([
  ['app runs nowhere', stopped('app')],
  ['app and other run nowhere', stopped('app') + stopped('other')],
])('says that %s', (effect, shown) => {
  expect(obstaclesIn({ resources, shown })).toMatchObject([{ effect }]);
});

test('counts the resources that wait for a stopped one', () => {
  const constraints = order('app', 'other') + order('app', 'web');
  const shown = stopped('app') + stopped('other') + stopped('web');
  expect(obstaclesIn({ resources: resources + service('web'), shown, constraints, besides: fails })).toMatchObject([
    { resources: ['app'], message: expect.stringMatching(/; 2 more resources wait for that$/) },
  ]);
});

test('waits for a clone that has just started, but not for another resource', () => {
  const start = `<lrm_rsc_op operation="start" last-rc-change="${now / 1000 - 10}"/>`;
  const status = `<node_state uname="n1"><lrm><lrm_resource id="other">${start}</lrm_resource></lrm></node_state>`;
  const beside = (other: string): unknown[] => obstaclesIn({ resources, status, shown: stopped('app') + other });
  expect(beside(`<clone id="all">${runs('other', 'n1')}</clone>`)).toEqual([]);
  expect(beside(runs('other', 'n1'))).toHaveLength(1);
});

test('reports a resource without a reason while a node is in standby', () => {
  const cluster: Cluster = { resources, shown: stopped('app'), states: ['', 'standby="true"'] };
  expect(obstaclesIn(cluster)).toMatchObject([{ code: 'resource-stopped', unserved: [['app']] }]);
});

test('does not count a resource whose stop has failed as stopped', () => {
  const shown = runs('app', 'n1').replace('active=', 'failed="true" blocked="true" active=');
  const [blocked] = obstaclesIn({ resources, shown, besides: failures('app_stop_0', ['n1']) });
  expect(blocked?.effect).toBe('app has failed and may still run on n1');
  expect(blocked?.resources).toBeUndefined();
});

const ticket = '<rsc_ticket id="t" ticket="site" rsc="all" rsc-role="Promoted"/>';

test.each<[string, Partial<Cluster>, string[]]>([
  ['nothing depends on it', {}, ['db has no primary']],
  ['pacemaker is busy', { isBusy: true }, ['db has no primary yet']],
  ['promoted-max is 0', { resources: clone('all', service('db'), { 'promoted-max': '0' }) }, []],
  ['the site lacks its ticket', { constraints: ticket }, []],
])('judges a clone without a primary if %s', (_, more, effects) => {
  const shown = `<clone id="all">${runs('db', 'n1', 'Unpromoted')}</clone>`;
  const found = obstaclesIn({ resources: clone('all', service('db')), shown, ...more });
  expect(found.map(({ effect }) => effect)).toEqual(effects);
});
