/** app.service is parked, and volume.service has failed. Each case runs on muster and on its fallback. */
import { mkdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { findLostOrders } from '../../../src/start/gate/lost-orders.ts';
import { generatedDropInPath } from '../../../src/system/muster-units.ts';
import type { JobOrder, Systemd } from '../../../src/system/systemd/systemd.ts';
import { showUnits, systemdOf, type Units } from './support/both-sides.ts';
import type { Machine } from './support/machine.ts';
import { fallBack, parkedNode } from './support/scenes.ts';
import { portsOf } from './support/muster-side.ts';

const [app, volume, storage, check] = ['app.service', 'volume.service', 'storage.target', 'check.service'];
const usual: Units = {
  [pacemaker]: { activeState: 'active' },
  [volume]: { activeState: 'failed', before: [storage] },
  [storage]: { activeState: 'active', after: [volume], before: [app] },
  [app]: { requires: [volume], after: [storage] },
};

function nodeWith(units: Units, ...lines: string[]): Machine {
  const node = parkedNode(...lines);
  mkdirSync(`${node.root}/run/systemd/system`, { recursive: true });
  showUnits(node, units);
  return node;
}

function readAwaitedUnits(node: Machine): string[] {
  return node.readWrittenSetting('After').filter(unit => !unit.startsWith('muster'));
}

async function askMuster(node: Machine, units: Units, requested: string): Promise<JobOrder[]> {
  const systemd = systemdOf(units) as Systemd;
  return findLostOrders(await systemd.unit(requested), { ...portsOf(node), systemd });
}

async function expectOrderOfApp(isOrdered: boolean, node: Machine, units: Units): Promise<void> {
  node.run('unpark');
  expect(readAwaitedUnits(node), 'the fallback').toEqual(isOrdered ? [volume] : []);
  expect(await askMuster(node, units, app), 'muster').toEqual(isOrdered ? [{ earlier: volume, later: app }] : []);
}

test.for<[cause: string, isOrdered: boolean, changes: Units]>([
  ['requires it', true, {}],
  ['is bound to it', true, { [app]: { bindsTo: [volume], after: [storage] } }],
  ['requires it while it starts again', true, { [volume]: { job: { id: 9, type: 'start' }, before: [storage] } }],
  [
    'also comes after it through a finished oneshot',
    true,
    {
      [volume]: { activeState: 'failed', before: [check] },
      [check]: { conditionAt: 5, after: [volume], before: [storage] },
      [storage]: { activeState: 'active', after: [check], before: [app] },
    },
  ],
  [
    'requires it through another unit',
    true,
    { [app]: { requires: [check], after: [storage] }, [check]: { requires: [volume] } },
  ],
  [
    'comes after it through a daemon',
    true,
    {
      [volume]: { activeState: 'failed', before: [pacemaker] },
      [pacemaker]: { activeState: 'active', after: [volume], before: [app] },
      [app]: { requires: [volume], after: [pacemaker] },
    },
  ],
  [
    'also comes before it through a unit without a job',
    true,
    {
      [app]: { requires: [volume], after: [storage], before: [check] },
      [check]: { after: [app], before: [volume] },
      [volume]: { activeState: 'failed', after: [check], before: [storage] },
    },
  ],
  ['only wants it', false, { [app]: { wants: [volume], after: [storage] } }],
  ['has an order of its own', false, { [app]: { requires: [volume], after: [storage, volume] } }],
  ['has no order at all', false, { [app]: { requires: [volume] }, [storage]: { activeState: 'active' } }],
  ['comes after a target that has never started', false, { [storage]: { after: [volume], before: [app] } }],
  [
    'comes before it too',
    false,
    {
      [app]: { requires: [volume], after: [storage], before: [volume] },
      [volume]: { activeState: 'failed', after: [app], before: [storage] },
    },
  ],
  ['finds it running', false, { [volume]: { activeState: 'active', before: [storage] } }],
])('if the unit %s, the request orders it after the volume: %s', async ([, isOrdered, changes]) => {
  const units = { ...usual, ...changes };
  await expectOrderOfApp(isOrdered, nodeWith(units, `${app} follows`), units);
});

test.for<[owner: string, isOrdered: boolean, ofCheck: string, ofVolume: string]>([
  ['only muster has', false, 'After=basic.target', ''],
  ['the later unit has', true, `After=basic.target ${volume}`, ''],
  ['a continued line with CRLF has', true, `After = basic.target \\\r\n  ${volume}\r`, ''],
  ['the earlier unit has', true, '', `Before=${check}`],
  ['only muster and a comment have', false, `#After=${volume}`, ''],
])('an order between two services that %s counts: %s', async ([, isOrdered, ofCheck, ofVolume]) => {
  const fileOf = (unit: string): string => `/etc/systemd/system/${unit}`;
  const dropInPaths = [generatedDropInPath(check)];
  const units: Units = {
    ...usual,
    [volume]: { activeState: 'failed', before: [check], fragmentPath: fileOf(volume) },
    [check]: { activeState: 'active', after: [volume], before: [app], fragmentPath: fileOf(check), dropInPaths },
    [app]: { requires: [volume], after: [check] },
  };
  const node = nodeWith(units, `${app} follows`);
  node.write(generatedDropInPath(check), `[Unit]\nAfter=${pacemaker}\nAfter=${volume}\n`);
  node.write(fileOf(check), `[Unit]\n${ofCheck}\n`);
  node.write(fileOf(volume), `[Unit]\n${ofVolume}\n`);
  await expectOrderOfApp(isOrdered, node, units);
});

test('the fallback requests the unit without such an order if a unit file lies on a disk that hangs', () => {
  const fragmentPath = `/var/lib/site/${check}`;
  const units: Units = {
    ...usual,
    [volume]: { activeState: 'failed', before: [check] },
    [check]: { activeState: 'active', after: [volume], before: [app], fragmentPath },
    [app]: { requires: [volume], after: [check] },
  };
  const node = nodeWith(units, `${app} follows`);
  node.write(generatedDropInPath(check), `[Unit]\nAfter=${volume}\n`);
  node.write(fragmentPath, `[Unit]\nAfter=${volume}\n`);
  node.begin('disk-hangs');
  expect(node.run('unpark').started).toContain(app);
  expect(readAwaitedUnits(node)).toEqual([]);
});

test('the fallback requests the unit without such an order once the search has taken 30 s', () => {
  const node = nodeWith(usual, `${app} follows`);
  node.beforeQueryOf(storage, () => node.write('/proc/uptime', '130.08 0.00\n'));
  expect(node.run('unpark').started).toContain(app);
  expect(readAwaitedUnits(node)).toEqual([]);
});

test('a unit also gets its order after a missing device, which no job of muster delays', async () => {
  const disk = 'dev-sdb.device';
  const units: Units = {
    [pacemaker]: { activeState: 'active' },
    [disk]: { before: [storage] },
    [storage]: { activeState: 'active', after: [disk], before: [app] },
    [app]: { requires: [disk], after: [storage] },
  };
  const node = nodeWith(units, `${app} follows`);
  node.run('unpark');
  expect([readAwaitedUnits(node), node.readWrittenSetting('Before')], 'the fallback').toEqual([[disk], [app]]);
  expect(await askMuster(node, units, app), 'muster').toEqual([{ earlier: disk, later: app }]);
});

test('a daemon gets such an order too', async () => {
  const units: Units = {
    [volume]: { activeState: 'failed', before: [storage] },
    [storage]: { activeState: 'active', after: [volume], before: [corosync] },
    [corosync]: { requires: [volume], after: [storage] },
  };
  const node = nodeWith(units);
  fallBack(node);
  expect(readAwaitedUnits(node), 'the fallback').toEqual([volume]);
  expect(node.readWrittenSetting('Before'), 'the fallback').toEqual([volume, corosync]);
  expect(await askMuster(node, units, corosync), 'muster').toEqual([{ earlier: volume, later: corosync }]);
});

test('corosync never waits for sbd', async () => {
  const sbd = 'sbd.service';
  const units: Units = {
    [sbd]: { before: [storage] },
    [storage]: { activeState: 'active', after: [sbd], before: [corosync] },
    [corosync]: { requires: [sbd], after: [storage] },
  };
  const node = nodeWith(units);
  fallBack(node);
  expect(readAwaitedUnits(node), 'the fallback').toEqual([]);
  expect(await askMuster(node, units, corosync), 'muster').toEqual([]);
});

test('the fallback calls systemctl as often for 50 units that have lost their order after the volume as for 2', () => {
  const countCalls = (count: number): number => {
    const apps = Array.from({ length: count }, (_, number) => `app@${number}.service`);
    const units: Units = {
      ...usual,
      [storage]: { activeState: 'active', after: [volume], before: apps },
      ...Object.fromEntries(apps.map(name => [name, { requires: [volume], after: [storage] }])),
    };
    const node = nodeWith(units, ...apps.map(name => `${name} follows`));
    const { calls } = node.run('unpark');
    expect(readAwaitedUnits(node)).toEqual([volume]);
    return calls.length;
  };
  expect(countCalls(50)).toBe(countCalls(2));
});

test('the fallback calls systemctl as often for 50 units that have no such order as for 2', () => {
  const countCalls = (count: number): number => {
    const numbers = Array.from({ length: count }, (_, number) => number);
    const node = parkedNode(...numbers.map(number => `app@${number}.service follows`));
    for (const number of numbers) {
      const data = `data@${number}.service`;
      node.set(`app@${number}.service`, { Requires: `helper@${number}.service ${data}`, After: data });
      node.set(data, { RequiredBy: `app@${number}.service`, Before: `app@${number}.service` });
      node.set(`helper@${number}.service`, {
        RequiredBy: `app@${number}.service`,
        Before: `helper@${number + 1}.service`,
      });
    }
    return node.run('unpark').calls.length;
  };
  expect(countCalls(50)).toBe(countCalls(2));
});
