import { describe, expect, test } from 'vitest';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import { fallbackUnit, musterServiceUnit, musterWaitingTarget } from '../../../src/system/muster-units.ts';
import { omitTimesOfEarlierBoots, sysinitTarget } from '../../../src/system/systemd/earlier-boots.ts';
import type { UnitFacts } from '../../../src/system/systemd/systemd.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { boot, lateBy, multiUser, waitsForData } from '../../start/gate/support/boot.ts';
import { plainUnit } from '../../support/unit-details.ts';

const bootBeganAt = 1000;
const oldStart = { conditionAt: 10, inactiveExitAt: 10, activeEnterAt: 20 };
const oldStop = { activeExitAt: 900, inactiveEnterAt: 910, stateChangeAt: 910 };
const noStart = { conditionAt: 0, inactiveExitAt: 0, activeEnterAt: 0 };
const noStop = { activeExitAt: 0, inactiveEnterAt: 0 };

test.for<[string, Partial<UnitFacts>, Partial<UnitFacts>]>([
  ['has not run in this boot', { activeState: 'inactive', ...oldStart, ...oldStop }, { ...noStart, ...noStop }],
  [
    'starts for the first time in this boot',
    { activeState: 'activating', ...oldStart, ...oldStop, inactiveExitAt: 2000 },
    { inactiveExitAt: 2000, activeEnterAt: 0, ...noStop },
  ],
  [
    'has stayed up since the earlier boot',
    { activeState: 'active', ...oldStart, activeExitAt: 5, inactiveEnterAt: 6 },
    { ...oldStart, ...noStop },
  ],
  [
    'has stayed up, and has stopped in this boot',
    { activeState: 'inactive', ...oldStart, activeExitAt: 2000, inactiveEnterAt: 2010 },
    { ...oldStart, activeExitAt: 2000, inactiveEnterAt: 2010 },
  ],
  ['marks the begin of this boot', { inactiveEnterAt: bootBeganAt }, { inactiveEnterAt: bootBeganAt }],
])('the times of a unit that %s', ([, facts, times]) => {
  expect(omitTimesOfEarlierBoots({ ...plainUnit('app.service'), ...facts }, bootBeganAt)).toMatchObject(times);
});

test('a oneshot with start: true runs again after a soft-reboot', async () => {
  const attach = { name: 'attach.service', type: 'oneshot', starts: [{ takes: 100 }] } as const;
  const keepsItLoaded = { name: 'order.target', after: [attach.name] };
  const file = 'version: 1\nprerequisites: { attach: { unit: attach, start: true } }';
  const node = await boot({ file, units: [attach, keepsItLoaded] });
  node.systemctl(0, 'start', attach.name);
  node.at(1000, () => node.world.systemd.vanish(sysinitTarget));
  node.systemctl(2000, 'start', sysinitTarget);
  await node.pass(3000);

  expect((await node.run('up')).code).toBe(0);
  expect(node.requests()).toContain('start attach');
  expect(node.startsOf(pacemaker)).toHaveLength(1);
});

describe('after the return from rescue.target', () => {
  const rescue = { name: 'rescue.target' };
  const keepsLoaded = (...after: string[]): VirtualUnit => ({ name: 'order.target', after, initially: 'active' });

  test('a oneshot that is a prerequisite stays met without the journal', async () => {
    const prepare = { name: 'prepare.service', type: 'oneshot', starts: [{ takes: 100 }] } as const;
    const file = 'version: 1\nprerequisites: [prepare.service]';
    const node = await boot({ file, units: [prepare, rescue, keepsLoaded(prepare.name, rescue.name)] });
    node.systemctl(0, 'start', prepare.name, rescue.name);
    node.systemctl(1000, 'stop', rescue.name);
    await node.pass(2000);
    expect((await node.run('up')).code).toBe(0);
  });

  test('a stop on the way there keeps no service down', async () => {
    const store = { name: 'store.service' };
    const db = { name: 'db.service', after: [pacemaker, store.name], partOf: [store.name] };
    const file = waitsForData('services: [corosync, pacemaker, db]');
    const units = [store, rescue, keepsLoaded(rescue.name), { name: fallbackUnit }];
    const node = await lateBy(300_000, { file, enabled: [db], units, gated: [db.name] });
    node.systemctl(1, 'start', fallbackUnit, store.name);
    node.at(150_000, () => node.world.signal('SIGTERM'));
    await node.run('up');

    node.systemctl(151_000, 'stop', store.name, fallbackUnit, musterServiceUnit, musterWaitingTarget, multiUser);
    node.systemctl(152_000, 'start', rescue.name);
    node.systemctl(160_000, 'stop', rescue.name);
    node.systemctl(160_010, 'start', fallbackUnit, musterServiceUnit);
    node.at(160_020, () => node.isolate());
    await node.pass(11_000);
    expect([(await node.run('up')).code, node.startsOf(db.name).length]).toEqual([0, 1]);
  });
});
