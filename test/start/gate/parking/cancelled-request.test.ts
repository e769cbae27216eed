import { expect, test, vi } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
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

test('a stop right before the repeated request wins', async () => {
  const node = await lateBy(60_000, { file: waitsForData('deadline: 10s\n') });
  await node.run('up');
  node.stores.put(await resolvePerBootPath('parking-daemons', node.ports), '');
  node.systemctl(10_500, 'start', startRequestedTarget);
  await node.pass(1000);

  const { systemd, host } = node.world;
  const prepareStart = systemd.prepareStart.bind(systemd);
  vi.spyOn(systemd, 'prepareStart').mockImplementationOnce(async (...parameters) => {
    const start = await prepareStart(...parameters);
    const send = async (): ReturnType<typeof start.send> => {
      systemd.administrator.stop(pacemaker);
      await host.clock.sleep(5, new AbortController().signal);
      return start.send();
    };
    return { ...start, send };
  });
  expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([3, []]);
});

test.each([
  { trigger: 'boot', code: 3, starts: 0 },
  { trigger: 'manual', code: 0, starts: 1 },
] as const)('after a cancelled request and then a conflict, a $trigger run ends with $code', async expected => {
  const rival = { name: 'maintenance.service', conflicts: [pacemaker] };
  const node = await lateBy(60_000, { file: waitsForData('deadline: 10s\n'), units: [rival] });
  await node.run('up');
  node.stores.put(await resolvePerBootPath('parking-daemons', node.ports), '');
  node.systemctl(10_500, 'start', startRequestedTarget);
  node.systemctl(11_000, 'start', rival.name);
  await node.pass(60_000);
  node.trigger = expected.trigger;
  expect([(await node.run('up')).code, node.startsOf(corosync).length]).toEqual([expected.code, expected.starts]);
});

test('a cancelled request is not repeated while a conflicting unit has a job', async () => {
  const slow = { name: 'slow.service', type: 'notify', starts: [{ takes: 20_000 }] } as const;
  const rival = { name: 'maintenance.service', conflicts: [pacemaker], wants: [slow.name], after: [slow.name] };
  const node = await lateBy(60_000, { file: waitsForData('deadline: 10s\n'), units: [rival, slow] });
  await node.run('up');
  node.stores.put(await resolvePerBootPath('parking-daemons', node.ports), '');
  node.systemctl(10_500, 'start', startRequestedTarget);
  node.systemctl(11_000, 'start', rival.name);
  await node.pass(2000);
  await node.run('up');
  expect(node.startsOf(corosync)).toEqual([]);
});
