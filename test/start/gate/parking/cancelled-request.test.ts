import { expect, test } from 'vitest';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import { resolvePerBootPath } from '../../../../src/start/gate/parking/parked-list.ts';
import { startRequestedTarget } from '../../../../src/system/muster-units.ts';
import { lateBy, waitsForData } from '../support/boot.ts';

test.each([
  { wasKilled: true, isRequested: true, startsAt: 11_300 },
  { wasKilled: true, isRequested: false, startsAt: 60_300 },
  { wasKilled: false, isRequested: true, startsAt: 60_300 },
])(
  'killed while parking: $wasKilled, requested: $isRequested; pacemaker starts at $startsAt',
  async ({ wasKilled, isRequested, startsAt }) => {
    const node = await lateBy(60_000, { file: waitsForData('deadline: 10s\n') });
    await node.run('up');
    const flagPath = await resolvePerBootPath('parking-daemons', node.ports);
    if (wasKilled) node.stores.put(flagPath, '');
    if (isRequested) node.systemctl(10_500, 'start', startRequestedTarget);
    await node.pass(1000);
    await node.run('up');
    expect(node.startsOf(pacemaker)).toEqual([startsAt]);
    expect(await node.ports.files.read(flagPath)).toBeUndefined();
  },
);
