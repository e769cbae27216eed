import { expect, it } from 'vitest';
import { renderStatusMetrics } from '../../../../src/commands/status/output/json-and-metrics.ts';
import { fullDisk, stoppedResource, workingNode } from '../support/view.ts';

it('has a metric for the state, for each obstacle and for each resource that runs nowhere', () => {
  const obstacles = [fullDisk, { ...stoppedResource, resources: ['db', 'web'] }];
  const lines = renderStatusMetrics({ ...workingNode, obstacles }).split('\n');
  expect(lines.filter(line => /^[^#]/.test(line))).toEqual([
    'muster_node_health 1',
    'muster_node_state{state="ready"} 1',
    'muster_node_stopped_on_purpose 0',
    'muster_node_crashes_in_a_row 0',
    'muster_node_obstacle{code="disk-full"} 1',
    'muster_node_obstacle{code="resource-failed"} 1',
    'muster_node_resource_stopped{resource="db",code="resource-failed",command="pcs resource cleanup db"} 1',
    'muster_node_resource_stopped{resource="web",code="resource-failed",command="pcs resource cleanup db"} 1',
  ]);
});
