import { expect, test } from 'vitest';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import { boot } from '../../gate/support/boot.ts';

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

test.each([`${optional}, corosync, pacemaker`, `corosync, ${optional}, pacemaker`])(
  'with %s, a job ahead of the optional service costs one deadline',
  async services => {
    const minutes = (await bootWithEndlessJob(services)).map(time => Math.floor(time / 60_000));
    expect(minutes).toEqual([10, 10]);
  },
);

test('corosync does not start alone if systemd orders pacemaker after that service', async () => {
  expect(await bootWithEndlessJob(`${optional}, corosync, pacemaker`, [pacemaker])).toEqual([]);
});
