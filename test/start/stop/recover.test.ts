import { expect, test } from 'vitest';
import { qdevice } from '../../../src/cluster/unit-names.ts';
import { listUnitsToRestart } from '../../../src/start/stop/recover.ts';
import { config } from '../../advice/support/node.ts';

test('an optional service is restarted alone, or together with a broken service before it', () => {
  const file = config('services: [corosync, corosync-qdevice, pacemaker, pcsd]');
  const trouble = (unit: string) => ({ unit, reason: '', stalled: false });
  expect(listUnitsToRestart(file, [trouble(qdevice)])).toEqual([qdevice]);
  expect(listUnitsToRestart(file, [trouble('corosync.service')])).toEqual([
    'corosync.service',
    qdevice,
    'pacemaker.service',
  ]);
});
