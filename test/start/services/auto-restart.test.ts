/** Boots in which systemd's Restart= outlasts the attempts of muster. */
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import type { StartScript, VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { boot, lateBy, runRepeatedly, waitsForData, type Boot } from '../gate/support/boot.ts';

const fails: StartScript = { takes: 10, ends: { exitStatus: 1 } };
const failsTimes = (count: number): StartScript[] => [...Array.from({ length: count }, () => fails), {}];
const login: VirtualUnit = { name: 'login.service', restartAfter: 20_000, starts: failsTimes(6) };
const daemons = [corosync, pacemaker];

function bootWith(unit: VirtualUnit, entry = 'login'): Promise<Boot> {
  return boot({ file: `version: 1\nservices: [${entry}, corosync, pacemaker]`, enabled: [unit], gated: [unit.name] });
}

async function readCodeAndDaemons(node: Boot): Promise<[number, readonly string[]]> {
  const { code } = await node.run('up');
  return [code, node.world.systemd.activeUnits(daemons)];
}

describe('a service before the daemons', () => {
  test.each(['notify', 'oneshot'] as const)('of Type=%s brings the cluster up at its seventh start', async type => {
    const node = await bootWith({ ...login, type });
    expect(await readCodeAndDaemons(node)).toEqual([0, daemons]);
    expect(node.startsOf(corosync)[0]).toBeGreaterThan(4 * 20_000);
  });

  test('ends the run with 124 at the deadline, and the next run goes on', async () => {
    const node = await bootWith({ ...login, starts: failsTimes(40) });
    const { code, err } = await node.run('up');
    expect([code, err]).toEqual([124, expect.stringContaining('systemd keeps starting it again (Restart=)')]);
    expect(await readCodeAndDaemons(node)).toEqual([0, daemons]);
  });

  test('is given up once it has reached its start limit', async () => {
    const node = await bootWith({ ...login, startLimit: { burst: 2, interval: 600_000 } });
    expect(await readCodeAndDaemons(node)).toEqual([1, []]);
  });

  test('does not delay the end of a run whose cluster somebody has stopped', async () => {
    const node = await bootWith({ ...login, starts: [fails] });
    node.systemctl(200_000, 'stop', pacemaker);
    expect(await readCodeAndDaemons(node)).toEqual([3, []]);
    expect(node.ports.clock.now()).toBeLessThan(210_000);
  });

  test('keeps neither the lock nor a later service once somebody has started the cluster', async () => {
    const app = { name: 'app.service', after: [pacemaker] };
    const file = 'version: 1\nservices: [login, corosync, pacemaker, app]';
    const node = await boot({ file, enabled: [{ ...login, starts: [fails] }, app], gated: [login.name, app.name] });
    node.systemctl(200_000, 'start', pacemaker);
    expect(await readCodeAndDaemons(node)).toEqual([1, daemons]);
    expect(node.startsOf(app.name)[0]).toBeLessThan(210_000);
  });

  test('is not waited for if it is optional', async () => {
    const node = await bootWith({ ...login, starts: [fails] }, '{ unit: login, required: false }');
    expect(await readCodeAndDaemons(node)).toEqual([0, daemons]);
    expect(node.startsOf(corosync)[0]).toBeLessThan(60_000);
  });

  test('fails a typed run after its attempts', async () => {
    const node = await bootWith(login);
    node.trigger = 'manual';
    expect(await readCodeAndDaemons(node)).toEqual([1, []]);
  });
});

test('a boot reports a failed pacemaker, but leaves corosync for the restart that brings it up', async () => {
  const node = await boot({ daemons: { pacemaker: { type: 'notify', restartAfter: 20_000, starts: failsTimes(8) } } });
  expect(await readCodeAndDaemons(node)).toEqual([1, [corosync]]);
  await node.pass(120_000);
  expect(node.world.systemd.activeUnits(daemons)).toEqual(daemons);
});

test.each([10, 25_000])('a restart of pacemaker that takes %d ms lets a late start go on', async takes => {
  const app = { name: 'app.service', after: [pacemaker] };
  const node = await lateBy(200_000, {
    file: waitsForData('services: [corosync, pacemaker, app]'),
    enabled: [app],
    gated: [app.name],
    daemons: { pacemaker: { type: 'notify', restartAfter: 20_000, starts: [fails, fails, fails, { takes }] } },
  });
  expect([await readCodeAndDaemons(node), node.startsOf(app.name).length]).toEqual([[0, daemons], 1]);
});

describe('a daemon that crashes before the turn of a later service', () => {
  const app = { name: 'app.service', after: [pacemaker] };
  const crashesAfter = (after: number): StartScript[] => [{ dies: { after, exitStatus: 1 } }, {}];

  function bootWithCrashOfCorosync(pacemakerUnit: Partial<VirtualUnit>): Promise<Boot> {
    const file = waitsForData('services: [corosync, pacemaker, { unit: app, requires: [data] }]');
    const crashing = { corosync: { starts: crashesAfter(20_000) }, pacemaker: pacemakerUnit };
    return lateBy(60_000, { file, enabled: [app], gated: [app.name], daemons: crashing });
  }

  test.each([
    { unit: 'that service', listed: [app.name] },
    { unit: 'a parked unit', listed: [] },
  ])('does not cost $unit its start if an earlier service fails in that second', async ({ listed }) => {
    const client = { name: 'client.service', after: [pacemaker], starts: [{ ...fails, takes: 600 }] };
    const node = await lateBy(120_000, {
      file: waitsForData(`services: [corosync, pacemaker, { unit: client, attempts: 1 }, ${listed.join()}]`),
      enabled: [client, app],
      gated: [client.name, ...listed],
      daemons: { pacemaker: { restartAfter: 1000, starts: crashesAfter(500) } },
    });
    expect([(await node.run('up')).code, (await node.run('up')).code]).toEqual([124, 1]);
    expect(node.startsOf(app.name)).toHaveLength(1);
  });

  test('does not end the wait for its requires if systemd brings the daemons back', async () => {
    const node = await bootWithCrashOfCorosync({ restartAfter: 1000, starts: crashesAfter(20_200) });
    expect((await node.run('up')).code).toBe(0);
    expect(node.startsOf(app.name)).toEqual([expect.toSatisfy((at: number) => at >= 60_000)]);
  });

  test('does not end the boot either if that wait has just timed out', async () => {
    const node = await lateBy(60_000, {
      file: `version: 1
prerequisites: { data: { path: /srv/data, timeout: 5s } }
services: [corosync, pacemaker, { unit: app, requires: [data] }]
stack: { settle: 10s }`,
      enabled: [app],
      gated: [app.name],
      daemons: {
        corosync: { starts: crashesAfter(8000) },
        pacemaker: { restartAfter: 1000, starts: crashesAfter(8200) },
      },
    });
    expect([(await node.run('up')).code, (await node.run('up')).code]).toEqual([124, 0]);
  });

  test('does not cost that service its start if the restart outlasts the run', async () => {
    const starts = [...crashesAfter(590_000).slice(0, 1), { takes: 400_000 }];
    const node = await lateBy(1_500_000, {
      file: waitsForData('services: [corosync, pacemaker, { unit: app, requires: [data] }]'),
      enabled: [app],
      gated: [app.name],
      daemons: { pacemaker: { restartAfter: 1000, timeoutStart: 600_000, starts } },
    });
    expect([(await runRepeatedly(node)).at(-1), node.startsOf(app.name).length]).toEqual([0, 1]);
  });

  test.each([
    { fate: 'stays down', pacemakerUnit: { starts: crashesAfter(20_200) } },
    { fate: 'goes on without corosync', pacemakerUnit: {} },
  ])('ends the boot if pacemaker $fate, because a further run would start the daemons', async ({ pacemakerUnit }) => {
    const node = await bootWithCrashOfCorosync(pacemakerUnit);
    expect([(await node.run('up')).code, node.startsOf(corosync).length]).toEqual([1, 1]);
  });
});
