/** muster and its fallback both decide for which units they lift RefuseManualStart=. Each case runs on both. */
import { expect, test, vi } from 'vitest';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import { runWithManualStartAllowed } from '../../../src/start/gate/parking/manual-start.ts';
import type { Systemd } from '../../../src/system/systemd/systemd.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { showUnits, systemdOf, type Units } from './support/both-sides.ts';
import { filesOf } from './support/muster-side.ts';
import { clusterRuns, parkedNode } from './support/scenes.ts';

test.for([
  { unit: 'guests.service', refuseManualStart: true, isLifted: true },
  { unit: 'shop.service', refuseManualStart: false, isLifted: false },
  { unit: 'sbd.service', refuseManualStart: true, isLifted: false },
])('$unit gets the drop-in for its request: $isLifted', async ({ unit, refuseManualStart, isLifted }) => {
  const units: Units = { [pacemaker]: { activeState: 'active' }, [unit]: { refuseManualStart } };
  const node = parkedNode(`${unit} follows`);
  showUnits(node, units);
  node.set(unit, { RefuseManualStart: refuseManualStart ? 'yes' : 'no' });
  const [files, reload] = [filesOf(node), vi.fn(() => Promise.resolve())];
  const hasDropIn = async (): Promise<boolean> =>
    (await files.type(`/run/systemd/system/${unit}.d/zz-muster.conf`)) !== undefined;

  const systemd = { ...systemdOf(units), reload } as Systemd;
  expect(await runWithManualStartAllowed([unit], hasDropIn, { clock: createVirtualClock(), files, systemd })).toBe(
    isLifted,
  );
  expect([reload.mock.calls.length, await hasDropIn()]).toEqual([isLifted ? 2 : 0, false]);

  const verbs = node.run('unpark').orders.flatMap(order => /^(start|daemon-reload)/.exec(order)?.[0] ?? []);
  expect([verbs.join(' '), await hasDropIn()]).toEqual([
    isLifted ? 'daemon-reload start daemon-reload' : 'start',
    false,
  ]);
});

test('the setting returns if a stop of the cluster ends the script', () => {
  const node = parkedNode('guests.service follows');
  clusterRuns(node);
  node.set('guests.service', { RefuseManualStart: 'yes', RequestEndsWith: 'SIGTERM' });
  const { status, orders } = node.run('unpark');
  expect([status, orders.at(-1)]).toEqual(['terminated', 'daemon-reload']);
  expect(node.has('/run/systemd/system/guests.service.d/zz-muster.conf')).toBe(false);
});
