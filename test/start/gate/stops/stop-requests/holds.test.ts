import { describe, expect, test } from 'vitest';
import { clusterDaemonUnits, corosync, pacemaker, pacemakerRemote } from '../../../../../src/cluster/unit-names.ts';
import { stopNotePath } from '../../../../../src/start/gate/stops/stop-notes.ts';
import {
  fallbackUnit,
  gateUnit,
  musterServiceUnit,
  musterWaitingTarget,
  oldDismissedStopPath,
} from '../../../../../src/system/muster-units.ts';
import { event } from '../../../support/needs.ts';
import { schedules, type Schedule } from '../../../support/schedule.ts';
import { bringsUp, onlyPcsd } from '../../../support/stories.ts';
import type { World } from '../../../support/world.ts';
import { lateBy, multiUser, needs, startsOfAll, withSbd } from '../../support/boot.ts';

/** As `pcs cluster stop` does, one after the other. */
const stopCluster = ({ systemd }: World) => {
  systemd.administrator.stop('pacemaker.service');
  systemd.administrator.stop('corosync.service');
};

const target = { name: musterWaitingTarget, partOf: clusterDaemonUnits };
/** muster.service has pulled the target in. */
const withTarget = (all: readonly Schedule[]) =>
  schedules(
    all.map(schedule => ({ ...schedule, units: [{ ...target, initially: 'active' }, ...(schedule.units ?? [])] })),
  );

describe('a cluster that somebody stops while a boot waits', () => {
  withTarget([
    {
      title: 'is not started in this boot',
      trigger: 'boot',
      needs: { a: event('met 5s') },
      happens: { '3s': stopCluster },
      comes: onlyPcsd('3s', 'held 3'),
      says: /^the cluster was stopped on this node/,
      advises: /^to start it: muster up$/,
    },
    {
      title: 'is started after a try-restart, as needrestart and package scripts do it',
      trigger: 'boot',
      needs: { a: event('met 5s') },
      happens: { '3s': ({ systemd }) => systemd.tryRestart('corosync.service') },
      comes: bringsUp('5s'),
    },
    {
      title: 'is not started where only pacemaker was stopped',
      trigger: 'boot',
      needs: { a: event('met 5s') },
      happens: { '3s': ({ systemd }) => systemd.administrator.stop('pacemaker.service') },
      comes: onlyPcsd('3s', 'held 3'),
    },
    {
      title: 'is started where a start of somebody came to nothing',
      trigger: 'boot',
      needs: { a: event('met 5s') },
      units: [{ name: 'san.service', starts: [{ takes: 100, ends: { exitStatus: 1 } }, { takes: 0 }] }],
      daemons: { corosync: { requires: ['san.service'], after: ['san.service'] } },
      happens: { '3s': ({ systemd }) => systemd.administrator.start('corosync.service') },
      comes: bringsUp('5s'),
    },
    {
      title: 'is started where a start of somebody failed at once',
      trigger: 'boot',
      needs: { a: event('met 5s') },
      daemons: { corosync: { starts: [{ takes: 0, ends: { exitStatus: 8 } }, { takes: 300 }] } },
      happens: { '3s': ({ systemd }) => systemd.administrator.start('corosync.service') },
      comes: bringsUp('5s'),
    },
    {
      title: 'is not started where corosync has failed before, either',
      trigger: 'boot',
      needs: { a: event('met 5s') },
      daemons: { corosync: { starts: [{ takes: 100, ends: { exitStatus: 8 } }] } },
      happens: { '2s': ({ systemd }) => systemd.administrator.start('corosync.service'), '3s': stopCluster },
      comes: onlyPcsd('3s', 'held 3'),
    },
    {
      title: 'is started by hand all the same',
      needs: { a: event('met 5s') },
      happens: { '3s': stopCluster },
      comes: bringsUp('5s'),
    },
  ]);

  schedules([
    {
      title: 'is not started either if an earlier run by hand has stopped corosync, and the target with it',
      trigger: 'boot',
      needs: { a: event('met 5s') },
      units: [target],
      happens: { '3s': stopCluster },
      comes: [`0s start ${musterWaitingTarget}`, ...onlyPcsd('3s', 'held 3')],
    },
  ]);
});

