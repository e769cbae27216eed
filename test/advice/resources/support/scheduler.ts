import { buildCrmSimulateCommand } from '../../../../src/cluster/pacemaker/crm-simulate.ts';
import type { VirtualCommands } from '../../../harnesses/simulation/commands.ts';
import { cibOf, crmMonOf, type Cluster } from './cluster.ts';

/** Lets the scheduler predict `before` for the cluster as it is, and `after` for the cluster without n1. */
export function predict(commands: VirtualCommands, before: Cluster, after: Partial<Cluster>): void {
  commands.answer(['cibadmin', '--query'], { stdout: cibOf(before) });
  commands.answer(['crm_node', '--name'], { stdout: 'n1\n' });
  for (const transitions of [1, 3]) {
    commands.answer(buildCrmSimulateCommand({ transitions }), { stdout: crmMonOf(before) });
    commands.answer(buildCrmSimulateCommand({ transitions, leaving: 'n1' }), {
      stdout: crmMonOf({ ...before, ...after }),
    });
  }
}
