/** Somebody stops the cluster after the wait, while muster starts it. */
import { describe, expect, test, vi } from 'vitest';
import { corosync, pacemaker } from '../../../../../src/cluster/unit-names.ts';
import { readStopNote } from '../../../../../src/start/gate/stops/stop-notes.ts';
import { gateUnit } from '../../../../../src/system/muster-units.ts';
import type { VirtualUnit } from '../../../../harnesses/simulation/unit.ts';
import { delayQueries, failsAtFirst, lateBy, needs, waitsForData, type Boot } from '../../support/boot.ts';

test.each(['corosync', 'pacemaker'])(
  'a stop in the pause before another attempt of %s holds the node',
  async daemon => {
    const node = await lateBy(5000, { daemons: { [daemon]: failsAtFirst } });
    node.systemctl(5900, 'stop', pacemaker);
    expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([3, []]);
  },
);

test('a stop holds the node if it comes after the prerequisites, while muster still parks', async () => {
  const node = await lateBy(90_500);
  const { systemd, host } = node.world;
  const stopAlone = systemd.stopAlone.bind(systemd);
  vi.spyOn(systemd, 'stopAlone').mockImplementationOnce(async unit => {
    await host.clock.sleep(5000, new AbortController().signal);
    return stopAlone(unit);
  });
  node.systemctl(93_000, 'stop', corosync);
  const { code, err } = await node.run('up');
  expect([code, node.startsOf(pacemaker)]).toEqual([3, []]);
  expect(err).toContain('all prerequisites met');
});

test('a stop of pacemaker while corosync starts holds the node', async () => {
  const node = await lateBy(5000);
  node.systemctl(5100, 'stop', pacemaker);
  expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([3, []]);
});

test('a stop in the pause before another attempt also counts if somebody has requested the cluster', async () => {
  const node = await lateBy(200_000, { daemons: { corosync: failsAtFirst } });
  node.systemctl(10_000, 'start', pacemaker);
  node.systemctl(10_900, 'stop', pacemaker);
  expect([(await node.run('up')).code, node.startsOf(corosync)]).toEqual([3, []]);
});

test('a stop of pacemaker in that pause counts even if somebody has just started the cluster', async () => {
  const node = await lateBy(5000, { daemons: { corosync: failsAtFirst } });
  node.systemctl(5100, 'start', pacemaker);
  node.systemctl(5500, 'stop', pacemaker);
  expect([(await node.run('up')).code, node.world.systemd.activeUnits([pacemaker])]).toEqual([3, []]);
});

describe('while a service between corosync and pacemaker starts', () => {
  const dlm = { name: 'dlm.service', requires: [corosync], after: [corosync], starts: [{ takes: 5000 }] };
  const withDlm = { file: waitsForData('services: [corosync, dlm, pacemaker]'), units: [dlm] };

  test('a stop of pacemaker holds the node', async () => {
    const node = await lateBy(5000, withDlm);
    node.systemctl(7000, 'stop', pacemaker);
    expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([3, []]);
  });

  test("muster's stop of the lone corosync leaves no note that would hide that stop after a kill", async () => {
    const node = await lateBy(5000, withDlm);
    node.systemctl(7000, 'stop', pacemaker);
    await node.run('up');
    expect(node.requests()).toContain('stop corosync');
    expect(await readStopNote('stopping', node.ports.files)).toBeUndefined();
  });

  test('a later start of corosync does not leave corosync alone', async () => {
    const node = await lateBy(5000, withDlm);
    node.systemctl(7000, 'stop', pacemaker);
    node.systemctl(8000, 'start', corosync);
    expect([(await node.run('up')).code, node.startsOf(pacemaker).length]).toEqual([0, 1]);
  });
});

describe.each([corosync, pacemaker])('a run finds the cluster starting, and somebody stops %s', unit => {
  test.each([5, 15, 25, 35, 100])('%i ms later', async delay => {
    const node = await lateBy(200_000, { enabled: [needs] });
    node.systemctl(1000, 'stop', gateUnit);
    await node.pass(1100);
    delayQueries(node, 10);
    node.systemctl(1100 + delay, 'stop', unit);
    expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([3, []]);
  });
});

describe.each([5000, 200_000])(
  'after a wait of %i ms, pacemaker is stopped and started while corosync starts',
  time => {
    const app = { name: 'app.service', after: [pacemaker] };

    async function stopAndStart(ofPacemaker: Partial<VirtualUnit> = {}, more = ''): Promise<Boot> {
      const node = await lateBy(time, {
        file: waitsForData(`services: [corosync, pacemaker, app]\n${more}`),
        units: [app],
        daemons: { corosync: { starts: [{ takes: 20_000 }] }, pacemaker: ofPacemaker },
      });
      node.systemctl(time + 3000, 'stop', pacemaker);
      node.systemctl(time + 8000, 'start', pacemaker);
      return node;
    }

    test.each<[string, Partial<VirtualUnit>]>([
      ['works', {}],
      ['fails at first', failsAtFirst],
    ])('the run goes on if pacemaker %s', async (_, ofPacemaker) => {
      const node = await stopAndStart(ofPacemaker);
      const { code } = await node.run('up');
      expect([code, ...[corosync, pacemaker, app.name].map(unit => node.startsOf(unit).length)]).toEqual([0, 1, 1, 1]);
    });

    test('`onFailure: stop` spares the cluster that a person has started', async () => {
      const node = await stopAndStart({}, 'stack: { onFailure: stop }');
      node.world.cluster.joins = Infinity;
      expect([(await node.run('up')).code, node.world.systemd.activeUnits([pacemaker])]).toEqual([1, [pacemaker]]);
    });

    test.each([10_000, 19_999, 20_000, 20_001, 25_000])('a second stop at %i ms holds the node', async delay => {
      const node = await stopAndStart({ starts: [{ takes: 10_000 }] });
      node.systemctl(time + delay, 'stop', pacemaker);
      const { code } = await node.run('up');
      expect([code, node.startsOf(pacemaker), node.startsOf(app.name)]).toEqual([3, [], []]);
    });
  },
);