describe('a cluster that somebody has stopped while no run listened', () => {
  const start = (unit: string) => (world: World) => world.systemd.administrator.start(unit);
  /** One step a second, and muster begins at 4 s. */
  const after =
    (...steps: readonly ((world: World) => unknown)[]) =>
    async (world: World): Promise<void> => {
      for (const second of [0, 1, 2, 3]) {
        await world.host.clock.sleep(1000, new AbortController().signal);
        steps[second]?.(world);
      }
    };
  const boot = {
    trigger: 'boot',
    units: [{ name: fallbackUnit, after: [musterWaitingTarget] }],
    needs: { a: event('met 0s') },
  } as const;
  const stays = onlyPcsd('4s', 'held 3');
  const watch = start(fallbackUnit);
  const restartMuster = ({ systemd, host }: World): void => {
    systemd.administrator.stop(musterServiceUnit);
    host.clock.schedule(100, () => systemd.administrator.start(musterServiceUnit));
  };
  const nextAttempt = start(musterWaitingTarget);

  withTarget([
    { ...boot, title: 'is not started by the first invocation', earlier: after(watch, stopCluster), comes: stays },
    {
      ...boot,
      title: 'is not started by the next invocation',
      attempt: 2,
      restarts: 1,
      earlier: after(watch, stopCluster, nextAttempt),
      comes: stays,
    },
    {
      ...boot,
      title: 'is started if an earlier run has stopped it',
      attempt: 2,
      restarts: 1,
      stopsCountAfter: '2500ms',
      earlier: after(watch, stopCluster, nextAttempt),
      comes: bringsUp('4s'),
    },
    {
      ...boot,
      title: 'is started after `systemctl restart muster`',
      earlier: after(watch, stopCluster, nextAttempt),
      comes: bringsUp('4s'),
    },
    {
      ...boot,
      title: 'is started after a `systemctl restart muster` that follows an automatic restart',
      units: [
        ...boot.units,
        { name: musterServiceUnit, type: 'simple', initially: 'active' },
        { name: multiUser, initially: 'active', wants: [musterServiceUnit] },
      ],
      attempt: 2,
      earlier: after(stopCluster, nextAttempt, restartMuster),
      comes: bringsUp('4s'),
    },
    {
      ...boot,
      title: 'is started if somebody has started muster since, which then counts its invocations on',
      attempt: 2,
      earlier: after(stopCluster, watch, nextAttempt),
      comes: bringsUp('4s'),
    },
  ]);
});

describe.each([
  { phase: 'the boot waits', time: 10_000 },
  { phase: 'the jobs are parked', time: 100_000 },
])('when $phase', ({ time }) => {
  test.each([corosync, pacemaker])('a stop of %s holds the node, and multi-user.target is reached', async unit => {
    const node = await lateBy(200_000, withSbd);
    node.systemctl(time, 'stop', unit);
    expect((await node.run('up')).code).toBe(3);
    expect(startsOfAll(node, [corosync, multiUser])).toEqual([[], [Math.min(time, 90_000)]]);
  });

  test('a stop of a daemon that this node does not use is no stop request, but the next stop is', async () => {
    const node = await lateBy(200_000, { units: [{ name: pacemakerRemote }] });
    node.systemctl(time, 'stop', pacemakerRemote);
    node.systemctl(time + 5000, 'stop', pacemakerRemote, pacemaker);
    expect([(await node.run('up')).code, node.world.host.clock.now()]).toEqual([3, time + 5200]);
  });

  test.each([
    { by: "pacemaker's package", status: 'reinstreq half-installed', units: [pacemaker], code: 0 },
    { by: 'its unpacked package', status: 'ok unpacked', units: [pacemaker], code: 0 },
    { by: 'a person', status: 'ok installed', units: [pacemaker], code: 3 },
    { by: 'pcs during an upgrade', status: 'ok unpacked', units: [pacemaker, corosync], code: 3 },
  ])('a stop by $by ends the run with $code', async ({ status, units, code }) => {
    const node = await lateBy(200_000);
    node.world.host.commands.answer(['dpkg-query', '--status', 'pacemaker'], { stdout: `Status: install ${status}\n` });
    node.systemctl(time, 'stop', ...units);
    expect((await node.run('up')).code).toBe(code);
  });

  test('a start right after a stop wins, and brings back the unit that has lost its job', async () => {
    const node = await lateBy(200_000, { enabled: [needs] });
    node.world.systemd.delaySignals(5);
    node.systemctl(time + 100, 'stop', pacemaker);
    node.systemctl(time + 101, 'start', pacemaker);
    expect((await node.run('up')).code).toBe(0);
    expect(
      startsOfAll(node, [pacemaker, needs.name])
        .flat()
        .filter(at => at < time + 1000),
    ).toHaveLength(2);
  });
});

