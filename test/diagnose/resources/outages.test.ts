import { expect, test } from 'vitest';
import { crmMonCommand } from '../../../src/cluster/crm-mon.ts';
import { stoppedResources } from '../../../src/diagnose/resources/outages.ts';
import type { Ports } from '../../../src/ports.ts';
import { createVirtualHost } from '../../harnesses/simulation/host.ts';
import { order, service } from '../../support/cib-configuration.ts';
import { cibOf, crmMonOf, failures, now, obstaclesIn, runs, stopped, viewOf, type Cluster } from './support/cluster.ts';

const resources = service('app') + service('other');

async function ask(first: Cluster, then = first, failing?: readonly string[]) {
  const host = createVirtualHost();
  host.commands.answer(['cibadmin', '--query'], { stdout: cibOf(first) });
  host.commands.answer(['crmadmin', '--status', 'n1'], { stdout: 'Controller on n1 in state S_IDLE: ok' });
  host.commands.answer(crmMonCommand, { stdout: crmMonOf(then) });
  if (failing) host.commands.answer(failing, { exitCode: 102 });
  const ports: Pick<Ports, 'commands' | 'clock'> = host;
  const obstacles = await host.clock.run(stoppedResources(viewOf(first), ports, new AbortController().signal));
  return { codes: obstacles.map(({ code }) => code), calls: host.commands.calls };
}

test('asks nothing while every resource runs or is disabled', async () => {
  const shown = runs('app', 'n1') + stopped('other', 'target_role="Stopped"');
  expect(await ask({ resources, shown })).toEqual({ codes: [], calls: [] });
});

test('reports a resource that is still stopped after the DC was idle', async () => {
  expect((await ask({ resources, shown: stopped('app') })).codes).toEqual(['resource-stopped']);
});

test('is silent if the DC is idle because it has just started the resource', async () => {
  expect((await ask({ resources, shown: stopped('app') }, { shown: runs('app', 'n1') })).codes).toEqual([]);
});

test('does not trust an idle DC for a resource that has stopped since', async () => {
  const then = { shown: runs('app', 'n1') + stopped('other') };
  expect((await ask({ resources, shown: stopped('app') + runs('other', 'n1') }, then)).codes).toEqual([]);
});

const fails = failures('app_start_0', ['n1', 'n2']);
const fenced = { properties: { 'stonith-enabled': 'true' } };

test.each<[string, Cluster, boolean[]]>([
  ['nothing else runs', { shown: stopped('app'), besides: fails }, [true]],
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
])('whether it is critical if %s', (_, cluster, blocks) => {
  expect(obstaclesIn({ resources, ...cluster }).map(one => one.blocks)).toEqual(blocks);
});

test.each([[['cibadmin', '--query']], [crmMonCommand]])('is silent if %j fails meanwhile', async failing => {
  const cluster = { resources, shown: stopped('app') };
  expect((await ask(cluster, cluster, failing)).codes).toEqual([]);
});

test('does not run crm_mon again if it has nothing to report', async () => {
  const { codes, calls } = await ask({ resources, shown: stopped('app'), states: ['', 'standby="true"'] });
  expect(codes).toEqual([]);
  expect(calls).not.toContain(crmMonCommand.join(' '));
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
