import { expect, test } from 'vitest';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import { boot } from '../gate/support/boot.ts';

const optional = '{ unit: setup, required: false }';

async function bootWithEndlessJob(services: string, before: readonly string[] = []): Promise<number[]> {
  const node = await boot({
    file: `version: 1\nservices: [${services}]\n`,
    enabled: [
      { name: 'peer.service', type: 'oneshot', starts: [{ takes: 7_200_000 }] },
      { name: 'setup.service', after: ['peer.service'], before },
    ],
    gated: ['setup.service'],
  });
  await node.run('up');
  return ['corosync.service', pacemaker].flatMap(unit => node.startsOf(unit));
}

const placeBeforePacemaker = (service: string): string[] => [
  `${service}, corosync, pacemaker`,
  `corosync, ${service}, pacemaker`,
];

test.each([optional, '{ unit: setup, evenIfHeld: true }'].flatMap(placeBeforePacemaker))(
  'with %s, a job ahead of that service costs one deadline',
  async services => {
    const minutes = (await bootWithEndlessJob(services)).map(time => Math.floor(time / 60_000));
    expect(minutes).toEqual([10, 10]);
  },
);

test('corosync does not start alone if systemd orders pacemaker after that service', async () => {
  expect(await bootWithEndlessJob(`${optional}, corosync, pacemaker`, [pacemaker])).toEqual([]);
});

const limited = '{ unit: setup, required: false, startTimeout: 40s }';

test.each(placeBeforePacemaker(limited))('with %s, it costs only the startTimeout', async services => {
  const seconds = (await bootWithEndlessJob(services)).map(time => Math.floor(time / 1000));
  expect(seconds).toEqual([40, 40]);
});

test('the attempts of such a service share that time if its dependency fails again and again', async () => {
  const nas = { name: 'nas.service', type: 'oneshot', starts: [{ takes: 35_000, ends: { exitStatus: 1 } }] } as const;
  const node = await boot({
    file: `version: 1\nservices: [${limited}, corosync, pacemaker]\n`,
    enabled: [{ name: 'setup.service', requires: [nas.name], after: [nas.name] }],
    units: [nas],
    gated: ['setup.service'],
  });
  await node.run('up');
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(85_000);
});

test('that time begins when no other job delays the cluster', async () => {
  const takes = (time: number) => ({ type: 'oneshot', starts: [{ takes: time }] }) as const;
  const node = await boot({
    file: `version: 1\nservices: [${limited}, corosync, pacemaker]\n`,
    enabled: [
      { name: 'link.service', before: ['corosync.service'], ...takes(45_000) },
      { name: 'nas.service', after: ['link.service'], ...takes(3000) },
      { name: 'setup.service', after: ['nas.service'] },
    ],
    gated: ['setup.service'],
  });
  expect((await node.run('up')).code).toBe(0);
  expect(node.startsOf('setup.service')[0]).toBeLessThanOrEqual(node.startsOf('corosync.service')[0] ?? 0);
});

test('a unit that keeps restarting does not renew that time', async () => {
  const failing = { restartAfter: 10_000, starts: [{ takes: 2000, ends: { exitStatus: 1 } }] };
  const node = await boot({
    file: `version: 1\nservices: [${limited}, corosync, pacemaker]\n`,
    enabled: [
      { name: 'peer.service', type: 'oneshot', starts: [{ takes: 7_200_000 }] },
      { name: 'setup.service', after: ['peer.service'] },
      { name: 'link.service', type: 'notify', before: ['corosync.service'], ...failing },
    ],
    gated: ['setup.service'],
  });
  await node.run('up');
  expect(node.startsOf('corosync.service')[0]).toBeLessThan(60_000);
});
