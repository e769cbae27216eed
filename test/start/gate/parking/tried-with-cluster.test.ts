import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { resolvePerBootPath } from '../../../../src/start/gate/parking/parked-list.ts';
import { afterBoot, failsAtFirst, follows, lateBy, multiUser, waitsForData } from '../support/boot.ts';

test('a unit that has failed with the cluster gets no start after a restart of pacemaker', async () => {
  const node = await lateBy(100_000, {
    file: waitsForData('services: [corosync, pacemaker, { unit: agent, requires: [data] }]'),
    enabled: [
      { ...follows, type: 'notify', ...failsAtFirst },
      { name: 'agent.service', after: [pacemaker] },
    ],
  });
  const record = await resolvePerBootPath('first-start', node.ports);
  const timeOf = async (unit: string): Promise<string> =>
    `${unit} ${(await node.ports.systemd.unit(unit)).activeEnterAt * 1000}\n`;
  node.at(10_000, async () => node.ports.files.write(record, `${await timeOf(corosync)}${await timeOf(pacemaker)}`));
  node.at(50_000, () => node.world.systemd.tryRestart(pacemaker));
  expect((await node.run('up')).code).toBe(0);
  expect([node.startsOf(pacemaker).length, node.startsOf(follows.name)]).toEqual([2, []]);
});

test.each([
  { agent: 'comes up later', starts: [{}], isRepeated: true },
  { agent: 'fails later', starts: [{ takes: 10, ends: { exitStatus: 1 } }], isRepeated: false },
])(
  'a failed unit after multi-user.target runs again if a service $agent: $isRepeated',
  async ({ starts, isRepeated }) => {
    const node = await lateBy(200_000, {
      file: waitsForData('services: [corosync, pacemaker, { unit: agent, requires: [data] }]'),
      enabled: [
        { ...afterBoot, type: 'notify', ...failsAtFirst },
        { name: 'agent.service', after: [pacemaker], starts },
      ],
    });
    await node.run('up');
    await node.pass(5000);
    expect(node.world.systemd.activeUnits([afterBoot.name])).toEqual(isRepeated ? [afterBoot.name] : []);
  },
);

test('the restart of an earlier unit does not repeat it', async () => {
  const node = await lateBy(0, {
    file: waitsForData('services: [corosync, pacemaker, slow]'),
    enabled: [
      follows,
      { ...afterBoot, type: 'notify', ...failsAtFirst },
      { name: 'slow.service', after: [pacemaker, multiUser], starts: [{ takes: 20_000 }] },
    ],
  });
  node.at(10_000, () => node.world.systemd.tryRestart(follows.name));
  await node.run('up');
  await node.pass(5000);
  expect([node.startsOf(follows.name).length, node.startsOf(afterBoot.name)]).toEqual([2, []]);
});

test.each([pacemaker, multiUser])('a retry of an earlier service does not repeat a job after %s', async earlier => {
  const prepare = 'prepare.service';
  const node = await lateBy(0, {
    file: waitsForData('services: [corosync, pacemaker, prepare]'),
    enabled: [
      { name: prepare, after: [pacemaker], ...failsAtFirst },
      { name: 'import.service', after: [earlier, prepare], ...failsAtFirst },
    ],
  });
  await node.run('up');
  await node.pass(5000);
  expect(node.world.systemd.activeUnits([prepare, 'import.service'])).toEqual([prepare]);
});
