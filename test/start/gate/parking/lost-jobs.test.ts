import { expect, test } from 'vitest';
import { corosync } from '../../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { lateBy, waitsForData, type Boot } from '../support/boot.ts';

const store = 'store.service';
const needsCorosync = { requires: [corosync], after: [corosync] };
const lock: VirtualUnit = { name: 'lock.service', ...needsCorosync, unitFileState: 'enabled' };
const unused: VirtualUnit = { name: 'unused.service', ...needsCorosync, unitFileState: 'disabled' };

async function bootWithFailure(takes: number): Promise<Boot> {
  const node = await lateBy(60_000, {
    file: waitsForData(),
    enabled: [lock],
    units: [{ name: store, starts: [{ takes, ends: { exitStatus: 1 } }, {}], type: 'oneshot' }, unused],
    daemons: { corosync: { requires: [store], after: [store] } },
  });
  await node.pass(100);
  return node;
}

test.each([10, 10_000])('a unit that loses its job with corosync after %d ms is parked', async takes => {
  const node = await bootWithFailure(takes);
  let parked: string[] = [];
  node.at(30_000, async () => (parked = await node.parked()));
  expect((await node.run('up')).code).toBe(0);
  expect(parked).toContain('lock.service needs');
  expect([lock, unused].map(({ name }) => node.startsOf(name).length)).toEqual([1, 0]);
});

test.each([10, 10_000])('a later stop of such a unit counts, after %d ms', async takes => {
  const node = await bootWithFailure(takes);
  node.systemctl(30_000, 'stop', lock.name);
  expect((await node.run('up')).code).toBe(0);
  expect(node.startsOf(lock.name)).toEqual([]);
});
