/** app.service is parked, and volume.service has failed. Each case runs on muster and on its fallback. */
import { mkdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import { findLostOrders } from '../../../src/start/gate/lost-orders.ts';
import type { Systemd } from '../../../src/system/systemd/systemd.ts';
import { showUnits, systemdOf, type Units } from './support/both-sides.ts';
import { parkedNode } from './support/scenes.ts';
import { portsOf } from './support/muster-side.ts';

const [app, volume, storage, check] = ['app.service', 'volume.service', 'storage.target', 'check.service'];
const usual: Units = {
  [pacemaker]: { activeState: 'active' },
  [volume]: { activeState: 'failed', before: [storage] },
  [storage]: { activeState: 'active', after: [volume], before: [app] },
  [app]: { requires: [volume], after: [storage] },
};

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
  const node = parkedNode(`${app} follows`);
  mkdirSync(`${node.root}/run/systemd/system`, { recursive: true });
  showUnits(node, units);
  node.run('unpark');
  const awaited = node.readWrittenSetting('After').filter(unit => !unit.startsWith('muster'));
  expect(awaited, 'the fallback').toEqual(isOrdered ? [volume] : []);

  const systemd = systemdOf(units) as Systemd;
  const orders = await findLostOrders(await systemd.unit(app), { ...portsOf(node), systemd });
  expect(orders, 'muster').toEqual(isOrdered ? [{ earlier: volume, later: app }] : []);
});

test('the fallback calls systemctl as often for 50 units that have no such order as for 2', () => {
  const countCalls = (count: number): number => {
    const numbers = Array.from({ length: count }, (_, number) => number);
    const node = parkedNode(...numbers.map(number => `app@${number}.service follows`));
    for (const number of numbers) {
      node.set(`app@${number}.service`, { Requires: `helper@${number}.service` });
      node.set(`helper@${number}.service`, {
        RequiredBy: `app@${number}.service`,
        Before: `helper@${number + 1}.service`,
      });
    }
    return node.run('unpark').calls.length;
  };
  expect(countCalls(50)).toBe(countCalls(2));
});
