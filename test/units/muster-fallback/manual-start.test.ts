/** muster and its fallback both decide for which units they lift RefuseManualStart=. Each case runs on both. */
import { expect, test, vi } from 'vitest';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import { runWithManualStartAllowed } from '../../../src/start/gate/parking/manual-start.ts';
import type { Systemd } from '../../../src/system/systemd/systemd.ts';
import { showUnits, systemdOf, type Facts, type Units } from './support/both-sides.ts';
import { filesOf } from './support/muster-side.ts';
import { parkedNode } from './support/scenes.ts';

const [guests, sbd] = ['guests.service', 'sbd.service'];

test.for<[string, boolean, string, Facts]>([
  ['a unit that an active target wants', true, guests, { activeState: 'active', wants: [guests] }],
  ['one that a queued target requires', true, guests, { job: { id: 7, type: 'start' }, requires: [guests] }],
  ['one that only a parked target wants', false, guests, { wants: [guests] }],
  ['one that nothing pulls in', false, guests, { activeState: 'active' }],
  ['sbd', false, sbd, { activeState: 'active', requires: [sbd] }],
])('%s gets the drop-in for its request: %s', async ([, isLifted, unit, target]) => {
  const units: Units = {
    [pacemaker]: { activeState: 'active' },
    [unit]: { refuseManualStart: true },
    'site.target': target,
  };
  const node = parkedNode(`${unit} follows`);
  showUnits(node, units);
  node.set(unit, { RefuseManualStart: 'yes' });
  const [files, reload] = [filesOf(node), vi.fn(() => Promise.resolve())];
  const hasDropIn = async (): Promise<boolean> =>
    (await files.type(`/run/systemd/system/${unit}.d/zz-muster.conf`)) !== undefined;

  const systemd = { ...systemdOf(units), reload } as Systemd;
  expect(await runWithManualStartAllowed([unit], hasDropIn, { files, systemd })).toBe(isLifted);
  expect([reload.mock.calls.length, await hasDropIn()]).toEqual([isLifted ? 2 : 0, false]);

  const verbs = node.run('unpark').orders.flatMap(order => /^(start|daemon-reload)/.exec(order)?.[0] ?? []);
  expect([verbs.join(' '), await hasDropIn()]).toEqual([
    isLifted ? 'daemon-reload start daemon-reload' : 'start',
    false,
  ]);
});
