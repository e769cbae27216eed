import { expect, test } from 'vitest';
import { crmMonCommand } from '../../../src/cluster/crm-mon.ts';
import { stoppedResources } from '../../../src/diagnose/resources/stopped-resources.ts';
import type { Ports } from '../../../src/ports.ts';
import { createVirtualHost } from '../../harnesses/simulation/host.ts';
import { service } from '../../support/cib-configuration.ts';
import { cibOf, crmMonOf, failures, obstaclesIn, runs, stopped, viewOf, type Cluster } from './support/cluster.ts';

const resources = service('app') + service('other');

async function ask(first: Cluster, then = first) {
  const host = createVirtualHost();
  host.commands.answer(['cibadmin', '--query'], { stdout: cibOf(first) });
  host.commands.answer(['crmadmin', '--status', 'n1'], { stdout: 'Controller on n1 in state S_IDLE: ok' });
  host.commands.answer(crmMonCommand, { stdout: crmMonOf(then) });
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
