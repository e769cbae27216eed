import { expect, test } from 'vitest';
import { checkClusterResources } from '../../../src/advice/resources/check-resources.ts';
import { crmMonCommand } from '../../../src/cluster/pacemaker/crm-mon.ts';
import type { UnitState } from '../../../src/system/systemd/systemd.ts';
import { createVirtualHost } from '../../harnesses/simulation/host.ts';
import { service } from '../../support/cib-configuration.ts';
import { fakeSystemd } from '../support/fake-systemd.ts';
import { cibOf, crmMonOf, runs, stopped, viewOf, type Cluster } from './support/cluster.ts';

const resources = service('app') + service('other');
const systemd = fakeSystemd({ 'web.service': {}, 'masked.service': { loadState: 'masked' } });

async function ask(
  first: Cluster,
  then = first,
  failing?: readonly string[],
): Promise<Record<'codes' | 'calls', readonly string[]>> {
  const { commands, clock, files } = createVirtualHost();
  commands.answer(['cibadmin', '--query'], { stdout: cibOf(first) });
  commands.answer(['crmadmin', '--status', 'n1'], { stdout: 'Controller on n1 in state S_IDLE: ok' });
  commands.answer(crmMonCommand, { stdout: crmMonOf(then) });
  if (failing) commands.answer(failing, { exitCode: 102 });
  const list = (names: readonly string[]): Promise<UnitState[]> => Promise.all(names.map(name => systemd.unit(name)));
  const ports = { commands, clock, files, systemd: { list } };
  const { obstacles, failures = [] } = await clock.run(
    checkClusterResources({ view: viewOf(first), node: 'n1' }, ports, new AbortController().signal),
  );
  return {
    codes: [...obstacles.map(({ code }) => code), ...failures.flatMap(({ failure }) => failure ?? [])],
    calls: commands.calls,
  };
}

test('runs no tool while every resource runs or is disabled', async () => {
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

test.each([
  [['cibadmin', '--query'], ['cibadmin does not answer']],
  [crmMonCommand, []],
])('if %j fails meanwhile, reports %j', async (failing, codes) => {
  const cluster = { resources, shown: stopped('app') };
  expect((await ask(cluster, cluster, failing)).codes).toEqual(codes);
});

test('does not run crm_mon again if it has nothing to report', async () => {
  const constraints = '<rsc_ticket id="t" ticket="site" rsc="app"/>';
  const { codes, calls } = await ask({ resources, constraints, shown: stopped('app') });
  expect(codes).toEqual([]);
  expect(calls).not.toContain(crmMonCommand.join(' '));
});

test.each([
  ['web', []],
  ['absent', ['resource-not-here']],
  ['masked.service', ['resource-not-here']],
])('asks systemd about the unit %s of a resource that runs elsewhere', async (unit, codes) => {
  const shown = runs('app', 'n2').replace('ocf:lab:Service', `systemd:${unit}`);
  expect((await ask({ resources, shown })).codes).toEqual(codes);
});
