import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { lateBy, multiUser, waitsForData } from './support/boot.ts';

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

const listsScrub = waitsForData('services: [scrub, corosync, pacemaker]');
const slow: VirtualUnit = { name: 'slow.service', type: 'notify', starts: [{ takes: 60_000 }] };

test.each([listsScrub, awaitsScrub()])('a unit that closes a cycle of queued jobs starts after parking', async file => {
  const units = [{ ...scrub, conflicts: [], after: [multiUser], before: [corosync] }];
  const node = await lateBy(0, { file, units });
  expect((await node.run('up')).code).toBe(0);
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(5000);
});

test.each([
  { where: 'before', file: listsScrub },
  { where: 'after', file: waitsForData('services: [corosync, pacemaker, scrub]') },
])('a service $where the daemons waits for a conflicting job of the boot', async ({ file }) => {
  const node = await lateBy(0, { file, enabled: [slow], units: [{ ...scrub, conflicts: [slow.name] }] });
  expect((await node.run('up')).code).toBe(0);
  expect(node.world.systemd.activeUnits([scrub.name, pacemaker])).toEqual([scrub.name, pacemaker]);
});

test('a stop of the cluster in that wait keeps the service down', async () => {
  const node = await lateBy(0, { file: listsScrub, enabled: [slow], units: [{ ...scrub, conflicts: [slow.name] }] });
  node.systemctl(30_000, 'stop', corosync);
  expect([(await node.run('up')).code, node.startsOf(scrub.name)]).toEqual([3, []]);
});

test('after the boot, muster does not override a conflicting job', async () => {
  const node = await lateBy(200_000, { file: listsScrub, units: [{ ...scrub, conflicts: [slow.name] }, slow] });
  node.world.systemd.systemState = () => Promise.resolve(node.ports.clock.now() < 100_000 ? 'starting' : 'running');
  node.systemctl(190_000, 'start', slow.name);
  const { code, out, err } = await node.run('up');
  expect([code, out + err]).toEqual([1, expect.stringContaining("slow.service has 'start' job queued")]);
});

test('the next run goes on waiting for a job of the boot that outlasts the deadline', async () => {
  const file = `${listsScrub}\ndeadline: 40s`;
  const node = await lateBy(0, { file, enabled: [slow], units: [{ ...scrub, conflicts: [slow.name] }] });
  const { code, err } = await node.run('up');
  expect([code, err]).toEqual([124, expect.stringContaining('until the job of slow.service has ended')]);
  expect((await node.run('up')).code).toBe(0);
});
