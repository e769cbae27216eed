import { describe, expect, test, vi } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { gateUnit } from '../../../../src/system/muster-units.ts';
import { delayQueries, lateBy, needs, waitsForData, type Boot, type BootOptions } from '../support/boot.ts';

const slow = { name: 'slow.service', starts: [{ takes: 1000 }] };
const app = { ...needs, name: 'app.service' };
const withApp = { file: waitsForData('services: [corosync, pacemaker, slow, app]'), units: [slow, app] };

/** The next run begins at 5 s, and finds the cluster running without its storage. */
async function startCluster(options: BootOptions): Promise<Boot> {
  const node = await lateBy(200_000, options);
  node.systemctl(1000, 'stop', gateUnit);
  await node.pass(5000);
  return node;
}

async function expectHeld(node: Boot): Promise<void> {
  const { code } = await node.run('up');
  await node.pass(10_000);
  expect([code, node.world.systemd.activeUnits([pacemaker])]).toEqual([3, []]);
}

describe.each([corosync, pacemaker])('a run finds the cluster running, and a stop of %s wins', unit => {
  test.each([5, 15, 25, 500])('if it comes %i ms later', async delay => {
    const node = await startCluster({ ...withApp, enabled: [needs] });
    delayQueries(node, 10);
    node.systemctl(5000 + delay, 'stop', unit);
    await expectHeld(node);
  });

  test('if its job waits for another unit to stop', async () => {
    const node = await startCluster({ enabled: [{ ...needs, stopTakes: 2000 }] });
    node.world.systemd.administrator.stop(unit);
    await expectHeld(node);
  });
});

test('a later service does not bring back a pacemaker that muster has started and somebody has stopped', async () => {
  const node = await lateBy(5000, withApp);
  node.systemctl(5800, 'stop', pacemaker);
  await expectHeld(node);
  expect(node.world.systemd.activeUnits([corosync, app.name])).toEqual([corosync]);
});

describe.each([corosync, pacemaker])('somebody stops %s and starts the cluster again while muster is busy', unit => {
  const job = { name: 'job.service', type: 'oneshot' } as const;

  async function bootWithNewStart(options: BootOptions = {}): Promise<Boot> {
    const services = 'services: [job, corosync, { unit: pacemaker, readyTimeout: 10s }, slow, app]';
    const node = await lateBy(5000, {
      file: waitsForData(`stack: { onFailure: stop }\n${services}`),
      units: [job, slow, app],
      ...options,
    });
    node.systemctl(5800, 'stop', unit);
    node.systemctl(7000, 'start', pacemaker);
    return node;
  }

  test('muster continues with that cluster, and runs no oneshot again', async () => {
    const node = await bootWithNewStart();
    expect((await node.run('up')).code).toBe(0);
    expect(node.world.systemd.activeUnits([pacemaker, app.name])).toEqual([pacemaker, app.name]);
    expect(node.requests().filter(request => request.includes('job'))).toHaveLength(1);
  });

  test('muster does not stop that cluster if it never becomes ready', async () => {
    const node = await bootWithNewStart();
    node.world.cluster.joins = Infinity;
    expect([(await node.run('up')).code, node.world.systemd.activeUnits([pacemaker])]).toEqual([1, [pacemaker]]);
  });

  test('muster tries again if that start of pacemaker fails', async () => {
    const starts = [{}, { takes: 100, ends: { exitStatus: 1 } }, {}];
    const node = await bootWithNewStart({ daemons: { pacemaker: { type: 'notify', starts } } });
    expect([(await node.run('up')).code, node.world.systemd.activeUnits([pacemaker])]).toEqual([0, [pacemaker]]);
  });

  test('a second stop wins', async () => {
    const node = await bootWithNewStart();
    node.systemctl(7600, 'stop', unit);
    await expectHeld(node);
  });
});

test.each(['restart', 'reload'] as const)('a %s job of pacemaker is no stop', async type => {
  const node = await startCluster({ file: waitsForData('services: [corosync, pacemaker, slow]'), units: [slow] });
  const { systemd } = node.world;
  const [list, watch] = [systemd.list.bind(systemd), systemd.watch.bind(systemd)];
  const addJob = <State extends { name: string }>(state: State): State =>
    state.name === pacemaker ? { ...state, job: { id: 999, type } } : state;
  vi.spyOn(systemd, 'list').mockImplementation(async units => (await list(units)).map(addJob));
  vi.spyOn(systemd, 'watch').mockImplementation((unit, on, signal) => watch(unit, state => on(addJob(state)), signal));
  expect([(await node.run('up')).code, node.startsOf(slow.name).length]).toEqual([0, 1]);
});
