import { describe, expect, it } from 'vitest';
import { checkStartOrderDeadlocks, checkUnitsCanStart } from '../../../src/advice/file/units.ts';
import type { FakeUnit } from '../support/fake-systemd.ts';
import { factsWith, type Changes } from '../support/node-facts.ts';

const file = 'prerequisites: { it: { unit: store } }';

describe('a unit that nothing starts', () => {
  const byMuster = 'let muster start it: add `start: true` to its prerequisite';

  it.each<[string, FakeUnit, string[]]>([
    [
      'may be enabled',
      { unitFileState: 'disabled' },
      [`start it at boot: systemctl enable store.service; or ${byMuster}`],
    ],
    ['is left to muster if it cannot be enabled', { unitFileState: 'static' }, [byMuster]],
    ['is not reported while it is starting all the same', { activeState: 'activating' }, []],
  ])('%s', async (_, store, remedies) => {
    const found = await checkUnitsCanStart(factsWith({ file, units: { 'store.service': store } }));
    expect(found.map(({ remedy }) => remedy)).toEqual(remedies);
  });
});

describe('a deadlock', () => {
  const requiredBy = (services: string): string =>
    `prerequisites: { it: { unit: app } }\nservices: [corosync, pacemaker, ${services}]`;

  it.each<[string, Changes, string]>([
    [
      'a service',
      { file: 'prerequisites: { it: { unit: pcsd } }' },
      'pcsd.service, which muster starts only after all prerequisites',
    ],
    [
      'the service that requires it',
      { file: requiredBy('{ unit: app, requires: [it] }') },
      'app.service, and app.service requires it',
    ],
    [
      'a service after the one that requires it',
      { file: requiredBy('{ unit: pcsd, requires: [it] }, app') },
      'app.service, which muster starts only after pcsd.service, and pcsd.service requires it',
    ],
  ])('on %s says who waits for whom', async (_, changes, what) => {
    expect(await checkStartOrderDeadlocks(factsWith(changes))).toMatchObject([
      { message: `prerequisite it waits for ${what}` },
    ]);
  });

  it.each([
    [
      'muster.service',
      'only after muster.service. muster and',
      'remove After=muster.service from store.service: systemctl edit --full store.service',
    ],
    [
      'late.service',
      'only after muster.service (through late.service). muster and',
      'change the start order so that store.service does not come after muster.service',
    ],
  ])('by an order after %s says which order to remove', async (after, way, advice) => {
    const units = { 'late.service': { after: ['muster.service'] }, 'store.service': { after: [after] } };
    expect(await checkStartOrderDeadlocks(factsWith({ file, units }))).toMatchObject([
      { message: expect.stringContaining(way) as string, remedy: `${advice}; or remove it from the prerequisites` },
    ]);
  });

  it('on muster itself is an error', async () => {
    const found = await checkStartOrderDeadlocks(factsWith({ file: 'prerequisites: { it: { unit: muster } }' }));
    expect(found).toMatchObject([{ code: 'deadlock', severity: 'error' }]);
  });

  it.each<[string, Changes]>([
    ['a service is to be inactive', { file: 'prerequisites: { it: { unit: pcsd, state: inactive } }' }],
    [
      'the unit requires corosync without waiting for it',
      { units: { 'store.service': { requires: ['corosync.service'] } } },
    ],
    [
      'the unit needs a service that is no daemon of the cluster',
      { units: { 'store.service': { requires: ['pcsd.service'], after: ['pcsd.service'] } } },
    ],
  ])('is not reported if %s', async (_, changes) => {
    expect(await checkStartOrderDeadlocks(factsWith({ file, ...changes }))).toEqual([]);
  });
});
