import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { musterServiceUnit } from '../../../src/system/muster-units.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { boot, sync, type Boot } from '../gate/support/boot.ts';

const drbd: VirtualUnit = { ...sync, name: 'drbd.service' };

const bootWith = (services: string): Promise<Boot> =>
  boot({ file: `version: 1\nservices: [${services}]`, enabled: [drbd], gated: [drbd.name] });

test.each([
  { services: 'drbd, corosync, pacemaker', codes: [0] },
  { services: 'corosync, pacemaker, drbd', codes: [124, 0] },
])('a boot waits for a service without a time limit in [$services]', async ({ services, codes }) => {
  const node = await bootWith(services);
  for (const code of codes) expect((await node.run('up')).code).toBe(code);
  expect([drbd.name, corosync, pacemaker].map(unit => node.startsOf(unit).length)).toEqual([1, 1, 1]);
});

test('a boot waits for a corosync whose start systemd has not ended', async () => {
  const node = await boot({
    file: 'version: 1',
    daemons: { corosync: { timeoutStart: Infinity, starts: [{ takes: 400_000 }] } },
  });
  expect([(await node.run('up')).code, node.startsOf(corosync)]).toEqual([0, [400_000]]);
});

test('an optional service delays the cluster by five minutes at most', async () => {
  const node = await bootWith('{ unit: drbd, required: false }, corosync, pacemaker');
  await node.run('up');
  expect(node.startsOf(corosync)).toEqual([300_300]);
});

test('a startTimeout still fails the run', async () => {
  const node = await bootWith('{ unit: drbd, startTimeout: 1min }, corosync, pacemaker');
  expect((await node.run('up')).code).toBe(1);
});

test('a typed run that has taken over from the boot waits as long as that would', async () => {
  const node = await bootWith('drbd, corosync, pacemaker');
  node.trigger = 'manual';
  expect([(await node.run('up')).code, node.startsOf(corosync)]).toEqual([0, [400_300]]);
});

test('any other typed run fails after five minutes', async () => {
  const node = await bootWith('drbd, corosync, pacemaker');
  node.systemctl(0, 'stop', musterServiceUnit);
  await node.pass(1000);
  node.trigger = 'manual';
  const { code, err } = await node.run('up');
  expect([code, err]).toEqual([1, expect.stringContaining('within 5min (it has no time limit of its own)')]);
});

test.each([
  { order: 'waits for it', before: [pacemaker], code: 0, active: [corosync, pacemaker] },
  { order: 'would not wait for it', before: [], code: 124, active: [] },
])('between the daemons, it gives $code if pacemaker $order', async ({ before, code, active }) => {
  const file = 'version: 1\nservices: [corosync, drbd, pacemaker]';
  const node = await boot({ file, enabled: [{ ...drbd, before }], gated: [drbd.name] });
  expect([(await node.run('up')).code, node.world.systemd.activeUnits([corosync, pacemaker])]).toEqual([code, active]);
});

test('a service of a file without daemons delays them by five minutes at most', async () => {
  const node = await bootWith('drbd');
  await node.run('up');
  await node.pass(1000);
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(310_000);
});

test('a wait without a limit ends even if the signal of the job is lost', async () => {
  const node = await bootWith('drbd, corosync, pacemaker');
  const { systemd } = node.world;
  const follow = systemd.follow.bind(systemd);
  systemd.follow = async unit => {
    const job = await follow(unit);
    return unit === drbd.name ? { ...job, ended: Promise.withResolvers<never>().promise } : job;
  };
  expect((await node.run('up')).code).toBe(0);
  expect(node.startsOf(corosync)[0]).toBeLessThan(430_000);
});

test.each([
  { verb: 'start', code: 1, active: [pacemaker, 'app.service'] },
  { verb: 'stop', code: 3, active: [] },
] as const)('a $verb of the cluster ends a wait beyond the usual limit', async ({ verb, code, active }) => {
  const app = { name: 'app.service', after: [pacemaker] };
  const node = await boot({
    file: 'version: 1\nservices: [drbd, corosync, pacemaker, app]',
    enabled: [drbd, app],
    gated: [drbd.name, app.name],
  });
  node.systemctl(350_000, verb, pacemaker);
  expect([(await node.run('up')).code, node.world.systemd.activeUnits([pacemaker, app.name])]).toEqual([code, active]);
  expect(node.ports.clock.now()).toBeLessThan(370_000);
});
