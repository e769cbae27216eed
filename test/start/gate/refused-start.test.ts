import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { lateBy, waitsForData } from './support/boot.ts';

const scrub: VirtualUnit = { name: 'scrub.service', type: 'oneshot', remainAfterExit: true, conflicts: [pacemaker] };
const early: VirtualUnit = { name: 'early.service', requires: [scrub.name], after: [scrub.name] };
const awaitsScrub = (more = ''): string =>
  `version: 1\nprerequisites: { clean: { unit: scrub.service, start: true${more} } }`;

test.each([
  { how: 'lists as a service', file: waitsForData('services: [scrub, corosync, pacemaker]') },
  { how: 'pulls in through a service', file: waitsForData('services: [early, corosync, pacemaker]') },
  { how: 'starts for a prerequisite', file: awaitsScrub() },
])('a conflicting unit that the file $how starts in an ordinary boot, and then the cluster', async ({ file }) => {
  const node = await lateBy(0, { file, units: [scrub, early] });
  expect((await node.run('up')).code).toBe(0);
  expect(node.started().filter(unit => [scrub.name, corosync, pacemaker].includes(unit))).toEqual([
    scrub.name,
    corosync,
    pacemaker,
  ]);
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(5000);
});

test('the unit does not stop a cluster that has started without it', async () => {
  const node = await lateBy(0, { file: awaitsScrub(', required: false, timeout: 1s'), units: [scrub] });
  expect((await node.run('up')).code).toBe(0);
  await node.pass(10_000);
  expect(node.world.systemd.activeUnits([scrub.name, pacemaker])).toEqual([pacemaker]);
});

test('a refusal that outlasts parking fails the service', async () => {
  const other: VirtualUnit = { name: 'other.service', type: 'notify', starts: [{ takes: 60_000 }] };
  const file = waitsForData('services: [scrub, corosync, pacemaker]');
  const node = await lateBy(1000, { file, units: [{ ...scrub, conflicts: [other.name] }, other] });
  node.systemctl(500, 'start', other.name);
  const { code, out, err } = await node.run('up');
  expect([code, out + err]).toEqual([1, expect.stringContaining("other.service has 'start' job queued")]);
});
