/** The node n1 of a running cluster of two, with its resources and their agents. */
import { cibPath } from '../../../../src/cluster/pacemaker/cib.ts';
import type { ScriptedAnswer } from '../../../harnesses/simulation/commands.ts';
import { avoids, group } from '../../../support/cib-configuration.ts';
import { bans, cibOf, crmMonOf, runs, type Cluster } from '../../resources/support/cluster.ts';
import { primitive } from '../../support/cib.ts';
import { forecastSetup, mergeSetups, type Setup } from './running-node.ts';

export const fs = primitive('fs', 'ocf:heartbeat:Filesystem', { device: '/dev/sdb', directory: '/srv' });
export const app = primitive('app', 'ocf:lab:Service');
export const appUnit = primitive('app', 'systemd:app');
export const appAgent = '/usr/lib/ocf/resource.d/lab/Service';

/** The resources form a group. They run on n2, unless `more` shows something else. */
export function site(resources: string, more: Partial<Cluster> = {}): Setup {
  const ids = [...resources.matchAll(/<primitive id="(\w+)"/g)].map(([, id = '']) => id);
  const cluster = { resources: group('all', resources), shown: runningOn('n2', ...ids), ...more };
  const agents = [...resources.matchAll(/provider="(\w+)" type="([\w-]+)"/g)];
  return together(programs(...agents.map(([, provider, type]) => `/usr/lib/ocf/resource.d/${provider}/${type}`)), {
    files: { [cibPath]: cibOf(cluster) },
    commands: {
      crm_mon: { stdout: crmMonOf(cluster) },
      cibadmin: { stdout: cibOf(cluster) },
      crm_node: { stdout: 'n1' },
    },
  });
}

export const runningOn = (node: string, ...ids: string[]): string => ids.map(id => runs(id, node)).join('');
/** The cluster has run here in this boot. */
export const clusterDown: Setup = {
  isDown: true,
  units: { 'corosync.service': { activeEnterAt: 1 }, 'pacemaker.service': { activeEnterAt: 1 } },
};
export const inStandby: Partial<Cluster> = { states: ['standby="true"', ''] };

export function avoiding(id: string, node: string): Partial<Cluster> {
  return { constraints: avoids(id, node), besides: bans([`${id}-avoids-${node}`, id, node]) };
}

export const file = (path: string, text = ''): Setup => ({ files: { [path]: text } });
export const unitFile = (text: string, name = 'app.service'): Setup => file(`/etc/systemd/system/${name}`, text);
export const mounted = (path: string): Setup => file('/proc/1/mountinfo', `1 1 0:1 / ${path} rw - ext4 /dev/sdb rw`);
export const validates = (answer: ScriptedAnswer): Setup => ({ commands: { '…--validate --resource app': answer } });

export function programs(...paths: string[]): Setup {
  return together(...paths.map(path => ({ ...file(path), modes: { [path]: 0o755 } })));
}

export function together(...setups: Setup[]): Setup {
  return setups.reduce((all, next) => ({ ...mergeSetups(all, next), modes: { ...all.modes, ...next.modes } }), {});
}

/** Returns the code of the first reason, `limit` for a start with a stated limit, or else the outcome. */
export async function verdictOn(...setups: Setup[]): Promise<string> {
  const { reasons, outcome, limits } = await forecastSetup(together(...setups));
  if (outcome === 'starts' && limits) return 'limit';
  return reasons[0]?.code ?? outcome;
}

export type Row = [title: string, verdict: string, ...setups: Setup[]];
