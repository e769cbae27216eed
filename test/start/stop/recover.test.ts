import { expect, test } from 'vitest';
import { qdevice } from '../../../src/cluster/unit-names.ts';
import { listUnitsToRestart } from '../../../src/start/stop/recover.ts';
import { config } from '../../advice/support/node.ts';

const broken = (unit: string, ...units: string[]) => ({
  troubles: [{ unit, reason: '', stalled: false }],
  neededByResources: { units, needCorosync: false },
});

test('an optional service is restarted alone, or together with a broken service before it', () => {
  const file = config('services: [corosync, corosync-qdevice, pacemaker, pcsd]');
  expect(listUnitsToRestart(file, broken(qdevice))).toEqual([qdevice]);
  expect(listUnitsToRestart(file, broken('corosync.service'))).toEqual([
    'corosync.service',
    qdevice,
    'pacemaker.service',
  ]);
});

test('a service that a resource needs is restarted only if it is broken itself', () => {
  const file = config('services: [corosync, pacemaker, exporter, helper, agent]');
  const [exporter, helper, agent] = ['exporter.service', 'helper.service', 'agent.service'] as const;
  expect(listUnitsToRestart(file, broken(exporter, helper))).toEqual([exporter, agent]);
  expect(listUnitsToRestart(file, broken(helper, helper))).toEqual([helper, agent]);
});
