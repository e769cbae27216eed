import { expect, test } from 'vitest';
import {
  readParkedUnits,
  writeParkedList,
  writeParkedListAndUnparkFlag,
  type ParkedUnit,
} from '../../../../src/start/gate/parking/parked-list.ts';
import { musterRunFolder } from '../../../../src/system/muster-units.ts';
import { boot } from '../support/boot.ts';

const own: ParkedUnit = {
  unit: 'corosync.service',
  role: 'own',
  isLate: false,
  wasEnabled: false,
  isWatched: false,
  wasQueued: false,
};
const late: ParkedUnit = {
  unit: 'app.service',
  role: 'needs',
  isLate: true,
  wasEnabled: true,
  isWatched: true,
  wasQueued: true,
};
const mark = `${musterRunFolder}/unpark`;

test('the list has the lines that the fallback reads, and the unpark flag only while a unit of the site is on it', async () => {
  const { ports, stores } = await boot();
  const list = `${musterRunFolder}/parked.${(await ports.systemd.unit('sysinit.target')).invocationId}`;
  await writeParkedListAndUnparkFlag([own, late], ports);
  expect([stores.text(list), stores.text(mark)]).toEqual([
    'corosync.service own\napp.service needs late enabled watched queued\n',
    '',
  ]);
  expect(await readParkedUnits(ports)).toEqual([own, late]);
  await writeParkedListAndUnparkFlag([own], ports);
  expect(stores.names()).toEqual([list]);
  await writeParkedListAndUnparkFlag([], ports);
  expect(stores.names()).toEqual([]);
});

test('a line with an unknown role is left out', async () => {
  const { ports, stores } = await boot();
  await writeParkedListAndUnparkFlag([own], ports);
  stores.put(stores.names()[0] ?? '', 'a.service nee\n\ncorosync.service own\n');
  expect(await readParkedUnits(ports)).toEqual([own]);
});

test('the list does not outlive a soft-reboot', async () => {
  const node = await boot();
  await writeParkedListAndUnparkFlag([own, late], node.ports);
  node.world.systemd.vanish('sysinit.target');
  node.world.systemd.administrator.start('sysinit.target');
  await node.pass(0);
  const nextProcess = { ...node.ports, systemd: { ...node.ports.systemd } };
  expect(await readParkedUnits(nextProcess)).toEqual([]);
});

test('a full /run fails neither writing nor reading', async () => {
  const { ports, stores } = await boot();
  stores.fail(musterRunFolder, 'ENOSPC');
  await writeParkedListAndUnparkFlag([own, late], ports);
  expect(await readParkedUnits(ports)).toEqual([]);
});

test('a parked service of the file needs the unpark flag too, or `pcs cluster start` would leave it down', async () => {
  const { ports, stores } = await boot();
  await writeParkedListAndUnparkFlag([own, { ...own, unit: 'agent.service' }], ports);
  expect(stores.text(mark)).toBe('');
});

test('units that still have their jobs set no unpark flag', async () => {
  const { ports, stores } = await boot();
  await writeParkedList([own, late], ports);
  expect([await readParkedUnits(ports), stores.text(mark)]).toEqual([[own, late], undefined]);
});
