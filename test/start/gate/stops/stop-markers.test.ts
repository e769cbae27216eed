import { expect, test } from 'vitest';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import { stopMarkerName } from '../../../../src/start/gate/stops/stop-markers.ts';
import { follows, lateBy, needs, startsOfAll, waitsForData } from '../support/boot.ts';

const part = { ...follows, name: 'part.service', partOf: [follows.name] };
const enabled = [follows, part, needs];
const names = enabled.map(({ name }) => name);

test('a parked unit that is stopped between two invocations stays down with its part', async () => {
  const node = await lateBy(60_000, { file: waitsForData('deadline: 10s\n'), enabled });
  await node.run('up');
  node.systemctl(10_500, 'stop', follows.name);
  await node.pass(1000);
  expect((await node.run('status')).out).toContain(`systemctl start ${part.name} ${follows.name}`);
  await node.run('up');
  expect(startsOfAll(node, names)).toEqual([[], [], [60_300]]);
});

test('a short wait leaves no stop marker, and costs no reload', async () => {
  const node = await lateBy(1000, { enabled });
  await node.run('up');
  expect(node.world.systemd.activeUnits(names.map(stopMarkerName))).toEqual([]);
  expect(node.world.systemd.requests.map(({ method }) => method)).not.toContain('reload');
});

test('a stop and a start of a parked unit keep no other one down', async () => {
  const node = await lateBy(200_000, { enabled });
  node.systemctl(100_000, 'stop', follows.name);
  node.systemctl(101_000, 'start', follows.name);
  await node.run('up');
  expect(node.startsOf(part.name)).toEqual([200_300]);
});

test('a stop of the cluster in the middle of parking drops no unit', async () => {
  const node = await lateBy(200_000, { enabled: [needs] });
  const { systemd } = node.world;
  const stopAlone = systemd.stopAlone.bind(systemd);
  systemd.stopAlone = unit => {
    if (unit === needs.name) systemd.administrator.stop(pacemaker);
    return stopAlone(unit);
  };
  expect((await node.run('up')).code).toBe(3);
  node.trigger = 'manual';
  await node.run('up');
  expect(node.startsOf(needs.name)).toEqual([200_300]);
});
