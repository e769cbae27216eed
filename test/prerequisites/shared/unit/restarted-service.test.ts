import { expect, test } from 'vitest';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { StartScript, VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { lateBy, type Boot } from '../../../start/gate/support/boot.ts';

const crashes: StartScript = { dies: { after: 1000, exitStatus: 1 } };
const store = { name: 'store.service', type: 'simple' } as const;

/** The data comes after 2 s, which is after the first crash. */
function bootWith(unit: Partial<VirtualUnit>, entry = 'store.service'): Promise<Boot> {
  const file = `version: 1\ndeadline: 1min\nprerequisites: { store: ${entry}, data: { path: /srv/data } }\n`;
  return lateBy(2000, { file, enabled: [{ ...store, ...unit }] });
}

test.each<[string, Partial<VirtualUnit>, number[]]>([
  ['a first start costs no time', {}, [2300]],
  ['a service that has crashed must stay up for 5s', { starts: [crashes, {}] }, [9300]],
  ['a service that keeps crashing never counts', { starts: [crashes] }, []],
  ['a failed start is no crash', { type: 'notify', starts: [{ takes: 1000, ends: { exitStatus: 1 } }, {}] }, [4300]],
])('%s', async (_, unit, starts) => {
  const node = await bootWith({ ...unit, restartAfter: 3000 });
  await node.run('up');
  expect(node.startsOf(pacemaker)).toEqual(starts);
});

test('a crash before muster began counts too, from the time of the restart', async () => {
  const node = await bootWith({ starts: [crashes, {}], restartAfter: 3000 });
  await node.pass(6000);
  expect((await node.run('check')).out).toContain('store.service has crashed and runs again');
  await node.run('up');
  expect(node.startsOf(pacemaker)).toEqual([9300]);
});

test('a service that muster has started again must stay up too', async () => {
  const node = await bootWith({ starts: [crashes, {}] }, '{ unit: store, start: true }');
  await node.run('up');
  expect(node.startsOf(pacemaker)).toEqual([8300]);
});

test('under not, a service that has just restarted counts as running', async () => {
  const node = await bootWith({ starts: [crashes, {}], restartAfter: 500 }, '{ not: { unit: store } }');
  await node.run('up');
  expect(node.startsOf(pacemaker)).toEqual([]);
});
