import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { lateBy, needs, waitsForData, wants, type Boot } from '../gate/support/boot.ts';
import { runUntilEnd } from '../support/verifying.ts';

const app = { name: 'app.service', after: [pacemaker] };
const early = { name: 'early.service', before: [corosync] };

describe('while muster stops the stack after a crash', () => {
  async function crashAndStart(): Promise<Boot> {
    const node = await lateBy(10_000, {
      file: [
        'version: 1',
        'prerequisites: { data: { path: /srv/data }, share: { path: /srv/share } }',
        'services: [early, corosync, pacemaker, { unit: app, requires: [share] }]',
        'stack: { attempts: 2 }',
      ].join('\n'),
      enabled: [early, app, needs],
      gated: [early.name, app.name],
      daemons: { corosync: { stopTakes: 15_000 } },
    });
    node.at(20_000, () => node.world.systemd.kill(early.name, { signal: 9 }));
    node.systemctl(22_000, 'start', early.name);
    node.systemctl(25_000, 'start', pacemaker);
    node.at(40_000, () => node.world.host.files.put('/srv/share'));
    return node;
  }

  test('a start of pacemaker brings the later services', async () => {
    const node = await crashAndStart();
    expect([await runUntilEnd(node), node.startsOf(app.name).length]).toEqual([0, 1]);
  });

  test('that start also brings the units that have stopped with pacemaker', async () => {
    const node = await crashAndStart();
    await runUntilEnd(node);
    expect(node.world.systemd.activeUnits([needs.name])).toEqual([needs.name]);
  });

  test.each([25_001, 25_500, 27_000])('a stop at %i ms after that start holds the node', async time => {
    const node = await crashAndStart();
    node.systemctl(time, 'stop', corosync);
    expect(await runUntilEnd(node)).not.toBe(124);
    await node.pass(60_000);
    expect(node.world.systemd.activeUnits([corosync, pacemaker])).toEqual([]);
  });
});

test('a unit that wants a failing pacemaker brings no further run', async () => {
  const daemons = { pacemaker: { starts: [{ takes: 100, ends: { exitStatus: 1 } }] } };
  const file = waitsForData('services: [corosync, pacemaker, app]');
  const node = await lateBy(200_000, { file, enabled: [app, wants], gated: [app.name], daemons });
  expect((await node.run('up')).code).toBe(1);
});

describe('while muster stops a lone corosync', () => {
  const fails = { takes: 100, ends: { exitStatus: 1 } };
  const file = waitsForData('services: [corosync, pacemaker, app]');

  test('the restarts of a unit that wants the cluster bring only one further run', async () => {
    const restarting = { ...wants, restartAfter: 2000, starts: [{ dies: { after: 500, exitStatus: 1 } }] };
    const daemons = { corosync: { stopTakes: 3000 }, pacemaker: { starts: [fails] } };
    const node = await lateBy(0, { file, enabled: [app, restarting], gated: [app.name], daemons });
    expect(await runUntilEnd(node, 2)).toBe(1);
  });

  test('a later one of those restarts brings the services if it succeeds', async () => {
    const restarting = { ...wants, restartAfter: 2000, starts: [{ dies: { after: 500, exitStatus: 1 } }] };
    const starts = [...Array.from({ length: 10 }, () => fails), { takes: 100 }];
    const daemons = { corosync: { stopTakes: 3000 }, pacemaker: { type: 'notify', starts } } as const;
    const enabled = [{ ...app, requires: [pacemaker] }, restarting];
    const node = await lateBy(0, { file, enabled, gated: [app.name], daemons });
    await runUntilEnd(node);
    expect(node.world.systemd.activeUnits([pacemaker, app.name])).toEqual([pacemaker, app.name]);
  });

  test.each([pacemaker, corosync])('a start and a stop of %s before the next run hold the node', async daemon => {
    const daemons = { corosync: { stopTakes: 20_000 }, pacemaker: { starts: [fails, fails, fails, {}] } };
    const node = await lateBy(200_000, { file, enabled: [app], gated: [app.name], daemons });
    node.systemctl(215_000, 'start', pacemaker);
    expect((await node.run('up')).code).toBe(124);
    await node.pass(500);
    node.world.systemd.administrator.stop(daemon);
    await node.pass(500);
    expect([await runUntilEnd(node), node.startsOf(app.name)]).toEqual([3, []]);
  });
});
