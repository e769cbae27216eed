import { describe, expect, test } from 'vitest';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { lateBy, waitsForData } from './support/boot.ts';

const [tunnel, keys, spare, exporter] = ['tunnel.service', 'keys.service', 'spare.service', 'exporter.service'];
const file = waitsForData('services: [tunnel, corosync, pacemaker]');

test.each<{ what: string; rival: string; links: Partial<VirtualUnit>; active: string[] }>([
  { what: 'stops a unit that conflicts with it', rival: tunnel, links: {}, active: [tunnel] },
  { what: 'does so for its requirement', rival: keys, links: { requires: [keys] }, active: [tunnel, keys] },
  { what: 'does so without a later unit', rival: tunnel, links: { wants: [exporter] }, active: [tunnel] },
  { what: 'does not for that later unit', rival: exporter, links: { wants: [exporter] }, active: [tunnel, spare] },
])('a first service $what', async ({ rival, links, active }) => {
  const node = await lateBy(200_000, {
    file,
    enabled: [{ name: tunnel, ...links }],
    gated: [tunnel],
    units: [
      { name: keys, after: [tunnel] },
      { name: exporter, after: [pacemaker] },
      { name: spare, conflicts: [rival] },
    ],
  });
  node.systemctl(100_000, 'start', spare);
  await node.run('up');
  expect(node.world.systemd.activeUnits([tunnel, keys, spare, pacemaker])).toEqual([...active, pacemaker]);
});

describe('a request that leaves a dependency out, for a service that conflicts with a running unit', () => {
  const setup = { name: 'setup.service', type: 'oneshot' } as const;
  const old = { name: 'old.service', initially: 'active', stopTakes: 3000 } as const;
  const successor = {
    name: 'new.service',
    requires: [setup.name],
    conflicts: [old.name],
    after: [setup.name, old.name],
  };

  async function listRunningAfterBoot(services: string, units: readonly VirtualUnit[]): Promise<readonly string[]> {
    const file = waitsForData(`services: [${services}, corosync, pacemaker]`);
    const node = await lateBy(10_000, { file, enabled: [setup], units, gated: [successor.name] });
    await node.run('up');
    await node.pass(10_000);
    return node.world.systemd.activeUnits([successor.name, old.name]);
  }

  test.each(['masked', 'not-found'] as const)('stops nothing if a requirement is %s', async loadState => {
    const units = [old, { name: 'db.service', loadState }, { ...successor, requires: [setup.name, 'db.service'] }];
    expect(await listRunningAfterBoot('new', units)).toEqual([old.name]);
  });

  test.each([
    { reason: 'refuses a stop', services: 'new', other: { ...old, refuseManualStop: true } },
    { reason: 'is listed', services: '{ unit: old, required: false }, new', other: old },
  ])('ends that unit even if it $reason', async ({ services, other }) => {
    expect(await listRunningAfterBoot(services, [other, successor])).toEqual([successor.name]);
  });

  test('ends that unit if a masked requirement still runs', async () => {
    const db = { name: 'db.service', loadState: 'masked', initially: 'active' } as const;
    const units = [old, db, { ...successor, requires: [setup.name, db.name] }];
    expect(await listRunningAfterBoot('new', units)).toEqual([successor.name]);
  });

  test('waits for the stop of that unit in a typed run', async () => {
    const helper = { name: 'helper.service' };
    const services = '{ unit: helper, required: false }, { unit: new, required: false }, corosync, pacemaker';
    const units = [old, { ...successor, requires: [], wants: [helper.name] }];
    const options = { enabled: [helper], units, gated: [successor.name, helper.name] };
    const node = await lateBy(10_000, { file: waitsForData(`services: [${services}]`), ...options });
    const { systemd, host } = node.world;
    const stop = systemd.stopReplacingJobs.bind(systemd);
    systemd.stopReplacingJobs = unit => host.clock.sleep(2, new AbortController().signal).then(() => stop(unit));
    await node.pass(1000);
    node.trigger = 'manual';
    node.systemctl(7000, 'stop', helper.name);
    await node.run('up');
    expect(node.startsOf(successor.name)[0]).toBeGreaterThanOrEqual(10_000 + old.stopTakes);
  });
});

test('a finished oneshot that conflicts with a listed service does not run again for a later one', async () => {
  const db = { name: 'db.service' };
  const setup = { name: 'setup.service', type: 'oneshot', conflicts: [db.name], before: [db.name] } as const;
  const app = { name: 'app.service', requires: [setup.name], after: [setup.name] };
  const services = waitsForData('services: [setup, db, app, corosync, pacemaker]');
  const node = await lateBy(10_000, {
    file: services,
    units: [setup, db, app],
    gated: [setup.name, db.name, app.name],
  });
  expect([(await node.run('up')).code, node.world.systemd.activeUnits([db.name])]).toEqual([0, [db.name]]);
});
