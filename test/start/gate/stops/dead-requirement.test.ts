import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { lateBy, needs, waitsForData, type Boot } from '../support/boot.ts';

const slow = { name: 'slow.service', starts: [{ takes: 1000 }] };
const app = { ...needs, name: 'app.service' };

describe.each([100, 2000])('pacemaker is bound to a corosync that systemd restarts after %i ms', restartAfter => {
  /** corosync is active at 5.3 s. */
  function bootWhoseCorosyncDies(after: number, attempts: number): Promise<Boot> {
    const starts = [{ takes: 300, dies: { after, exitStatus: 8 } }, { takes: 300 }];
    return lateBy(5000, {
      file: waitsForData(`stack: { attempts: ${attempts} }\nservices: [corosync, pacemaker, slow, app]`),
      units: [slow, app],
      daemons: { corosync: { restartAfter, starts }, pacemaker: { bindsTo: [corosync] } },
    });
  }

  test.each([500, 2000])('its death after %i ms is a failure that names it', async after => {
    const { code, err } = await (await bootWhoseCorosyncDies(after, 1)).run('up');
    expect(code).toBe(1);
    expect(err).not.toContain('somebody');
    expect(err).toContain('corosync.service went down');
  });

  test.each([500, 2000])('a second attempt follows its death after %i ms', async after => {
    const node = await bootWhoseCorosyncDies(after, 2);
    expect([(await node.run('up')).code, node.world.systemd.activeUnits([app.name])]).toEqual([0, [app.name]]);
  });

  test.each([5700, 8200])('a stop of pacemaker at %i ms, before or after the death, still wins', async time => {
    const node = await bootWhoseCorosyncDies(500, 2);
    node.systemctl(time, 'stop', pacemaker);
    await node.run('up');
    expect(node.world.systemd.activeUnits([pacemaker, app.name])).toEqual([]);
  });
});

test('the loss of a device in BindsTo= is a failure that names it', async () => {
  const disk = { name: 'dev-sdb.device', initially: 'active' } as const;
  const node = await lateBy(5000, {
    file: waitsForData('services: [corosync, pacemaker, slow, app]'),
    units: [slow, app, disk],
    daemons: { pacemaker: { bindsTo: [disk.name] } },
  });
  node.systemctl(5800, 'stop', disk.name);
  const { code, err } = await node.run('up');
  expect(err).toContain('dev-sdb.device went down');
  expect(code).toBe(1);
});
