import { expect, test } from 'vitest';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { lateBy } from '../gate/support/boot.ts';

const file = 'version: 1\nprerequisites: { store: { unit: store, start: true }, data: { path: /srv/data } }\n';
const shelf: VirtualUnit = { name: 'shelf.service', before: ['store.service'], starts: [{ takes: 1000 }] };

test.each<Partial<VirtualUnit>>([
  { wants: [pacemaker], requires: [shelf.name] },
  { wants: [pacemaker, shelf.name] },
  { requires: [pacemaker, shelf.name], before: [pacemaker] },
])('a prerequisite with %j starts with its own dependency, and the cluster goes on waiting', async dependencies => {
  const node = await lateBy(20_000, { file, units: [shelf, { name: 'store.service', ...dependencies }] });
  await node.run('up');
  expect(node.startsOf('store.service')).toEqual([1000]);
  expect(node.startsOf(pacemaker)).toEqual([20_300]);
});

test.each<Partial<VirtualUnit>>([
  { loadState: 'masked' },
  { starts: [{ ends: 'assert-unmet' }] },
  { starts: [{ takes: 1000, ends: { exitStatus: 1 } }] },
])('it does not start without a required dependency that has %j', async fault => {
  const store = { name: 'store.service', wants: [pacemaker], requires: [shelf.name], after: [shelf.name] };
  const node = await lateBy(2000, { file: `${file}deadline: 10s\n`, units: [{ ...shelf, ...fault }, store] });
  await node.run('up');
  expect(node.startsOf(store.name)).toEqual([]);
  expect(node.startsOf(pacemaker)).toEqual([]);
});

test('it does not start without its Requisite=', async () => {
  const store = { name: 'store.service', wants: [pacemaker], requisite: [shelf.name] };
  const node = await lateBy(2000, { file: `${file}deadline: 10s\n`, units: [shelf, store] });
  await node.run('up');
  expect(node.startsOf(store.name)).toEqual([]);
});

test('a later unit that requires it stays down if it fails', async () => {
  const [store, index, search] = ['store.service', 'index.service', 'search.service'];
  const units: VirtualUnit[] = [
    { name: store, wants: [pacemaker, search], starts: [{ takes: 100, ends: { exitStatus: 1 } }] },
    { name: index, after: [store] },
    { name: search, requires: [store, index], after: [store, index] },
  ];
  const node = await lateBy(2000, { file: `${file}deadline: 10s\n`, units });
  await node.run('up');
  expect(node.started().filter(unit => [index, search, pacemaker].includes(unit))).toEqual([index]);
});

test('a oneshot runs once, although the prerequisite and a later unit both require it', async () => {
  const [store, index, prepare] = ['store.service', 'index.service', 'prepare.service'];
  const units: VirtualUnit[] = [
    { name: prepare, type: 'oneshot', starts: [{ takes: 100 }, { ends: { exitStatus: 1 } }] },
    { name: store, wants: [pacemaker], requires: [prepare, index], after: [prepare] },
    { name: index, requires: [prepare], after: [store, prepare] },
  ];
  const node = await lateBy(2000, { file, units });
  await node.run('up');
  expect(node.started().filter(unit => [store, index].includes(unit))).toEqual([store, index]);
});

test('it does not start if a later requirement lacks a unit', async () => {
  const store = { name: 'store.service', wants: [pacemaker], requires: ['index.service'] };
  const index = { name: 'index.service', after: [store.name], requires: ['missing.service'] };
  const node = await lateBy(2000, { file: `${file}deadline: 10s\n`, units: [store, index] });
  await node.run('up');
  expect(node.startsOf(store.name)).toEqual([]);
});
