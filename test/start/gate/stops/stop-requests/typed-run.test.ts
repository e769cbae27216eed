import { expect, test } from 'vitest';
import { corosync } from '../../../../../src/cluster/unit-names.ts';
import { musterServiceUnit } from '../../../../../src/system/muster-units.ts';
import { delayQueries, lateBy } from '../../support/boot.ts';

test('a stop of muster.service and the cluster holds a typed run that has only just taken over', async () => {
  // systemd keeps the times of an enabled unit, because a target refers to it.
  const node = await lateBy(20_000, {
    units: [{ name: 'site.target', initially: 'active', wants: [musterServiceUnit] }],
  });
  node.trigger = 'manual';
  const run = await node.begin('up');
  delayQueries(node, 100);
  node.systemctl(1, 'stop', musterServiceUnit, corosync);
  expect([(await run.end()).code, node.startsOf(corosync)]).toEqual([3, []]);
});
