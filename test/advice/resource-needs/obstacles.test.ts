import { expect, it } from 'vitest';
import { explainMissingOrLateUnits } from '../../../src/advice/resource-needs/obstacles.ts';
import { buildClusterSnapshot } from '../../../src/advice/resources/snapshot.ts';
import { parseLiveCib } from '../../../src/cluster/pacemaker/live-cib.ts';
import type { ClusterObstacle } from '../../../src/lib/messages/findings/findings.ts';
import type { UnitDetails } from '../../../src/system/systemd/systemd.ts';
import { avoids, order, service } from '../../support/cib-configuration.ts';
import { plainService, plainUnit } from '../../support/unit-details.ts';
import {
  bans,
  cibOf,
  failures,
  obstaclesIn,
  runs,
  stopped,
  viewOf,
  type Cluster,
} from '../resources/support/cluster.ts';
import { config } from '../support/node.ts';

interface Case extends Partial<Cluster> {
  readonly unit?: Partial<UnitDetails>;
  /** Pacemaker starts at 10 s. */
  readonly failedAt?: number;
  readonly file?: string;
  readonly requiredBy?: readonly string[];
}

function explain({
  unit = { activeState: 'failed' },
  failedAt,
  file = '',
  requiredBy = ['app'],
  ...changes
}: Case): ClusterObstacle[] {
  const cluster = { resources: service('app'), shown: runs('app', 'n2'), ...changes };
  const need = { unit: { ...plainUnit('helper.service'), ...unit }, mount: undefined, resources: ['app'], requiredBy };
  return explainMissingOrLateUnits([need], {
    snapshot: buildClusterSnapshot(viewOf(cluster), parseLiveCib(cibOf(cluster))!),
    name: 'n1',
    realNames: new Map(['helper.service', 'alias.service'].map(name => [name, 'helper.service'])),
    config: config(file),
    source: { file: 'muster.yaml', text: file },
    obstacles: obstaclesIn(cluster),
    startedAt: 10_000,
    failedStarts: failedAt === undefined ? [] : [{ resource: 'app', node: 'n1', at: failedAt }],
  });
}

const late = { activeState: 'active', activeEnterAt: 30_000 } as const;
const oneshot = plainService({ type: 'oneshot' });
const off = 'target_role="Stopped"';
const listed = 'prerequisites: [helper]';

it.each<[string, Case]>([
  ['a late unit that did no harm', { unit: late }],
  ['a failure after the unit came', { unit: late, failedAt: 31_000 }],
  ['a unit that was restarted after the failure', { unit: { ...late, activeExitAt: 29_000 }, failedAt: 15_000 }],
  ['a late unit that the file has now', { unit: late, failedAt: 15_000, file: listed }],
  ['a finished oneshot', { unit: { service: oneshot, inactiveEnterAt: 5000 } }],
  ['a service on demand', { unit: { triggeredBy: ['helper.socket'] } }],
  ['a failed unit that only comes first', { requiredBy: [], failedAt: 15_000 }],
  ['a disabled resource', { shown: stopped('app', off) }],
  ['a resource after a disabled one', { shown: stopped('app') + stopped('db', off), constraints: order('db', 'app') }],
  ['a resource of other nodes', { constraints: avoids('app', 'n1', 'l'), besides: bans(['l', 'app', 'n1']) }],
  ['a node in standby', { states: ['standby="true"', ''] }],
])('raises no alarm for %s', (_, changes) => {
  expect(explain(changes)).toEqual([]);
});

it.each<[string, Case]>([
  ['dependency-missing', {}],
  ['dependency-late', { unit: late, failedAt: 15_000 }],
  ['dependency-late', { unit: { service: oneshot, inactiveExitAt: 1000, inactiveEnterAt: 30_000 }, failedAt: 15_000 }],
])('prints the line with %s', (code, changes) => {
  const line = '`helper: { unit: helper.service, start: true, timeout: 2min, required: false }`';
  expect(explain(changes)).toMatchObject([{ code, remedy: expect.stringContaining(line) }]);
});

it.each<[string, Case]>([
  ['the file has an alias of it', { file: 'prerequisites: [alias]' }],
  ['the file has it', { file: listed }],
  ['the unit failed long after the boot', { unit: { activeState: 'failed', activeExitAt: 900_000 } }],
])('prints no line if %s', (_, changes) => {
  expect(explain(changes)).toMatchObject([{ remedy: expect.not.stringContaining('timeout') }]);
});

it('chooses a name that the file does not have', () => {
  expect(explain({ file: 'prerequisites:\n  helper: other.service' })[0]?.remedy).toContain('`helper-2: {');
});

it('keeps the code of the failure, shortens its advice, and names the resource once', () => {
  expect(explain({ besides: failures('app_start_0', ['n1']), failedAt: 15_000 })).toMatchObject([
    { code: 'dependency-missing', notHere: [] },
    { code: 'resource-not-here', notHere: [['app']], remedy: 'let pacemaker try again: pcs resource cleanup app' },
  ]);
});
