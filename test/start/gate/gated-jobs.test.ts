import { expect, test, vi } from 'vitest';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import { lateBy, needs, startsOfAll, waitsForData } from '../gate/support/boot.ts';

test('with nothing to wait for, muster reads the jobs behind the gate once', async () => {
  const node = await lateBy(0);
  const jobsAfter = vi.spyOn(node.world.systemd, 'jobsAfter');
  await node.run('up');
  const asked = jobsAfter.mock.calls.flat();
  expect(asked).toEqual([...new Set(asked)]);
});

test('a request that parking has cancelled still starts the cluster', async () => {
  const node = await lateBy(60_000, { file: waitsForData('bootWait: 3s\n'), enabled: [needs] });
  const { systemd } = node.world;
  const stopAlone = systemd.stopAlone.bind(systemd);
  systemd.stopAlone = unit => {
    if (unit === pacemaker) systemd.administrator.start(pacemaker);
    return stopAlone(unit);
  };
  await node.run('up');
  expect(startsOfAll(node, [pacemaker, needs.name])).toEqual([[3300], [3300]]);
});
