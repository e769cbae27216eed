import { describe, expect, test } from 'vitest';
import { pacemaker, pcsd } from '../../../src/cluster/unit-names.ts';
import { SystemdError } from '../../../src/system/systemd/systemd.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { boot } from '../gate/support/boot.ts';
import { fails, startsStore, store } from './support/store.ts';

describe('a unit that needs a service of the file', () => {
  const app: VirtualUnit = { name: 'app.service', after: [pacemaker] };
  const needs: VirtualUnit = { name: store, requires: [pacemaker], after: [pacemaker] };
  const file = startsStore('', 'services: [corosync, pacemaker, { unit: app, requires: [store] }]');

  test.each(['boot', 'manual'] as const)('starts once that service runs, in a %s run', async trigger => {
    const node = await boot({ file, units: [needs, app] });
    node.trigger = trigger;
    expect((await node.run('up')).code).toBe(0);
    expect(node.startsOf(app.name)[0]).toBeLessThan(10_000);
  });

  test('gets its retry under that service', async () => {
    const node = await boot({ file, enabled: [app, { ...needs, starts: [fails, {}] }], gated: [app.name] });
    await node.run('up');
    expect(node.startsOf(app.name)[0]).toBeLessThan(15_000);
  });

  test('does not undo a stop that comes just before its request', async () => {
    const node = await boot({ file, units: [{ ...needs, starts: [fails, {}] }, app] });
    const { systemd } = node.world;
    const resetFailed = systemd.resetFailed.bind(systemd);
    systemd.resetFailed = unit => {
      systemd.administrator.stop(pacemaker);
      return resetFailed(unit);
    };
    await node.run('up');
    await node.pass(10_000);
    expect(await systemd.list([pacemaker])).toMatchObject([{ activeState: 'inactive' }]);
    expect(node.startsOf(pacemaker)).toHaveLength(1);
  });

  test('lets the cluster start if that service is pcsd', async () => {
    const node = await boot({ file: startsStore(), units: [{ name: store, wants: [pcsd], after: [pcsd] }] });
    await node.run('up');
    expect(node.startsOf(pacemaker)[0]).toBeLessThan(10_000);
  });
});

test('the retries do not use up the start limit of the unit', async () => {
  const units = [{ name: store, startLimit: { burst: 3, interval: Infinity }, starts: [fails, fails, fails, {}] }];
  const node = await boot({ file: startsStore(), units });
  await node.run('up');
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(30_000);
});

test('the retries go on if systemd refuses to reset the unit', async () => {
  const node = await boot({ file: startsStore(), units: [{ name: store, starts: [fails, {}] }] });
  const denial = new SystemdError('systemd-refused', { purpose: 'reset', reason: 'Access denied' });
  node.world.systemd.resetFailed = () => Promise.reject(denial);
  await node.run('up');
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(10_000);
});

test('the retries go on after a refused one', async () => {
  const scan: VirtualUnit = { name: 'scan.service', type: 'oneshot' };
  const units = [{ name: store, requires: [scan.name], after: [scan.name], starts: [fails, {}] }, scan];
  const node = await boot({ file: startsStore(), units });
  const load = (unit: VirtualUnit) => (): void => {
    node.world.systemd.write(unit);
    node.world.systemd.daemonReload();
  };
  node.at(2000, load({ ...scan, loadState: 'masked' }));
  node.at(30_000, load(scan));
  await node.run('up');
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(45_000);
});

test('the cluster does not wait for the retries of an optional unit whose requirement fails', async () => {
  const fsck: VirtualUnit = { name: 'fsck.service', starts: [fails] };
  const units = [{ name: store, requires: [fsck.name], after: [fsck.name] }, fsck];
  const node = await boot({ file: startsStore(', required: false'), units });
  await node.run('up');
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(5000);
});

test('a masked requirement makes muster repeat no other dependency', async () => {
  const [scan, masked] = ['scan.service', 'masked.service'];
  const units: VirtualUnit[] = [
    { name: store, requires: [masked], wants: [scan, pacemaker], after: [scan, masked] },
    { name: scan, type: 'oneshot' },
    { name: masked, loadState: 'masked' },
  ];
  const node = await boot({ file: startsStore(), units });
  await node.run('up');
  expect(node.requests().filter(request => request.includes('scan'))).toHaveLength(1);
});
