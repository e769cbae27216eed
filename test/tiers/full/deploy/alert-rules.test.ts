/** deploy/prometheus under promtool, fed with the metrics that muster prints. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { renderStatusMetrics } from '../../../../src/commands/status/output/json-and-metrics.ts';
import type { StatusView } from '../../../../src/commands/status/view.ts';
import { notRunning, stoppedResource, workingNode } from '../../../commands/status/support/view.ts';
import { run } from '../../../harnesses/lab/run.ts';
import { temporaryFolder } from '../../../system/host/support/temporary-folder.ts';

const promtool = join(process.env['MUSTER_LAB_CACHE'] ?? '/var/cache/muster-lab', 'promtool/usr/bin/promtool');
const rules = join(import.meta.dirname, '../../../../deploy/prometheus/muster.rules.yml');

type Series = Readonly<Record<'series' | 'values', string>>;

/** Returns five hours of the same status. */
function lasting(view: Partial<StatusView>): Series[] {
  const samples = renderStatusMetrics({ ...workingNode, ...view }).matchAll(/^(muster.*) (\d+)$/gm);
  return [...samples].map(([, series = '', value]) => ({ series, values: `${value}+0x300` }));
}

const healthy = { series: 'muster_node_health{instance="n1"}', values: '0+0x300' };
const vanished = { series: 'muster_node_health{instance="n2"}', values: '0 0 stale' };
const down = { daemons: [notRunning('corosync'), notRunning('pacemaker')] };
const stopped = lasting({ ...down, isStoppedOnPurpose: true });

test.each<[string, Series[], string, string[]]>([
  ['a sound node', lasting({}), '5h', []],
  ['a failed node', lasting(down), '5m', ['MusterNodeFailed']],
  ['maintenance', stopped, '3h', []],
  ['forgotten maintenance', stopped, '5h', ['MusterMaintenanceLasts']],
  [
    'a stopped resource',
    lasting({ obstacles: [stoppedResource] }),
    '20m',
    ['MusterNodeImpaired', 'MusterResourceStopped'],
  ],
  [
    'a fence loop',
    [healthy, { series: 'muster_node_crashes_in_a_row', values: '0 _x8 1 _x8 2 _x8' }],
    '25m',
    ['MusterFenceLoop'],
  ],
  ['metrics that have vanished', [healthy, vanished], '20m', ['MusterStateUnknown']],
  ['metrics that stay away', [healthy, vanished], '5h', ['MusterStateUnknown']],
  ['metrics that never came', [], '20m', ['MusterStateUnknown']],
  ['the gap of a reboot', [healthy, vanished], '8m', []],
  ['old crashes', lasting({ crashes: { count: 3, most: undefined } }), '1h', []],
  [
    'an old file',
    [healthy, { series: 'node_textfile_mtime_seconds{file="/a/muster-node.prom"}', values: '0+0x30' }],
    '20m',
    ['MusterStateUnknown'],
  ],
])('the alerts for %s', async (_, input_series, eval_time, alerts) => {
  const exp_samples = alerts.map(name => ({ labels: `{alertname="${name}"}`, value: 1 }));
  const promql_expr_test = [{ expr: 'max by (alertname) (ALERTS{alertstate="firing"})', eval_time, exp_samples }];
  const file = join(temporaryFolder(), 'test.yml');
  await writeFile(
    file,
    JSON.stringify({ rule_files: [rules], tests: [{ interval: '1m', input_series, promql_expr_test }] }),
  );

  const { exitCode, stdout, stderr } = await run([promtool, 'test', 'rules', file]);
  expect(exitCode, stdout + stderr).toBe(0);
});
