import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { unparkUnit } from '../../../../src/system/muster-units.ts';
import { SystemdError } from '../../../../src/system/systemd/systemd.ts';
import { failsAtFirst, lateBy, multiUser, startsOfAll, sync, waitsForData, type BootOptions } from '../support/boot.ts';
import { startOnExtraTime } from '../support/extra-time.ts';

const needsReload: BootOptions = {
  units: [{ name: 'route.service', type: 'oneshot', before: [corosync] }],
  daemons: { corosync: { requires: ['route.service'], wants: [unparkUnit] } },
};

test('a refused reload keeps neither the boot nor the cluster waiting', async () => {
  const node = await lateBy(200_000, needsReload);
  node.world.systemd.reload = () => Promise.reject(new SystemdError('systemd-late'));
  await node.run('up');
  expect(startsOfAll(node, [multiUser, pacemaker])).toEqual([[90_000], [200_300]]);
});

test.each([
  { refusals: 0, times: [3000] },
  { refusals: 1, times: [3000, 90_000] },
  { refusals: 2, times: [3000, 90_000, 200_000] },
])('after $refusals refusals, muster reloads at $times', async ({ refusals, times }) => {
  const node = await lateBy(200_000, needsReload);
  const { clock } = node.ports;
  const beganAt = clock.now();
  const asked = new Set<number>();
  const refusal = new SystemdError('systemd-refused', { purpose: 'reload its units', reason: 'rate limit' });
  node.world.systemd.reload = () =>
    asked.add(clock.now() - beganAt).size > refusals ? Promise.resolve() : Promise.reject(refusal);
  await node.run('up');
  expect([[...asked], node.startsOf(pacemaker)]).toEqual([times, [200_300]]);
});

test.each([
  { takes: 20_000, time: 20_000 },
  { takes: 130_000, time: 132_000 },
])('a service that lives on extra time for $takes ms postpones the reload to $time', async ({ takes, time }) => {
  const database = { ...sync, starts: [{ takes }] };
  const node = await lateBy(200_000, { ...needsReload, units: [...(needsReload.units ?? []), database] });
  const { systemd } = node.world;
  const { clock } = node.ports;
  const beganAt = clock.now();
  const reload = systemd.reload.bind(systemd);
  const times = new Set<number>();
  systemd.reload = () => {
    times.add(clock.now() - beganAt);
    return reload();
  };
  startOnExtraTime(node, sync);

  await node.run('up');
  expect([[...times], startsOfAll(node, [multiUser, pacemaker])]).toEqual([[time], [[90_000], [200_300]]]);
});

test('the job of a timer runs again after a service that has waited in a boot without parking', async () => {
  const [agent, job, timer] = ['agent.service', 'job.service', 'job.timer'];
  const node = await lateBy(60_000, {
    file: waitsForData('services: [corosync, pacemaker, { unit: agent, requires: [data] }]'),
    gated: [agent],
    enabled: [{ name: agent, after: [pacemaker] }],
    units: [
      { name: timer, initially: 'active' },
      { name: job, after: [agent], triggeredBy: [timer], ...failsAtFirst },
    ],
  });
  node.systemctl(30_000, 'start', job);
  expect((await node.run('up')).code).toBe(0);
  expect([node.world.systemd.activeUnits([job]), node.requests()]).toEqual([
    [job],
    expect.not.arrayContaining([expect.stringContaining('reload')]),
  ]);
});