test('a later stop counts even if the fallback was killed while it parked', async () => {
  const node = await lateBy(200_000);
  node.stores.put(oldDismissedStopPath, 'Infinity\n');
  node.systemctl(100_000, 'stop', corosync);
  expect((await node.run('up')).code).toBe(3);
});

test('the stops with which the fallback parks the jobs are no stop request', async () => {
  const node = await lateBy(60_000);
  node.at(9999, () => node.stores.put(oldDismissedStopPath, 'Infinity\n'));
  node.systemctl(10_000, 'stop', corosync);
  expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([0, [60_300]]);
});

describe('before muster runs', () => {
  test.each([
    { when: 'while corosync starts', stopAt: 2100 },
    { when: 'while corosync is queued too', stopAt: 500 },
  ])('a stop of the queued pacemaker $when holds the node', async ({ stopAt }) => {
    const node = await lateBy(0);
    node.systemctl(stopAt, 'stop', pacemaker);
    node.systemctl(2000, 'stop', gateUnit);
    await node.pass(3000);
    expect((await node.run('up')).code).toBe(3);
    expect(node.startsOf(pacemaker)).toEqual([]);
  });

  test.each([pacemaker, pacemakerRemote])(
    'pacemaker stays down, as on an enabled node, if somebody stops the cluster, starts only corosync and stops %s',
    async stopped => {
      const node = await lateBy(0, { units: [{ name: pacemakerRemote }] });
      node.systemctl(500, 'stop', corosync, gateUnit);
      node.systemctl(1000, 'start', corosync);
      node.systemctl(2000, 'stop', stopped);
      await node.pass(3000);
      expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([3, []]);
    },
  );

  test.each([0, 1])('a start of muster overrules a stop after %i kills of the fallback', async kills => {
    const node = await lateBy(5000);
    node.world.systemd.restarts = unit => Promise.resolve(unit === fallbackUnit ? kills : 0);
    node.systemctl(500, 'stop', pacemaker);
    node.systemctl(1000, 'start', musterWaitingTarget);
    await node.pass(2000);
    expect((await node.run('up')).code).toBe(0);
  });

  test('a stop counts if it has cancelled the start of the target after a dismissed stop', async () => {
    const node = await lateBy(5000);
    node.systemctl(500, 'stop', pacemaker);
    node.stores.put(stopNotePath('dismissed', 500_000), '');
    await node.pass(2000);
    expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([3, []]);
  });

  test('a later start of corosync does not leave corosync alone', async () => {
    const node = await lateBy(0);
    node.systemctl(500, 'stop', corosync, gateUnit);
    node.systemctl(1000, 'start', corosync);
    await node.pass(3000);
    expect((await node.run('up')).code).toBe(0);
    expect(node.startsOf(pacemaker)).toHaveLength(1);
  });
});
