/** muster and its fallback both decide whether a reload would kill a service. Each case runs on both, 7300 s after the boot. */
import { expect, test } from 'vitest';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import { reloadUnlessHarmful } from '../../../src/start/gate/parking/safe-reload.ts';
import type { ActiveState, Systemd } from '../../../src/system/systemd/systemd.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { showUnits, systemdOf, type Facts, type Units } from './support/both-sides.ts';
import { parkedNode } from './support/scenes.ts';

const db = 'db.service';
const guests = 'guests.service';
const now = 7_300_000;
const limits = { '1min 30s': 90_000, '1h 30min': 5_400_000, '2.500s': 2500, '1d': 86_400_000, infinity: Infinity };
const since = (seconds: number, activeState: ActiveState = 'activating'): Facts => ({
  activeState,
  stateChangeAt: now - seconds * 1000,
});

interface Case {
  readonly facts: Facts;
  readonly unit?: string;
  readonly start?: keyof typeof limits;
  readonly stop?: keyof typeof limits;
}

test.for<[service: string, reloads: boolean, Case]>([
  ['starts within its limit', true, { facts: since(80) }],
  ['starts beyond its limit', false, { facts: since(100) }],
  ['starts within a long limit', true, { facts: since(5000), start: '1h 30min' }],
  ['starts beyond a long limit', false, { facts: since(5500), start: '1h 30min' }],
  ['starts beyond a short limit', false, { facts: since(5), start: '2.500s' }],
  ['has a day for its start', true, { facts: since(7000), start: '1d' }],
  ['has no limit', true, { facts: since(7000), start: 'infinity' }],
  ['reloads beyond its limit', false, { facts: since(100, 'reloading') }],
  ['stops within its limit', true, { facts: since(100, 'deactivating'), stop: '1h 30min' }],
  ['stops beyond its limit', false, { facts: since(100, 'deactivating'), start: '1h 30min' }],
  ['has run for long', true, { facts: since(7000, 'active') }],
  ['pauses before its restart', true, { facts: { ...since(100), subState: 'auto-restart' } }],
  ['has just been unloaded', true, { facts: { activeState: 'deactivating', stateChangeAt: 0 } }],
  ['is muster itself', true, { facts: since(7000), unit: 'muster.service' }],
])('if a service %s, systemd reloads: %s', async ([, reloads, { facts, unit = db, ...limit }]) => {
  const { start = '1min 30s', stop = '1min 30s' } = limit;
  const units: Units = { [pacemaker]: { activeState: 'active' }, [guests]: { refuseManualStart: true }, [unit]: facts };
  const node = parkedNode(`${guests} follows`);
  showUnits(node, units);
  node.set(unit, { TimeoutStartUSec: start, TimeoutStopUSec: stop });
  node.beforeQueryOf(guests, () => node.write('/proc/uptime', `${now / 1000}.08 0.00\n`));
  const { orders } = node.run('unpark');
  expect(orders.includes('daemon-reload'), 'the fallback').toBe(reloads);

  const clock = createVirtualClock();
  await clock.advance(now);
  const settings = () => Promise.resolve({ timeoutStartMs: limits[start], timeoutStopMs: limits[stop] });
  const systemd = { ...systemdOf(units), settings, reload: () => Promise.resolve() } as unknown as Systemd;
  expect(await reloadUnlessHarmful({ clock, systemd }), 'muster').toBe(reloads);
});
