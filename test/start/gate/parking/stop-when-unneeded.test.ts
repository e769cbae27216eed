import { expect, test } from 'vitest';
import { corosync } from '../../../../src/cluster/unit-names.ts';
import { findStopWhenUnneededUnits } from '../../../../src/start/gate/parking/stop-when-unneeded.ts';
import { rejoinGuardUnit } from '../../../../src/start/rejoin/crash-records.ts';
import { boot } from '../support/boot.ts';

test('finds the units with StopWhenUnneeded= that no active unit on the way keeps needed', async () => {
  const { ports } = await boot({
    daemons: { corosync: { wants: ['store.service', 'plain.service'] } },
    units: [
      { name: 'store.service', stopWhenUnneeded: true },
      { name: 'plain.service', wants: ['below.service'] },
      { name: 'below.service', stopWhenUnneeded: true },
    ],
  });
  expect(await findStopWhenUnneededUnits([corosync], ports)).toEqual(['store.service']);
});

test('leaves out the rejoin guard, which must stop as soon as corosync has died', async () => {
  const { ports } = await boot({
    daemons: { corosync: { wants: [rejoinGuardUnit] } },
    units: [{ name: rejoinGuardUnit, stopWhenUnneeded: true }],
  });
  expect(await findStopWhenUnneededUnits([corosync], ports)).toEqual([]);
});
