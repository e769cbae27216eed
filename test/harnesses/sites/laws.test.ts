import { expect, test } from 'vitest';
import type { BootResult } from './boot.ts';
import { findBreaches } from './laws.ts';
import type { Site } from './site.ts';
import type { SiteUnit } from './units.ts';

const db: SiteUnit = { name: 'db', type: 'simple', isEnabled: true, isListed: true, traits: [], dependencies: [] };
const shop: SiteUnit = { ...db, name: 'shop', dependencies: [{ setting: 'After', on: 'db' }] };
const site: Site = {
  seed: 1,
  units: [db, shop],
  wait: 'parked',
  endedBy: 'san',
  waitingService: undefined,
  stopped: undefined,
  stoppedBy: 'stop',
  flakyDaemon: undefined,
  incident: 'none',
};
const states = { db: 'active', shop: 'active', 'muster.service': 'active' };
const enabled: BootResult = { trace: ['provide san', 'begin db', 'end db', 'begin shop', 'rest'], states };

test('a boot like that of the enabled node breaks no law', () => {
  expect(findBreaches({ site, enabled, muster: enabled })).toEqual([]);
});

test.each<[string, Partial<BootResult>]>([
  ['the node has not come to rest', { trace: enabled.trace.slice(0, -1) }],
  ['muster has failed', { states: { ...states, 'muster.service': 'failed' } }],
  ['shop is inactive, and not active', { states: { ...states, shop: 'inactive' } }],
  ['db has started 2 times, and not 1', { trace: [...enabled.trace, 'begin db', 'rest'] }],
  ['shop has started before db', { trace: ['provide san', 'begin db', 'begin shop', 'end db', 'rest'] }],
  ['db has started without san', { trace: ['begin db', 'provide san', 'end db', 'begin shop', 'rest'] }],
])('it finds that %s', (breach, change) => {
  expect(findBreaches({ site, enabled, muster: { ...enabled, ...change } })).toEqual([breach]);
});
