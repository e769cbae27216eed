import { describe } from 'vitest';
import { fallbackUnit, waitingTarget } from '../../src/boot/units.ts';
import type { RunEvent } from '../../src/engine/event.ts';
import { event } from './support/needs.ts';
import { schedules, type Schedule } from './support/schedule.ts';
import { bringsUp, onlyPcsd } from './support/stories.ts';
import type { World } from './support/world.ts';

const file = '/usr/lib/systemd/system/corosync.service';
const installed = (event: RunEvent, { host }: World) => {
  if (event.type === 'run-started') host.files.put(file, { changedAt: 1 });
};
const upgraded = ({ host }: World) => host.files.put(file, { changedAt: 2 });
/** As `pcs cluster stop` does, one after the other. */
const stopCluster = ({ systemd }: World) => {
  systemd.administrator.stop('pacemaker.service');
  systemd.administrator.stop('corosync.service');
};

const target = { name: waitingTarget, partOf: ['corosync.service'] };
/** muster.service has pulled the target in. */
const withTarget = (all: readonly Schedule[]) =>
  schedules(all.map(one => ({ ...one, units: [{ ...target, initially: 'active' }, ...(one.units ?? [])] })));

describe('a cluster that somebody stops while a boot waits', () => {
  withTarget([
    {
      title: 'is not started in this boot',
      trigger: 'boot',
      needs: { a: event('met 5s') },
      onEvent: installed,
      happens: { '3s': stopCluster },
      comes: onlyPcsd('3s', 'held 3'),
      says: /^the cluster was stopped on this node/,
      advises: /^to start it: muster up$/,
    },
    {
      title: 'is started where an upgrade of its package did that',
      trigger: 'boot',
      needs: { a: event('met 5s') },
      onEvent: installed,
      happens: { '2s': upgraded, '3s': stopCluster },
      comes: [`3s start ${waitingTarget}`, ...bringsUp('5s')],
    },
    {
      title: 'is started where an upgrade of its package did that twice',
      trigger: 'boot',
      needs: { a: event('met 5s') },
      onEvent: installed,
      happens: { '2s': upgraded, '3s': stopCluster, '4s': stopCluster },
      comes: [`3s start ${waitingTarget}`, `4s start ${waitingTarget}`, ...bringsUp('5s')],
    },
    {
      title: 'is started after a try-restart, as needrestart and package scripts do it',
      trigger: 'boot',
      needs: { a: event('met 5s') },
      onEvent: installed,
      happens: { '3s': ({ systemd }) => systemd.tryRestart('corosync.service') },
      comes: bringsUp('5s'),
    },
    {
      title: 'is started where only pacemaker was stopped, as its package does before an upgrade',
      trigger: 'boot',
      needs: { a: event('met 5s') },
      onEvent: installed,
      happens: { '3s': ({ systemd }) => systemd.administrator.stop('pacemaker.service') },
      comes: bringsUp('5s'),
    },
    {
      title: 'is started where a start of somebody came to nothing',
      trigger: 'boot',
      needs: { a: event('met 5s') },
      onEvent: installed,
      units: [{ name: 'san.service', starts: [{ takes: 100, ends: { exitStatus: 1 } }, { takes: 0 }] }],
      daemons: { corosync: { requires: ['san.service'], after: ['san.service'] } },
      happens: { '3s': ({ systemd }) => systemd.administrator.start('corosync.service') },
      comes: bringsUp('5s'),
    },
    {
      title: 'is started where a start of somebody failed at once',
      trigger: 'boot',
      needs: { a: event('met 5s') },
      onEvent: installed,
      daemons: { corosync: { starts: [{ takes: 0, ends: { exitStatus: 8 } }, { takes: 300 }] } },
      happens: { '3s': ({ systemd }) => systemd.administrator.start('corosync.service') },
      comes: bringsUp('5s'),
    },
    {
      title: 'is not started where corosync has failed before, either',
      trigger: 'boot',
      needs: { a: event('met 5s') },
      onEvent: installed,
      daemons: { corosync: { starts: [{ takes: 100, ends: { exitStatus: 8 } }] } },
      happens: { '2s': ({ systemd }) => systemd.administrator.start('corosync.service'), '3s': stopCluster },
      comes: onlyPcsd('3s', 'held 3'),
    },
    {
      title: 'is started by hand all the same',
      needs: { a: event('met 5s') },
      onEvent: installed,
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
      onEvent: installed,
      happens: { '3s': stopCluster },
      comes: [`0s start ${waitingTarget}`, ...onlyPcsd('3s', 'held 3')],
    },
  ]);
});

describe('a cluster that somebody has stopped while no run listened', () => {
  const start = (unit: string) => (world: World) => world.systemd.administrator.start(unit);
  const unpack = ({ host }: World) => host.files.put(file, { changedAt: host.clock.wallTime().getTime() });
  /** One step a second, and muster begins at 4 s. */
  const after =
    (...steps: readonly ((world: World) => unknown)[]) =>
    async (world: World): Promise<void> => {
      world.host.files.put(file, { changedAt: 1 });
      for (const second of [0, 1, 2, 3]) {
        await world.host.clock.sleep(1000, new AbortController().signal);
        steps[second]?.(world);
      }
    };
  const boot = {
    trigger: 'boot',
    units: [{ name: fallbackUnit, wants: [waitingTarget] }],
    needs: { a: event('met 0s') },
  } as const;
  const stays = onlyPcsd('4s', 'held 3');
  const watch = start(fallbackUnit);
  const nextAttempt = start(waitingTarget);

  withTarget([
    { ...boot, title: 'is not started by the first attempt', earlier: after(watch, stopCluster), comes: stays },
    {
      ...boot,
      title: 'is not started by the next attempt',
      attempt: 2,
      earlier: after(watch, stopCluster, nextAttempt),
      comes: stays,
    },
    {
      ...boot,
      title: 'is started if an earlier run has stopped it',
      attempt: 2,
      lastOwnStop: '2500ms',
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
      title: 'is started if somebody has started muster since, which then counts its attempts on',
      attempt: 2,
      earlier: after(stopCluster, watch, nextAttempt),
      comes: bringsUp('4s'),
    },
    {
      ...boot,
      title: 'is started if apt has unpacked corosync during an earlier attempt',
      attempt: 2,
      earlier: after(watch, unpack, stopCluster, nextAttempt),
      comes: [`4s start ${waitingTarget}`, ...bringsUp('4s')],
    },
    {
      ...boot,
      title: 'is not started if the upgrade came before the wait',
      attempt: 2,
      earlier: after(unpack, watch, stopCluster, nextAttempt),
      comes: stays,
    },
  ]);
});
