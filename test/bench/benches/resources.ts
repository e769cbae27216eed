import {
  findUnexpectedlyStoppedResources,
  groupResourceInstances,
} from '../../../src/advice/resources/resource-list.ts';
import { crmMonCommand, parseCrmMonOutput } from '../../../src/cluster/pacemaker/crm-mon.ts';
import type { LabNode } from '../../harnesses/lab/lab-node.ts';
import { Lab } from '../../harnesses/lab/lab.ts';
import { measureAlternately, type Bench } from '../bench.ts';
import { ratio } from '../figures.ts';
import { addStorage, cpuOfCheck, installMuster, runOn, site } from '../support/cluster-node.ts';

const cpu = 'cpu';
const many = 2000;
const cibFile = '/root/many.xml';

const agent = 'class="ocf" provider="pacemaker" type="Dummy"';

function historyOf(id: string, call: number): string {
  const key = `${call}:0:0:00000000-0000-0000-0000-000000000000`;
  const result = `operation="start" interval="0" call-id="${call}" rc-code="0" op-status="0" transition-key="${key}" transition-magic="0:0;${key}"`;
  return `<lrm_resource id="${id}" ${agent}><lrm_rsc_op id="${id}_last_0" ${result}/></lrm_resource>`;
}

/** The real crm_mon reads this file in the place of the cluster, because that would need many minutes to start so many. */
async function writeRunningResources(node: LabNode): Promise<void> {
  const ids = Array.from({ length: many }, (_, place) => `r${place}`);
  const resources = ids.map(id => `<primitive id="${id}" ${agent}/>`).join('');
  const histories = ids.map((id, place) => historyOf(id, place + 1)).join('');
  const live = await node.execChecked(['cibadmin', '--query']);
  const configured = live.replace('<resources/>', `<resources>${resources}</resources>`);
  await node.write(cibFile, configured.replace('<lrm_resources/>', `<lrm_resources>${histories}</lrm_resources>`));

  // muster passes no variables on to its tools.
  await node.execChecked(['mv', '/usr/sbin/crm_mon', '/root/crm_mon']);
  await node.write('/usr/sbin/crm_mon', `#!/bin/sh\nCIB_file=${cibFile} exec /root/crm_mon "$@"\n`, 0o755);
}

export const resources: Bench = {
  name: 'resources',
  title: `the search for stopped resources among ${many} that run, beside the whole status --check`,
  async run(scale) {
    await using lab = await Lab.create();
    const node = lab.node('n1');
    await addStorage(node, 0);
    await installMuster(node, false, site);
    await node.boot();
    await node.waitForBoot();
    await (await runOn(node, 'muster', 'up')).took();
    await writeRunningResources(node);

    const answer = await node.exec(crmMonCommand);
    const view = parseCrmMonOutput({ ...answer, spawnError: undefined });
    if ('reason' in view || view.resources.length !== many) throw new Error('crm_mon does not show the resources');
    const began = process.cpuUsage();
    if (findUnexpectedlyStoppedResources(groupResourceInstances(view), view).length > 0)
      throw new Error('some resources are stopped');
    // A check runs this code once, so only its first and slowest time counts.
    const { user, system } = process.cpuUsage(began);

    const turns = await measureAlternately(scale.runs(10), {
      check: async () => ({ [cpu]: await cpuOfCheck(node) }),
      search: () => Promise.resolve({ [cpu]: (user + system) / 1000 }),
    });
    const value = ratio(turns.of('search', cpu), turns.of('check', cpu));
    return { series: turns.all(), checks: [{ what: 'CPU time of the search', value, unit: 'times', atMost: 0.2 }] };
  },
};
