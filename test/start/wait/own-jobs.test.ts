/** The unit of a prerequisite is ordered before a daemon, and its start hangs. */
import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { boot, lateBy, reportOf, runRepeatedly } from '../gate/support/boot.ts';
import { dataEntry, fails, startsStore, store } from './support/store.ts';

const optional = ', required: false, timeout: 30s';
const hangs: VirtualUnit = { name: store, type: 'oneshot', before: [corosync], starts: [{ ends: 'never' }] };
const hangsInRetry: VirtualUnit = { ...hangs, starts: [fails, { ends: 'never' }] };

test.each([corosync, pacemaker])('a retry delays %s only until the timeout', async daemon => {
  const enabled = [{ ...hangsInRetry, before: [daemon] }];
  const node = await lateBy(10_000, { file: startsStore(optional, dataEntry), enabled });
  await node.run('up');
  expect(node.startsOf(pacemaker)[0]).toBeGreaterThan(30_000);
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(35_000);
  expect(await reportOf(node)).toContain('the start of store.service did not end');
});

test('a further run cancels the job of an earlier one', async () => {
  const node = await lateBy(700_000, { file: startsStore(optional, dataEntry), units: [hangs] });
  expect(await runRepeatedly(node)).toEqual([124, 0]);
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(705_000);
});

test.each([true, false])(
  'an entry of a later service delays the cluster until the deadline, required: %s',
  async required => {
    const services = 'services: [corosync, pacemaker, { unit: app, requires: [store] }]';
    const file = startsStore(`, required: ${required}`, `${dataEntry}${services}`);
    const node = await lateBy(10_000, { file, units: [hangs, { name: 'app.service' }] });
    await node.run('up');
    expect(node.startsOf(pacemaker)[0]).toBeGreaterThan(600_000);
    expect(node.startsOf(pacemaker)[0]).toBeLessThan(605_000);
  },
);

test.each([
  { start: { takes: 60_000 }, backups: 1, latest: 65_000 },
  { start: { ends: 'never' }, backups: 0, latest: 605_000 },
] as const)(
  'the job stays until the deadline if another one requires it: $start',
  async ({ start, backups, latest }) => {
    const backup: VirtualUnit = { name: 'backup.service', requires: [store], after: [store] };
    const units = [{ ...hangs, remainAfterExit: true, starts: [start] }, backup];
    const node = await boot({ file: startsStore(optional), units });
    node.systemctl(15_000, 'start', backup.name);
    await node.run('up');
    expect(node.startsOf(backup.name)).toHaveLength(backups);
    expect(node.startsOf(pacemaker)[0]).toBeLessThan(latest);
  },
);

test('the record keeps no job that has ended', async () => {
  const node = await boot({ file: startsStore(), units: [{ name: store, starts: [fails] }] });
  await node.run('up');
  expect((await node.ports.files.read('/run/muster/results'))?.split('own-job').length).toBeLessThanOrEqual(2);
});

test('the job of the boot stays, as on an enabled node', async () => {
  const node = await boot({ file: startsStore(optional), enabled: [hangs] });
  await node.run('up');
  expect(await node.queued(store)).toEqual([store]);
  expect(node.startsOf(corosync)).toEqual([]);
});
