/** Somebody stops the cluster in a slow phase of its start, and starts it again before the run has ended. */
import { describe, expect, test, vi } from 'vitest';
import { corosync, pacemaker } from '../../../../../src/cluster/unit-names.ts';
import { enablementSymlinkPath } from '../../../../../src/start/gate/cluster-enabled.ts';
import { musterWaitingTarget } from '../../../../../src/system/muster-units.ts';
import { delayQueries, failsAtFirst, lateBy, waitsForData, type Boot, type BootOptions } from '../../support/boot.ts';

const slowly = { starts: [{ takes: 20_000 }] };
const app = { name: 'app.service', after: [pacemaker] };
const early = { name: 'early.service', before: [corosync] };
const longPause = '{ unit: pacemaker, backoff: { initial: 20s, max: 20s, jitter: false } }';

const phases = {
  'an earlier service starts': {
    file: waitsForData('services: [early, corosync, pacemaker, app]'),
    enabled: [{ ...early, ...slowly }, app],
    gated: [early.name, app.name],
  },
  'pacemaker waits for its next attempt': {
    file: waitsForData(`services: [corosync, ${longPause}, app]`),
    units: [app],
    daemons: { pacemaker: failsAtFirst },
  },
} satisfies Record<string, BootOptions>;

describe.each([10_000, 200_000])('after a wait of %i ms', time => {
  async function stopAndStart(options: BootOptions, stopped = pacemaker): Promise<Boot> {
    const node = await lateBy(time, options);
    node.systemctl(time + 2000, 'stop', stopped);
    node.systemctl(time + 6000, 'start', pacemaker);
    return node;
  }

  test('a later service starts although the stop has ended one between the daemons', async () => {
    const dlm = { name: 'dlm.service', requires: [corosync], after: [corosync], before: [pacemaker] };
    const file = waitsForData(`services: [corosync, dlm, ${longPause}, app]`);
    const node = await stopAndStart({ file, units: [dlm, app], daemons: { pacemaker: failsAtFirst } }, corosync);
    expect([(await node.run('up')).code, node.startsOf(app.name).length]).toEqual([1, 1]);
  });

  test('a start during the clean-up of the held run brings another run', async () => {
    const daemons = { pacemaker: { type: 'notify', ...slowly, stopTakes: 15_000 } } as const;
    const file = waitsForData('services: [corosync, pacemaker, app]');
    const node = await stopAndStart({ file, enabled: [{ ...app, requires: [pacemaker] }], gated: [app.name], daemons });
    const codes = [(await node.run('up')).code, (await node.run('up')).code];
    expect([codes, node.startsOf(app.name).length]).toEqual([[124, 0], 1]);
  });

  test('a start of corosync overrules its stop if the file lists no other daemon', async () => {
    const options = phases['an earlier service starts'];
    const node = await lateBy(time, { ...options, file: waitsForData('services: [early, corosync, app]') });
    node.world.host.files.put(enablementSymlinkPath(corosync));
    node.systemctl(time + 2000, 'stop', corosync);
    node.systemctl(time + 6000, 'start', corosync);
    expect([(await node.run('up')).code, node.startsOf(app.name).length]).toEqual([0, 1]);
  });

  describe.each(Object.entries(phases))('while %s', (_, options) => {
    test.each([corosync, pacemaker])('a start overrules the stop of %s', async stopped => {
      const node = await stopAndStart(options, stopped);
      expect([(await node.run('up')).code, node.startsOf(app.name).length]).toEqual([0, 1]);
    });

    test.each([7000, 19_999, 20_050])('a second stop at %i ms holds the node', async delay => {
      const node = await stopAndStart(options);
      node.systemctl(time + delay, 'stop', pacemaker);
      const { code } = await node.run('up');
      await node.pass(60_000);
      expect([code, node.world.systemd.activeUnits([pacemaker])]).toEqual([3, []]);
    });
  });
});

describe('a restart of pacemaker during the run does not undo the stop of a service', () => {
  const listed = { enabled: [app], gated: [app.name] };

  test('that was stopped while it waited', async () => {
    const file = waitsForData('services: [corosync, pacemaker, app]\nstack: { settle: 20s }');
    const node = await lateBy(0, { ...listed, file, daemons: { corosync: slowly } });
    node.systemctl(5000, 'stop', app.name);
    node.at(30_000, () => node.world.systemd.tryRestart(pacemaker));
    await node.run('up');
    expect(node.startsOf(app.name)).toEqual([]);
  });

  test('that has started before its turn', async () => {
    const dlm = { name: 'dlm.service', after: [corosync], before: [pacemaker], ...failsAtFirst };
    const optional = '{ unit: dlm, required: false, backoff: { initial: 15s, jitter: false } }';
    const file = waitsForData(`services: [corosync, ${optional}, pacemaker, app]`);
    const node = await lateBy(0, { file, enabled: [dlm, app], gated: [dlm.name, app.name] });
    node.systemctl(3000, 'stop', app.name);
    node.at(6000, () => node.world.systemd.tryRestart(pacemaker));
    await node.run('up');
    expect([node.startsOf(app.name).length, node.world.systemd.activeUnits([app.name])]).toEqual([1, []]);
  });
});

test('a start of pacemaker brings the later services after a stop of a hanging one that is not enabled', async () => {
  const file = waitsForData('services: [early, corosync, pacemaker, app]');
  const node = await lateBy(200_000, { file, units: [{ ...early, ...slowly }], enabled: [app], gated: [app.name] });
  node.systemctl(205_000, 'stop', early.name);
  node.systemctl(210_000, 'start', pacemaker);
  const { code } = await node.run('up');
  expect([code, node.startsOf(early.name), node.startsOf(app.name).length]).toEqual([1, [], 1]);
});

test('a second stop counts while muster still dismisses the first', async () => {
  const node = await lateBy(200_000);
  const { systemd, host } = node.world;
  const start = systemd.start.bind(systemd);
  delayQueries(node, 50);
  node.systemctl(60_000, 'stop', pacemaker);
  node.systemctl(60_020, 'start', pacemaker);
  node.at(60_000, () => {
    vi.spyOn(systemd, 'start').mockImplementation(async (unit, signal) => {
      if (unit !== musterWaitingTarget) return start(unit, signal);
      node.systemctl(host.clock.now(), 'stop', corosync);
      await host.clock.sleep(1, new AbortController().signal);
      return start(unit, signal);
    });
  });
  expect([(await node.run('up')).code, systemd.activeUnits([corosync, pacemaker])]).toEqual([3, []]);
});
