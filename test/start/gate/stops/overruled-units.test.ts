import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { lateBy, waitsForData } from '../support/boot.ts';

const rival = { name: 'maintenance.service', conflicts: [pacemaker] };

test('`muster up` stops a unit that has stopped the running cluster', async () => {
  const node = await lateBy(0, { units: [rival] });
  await node.run('up');
  node.systemctl(10_000, 'start', rival.name);
  await node.pass(20_000);
  node.trigger = 'manual';
  expect((await node.run('up')).code).toBe(0);
  expect(node.world.systemd.activeUnits([pacemaker, rival.name])).toEqual([pacemaker]);
});

test('`muster up --dry-run` leaves a conflicting unit running', async () => {
  const node = await lateBy(200_000, { units: [rival] });
  node.systemctl(100_000, 'start', rival.name);
  await node.run('up');
  node.trigger = 'manual';
  await node.run('up', '--dry-run');
  expect(node.world.systemd.activeUnits([pacemaker, rival.name])).toEqual([rival.name]);
});

test.each([
  { what: 'refuses a stop by hand', file: { refuseManualStop: true } },
  { what: 'is slow to stop', file: { stopTakes: 2000 } },
])('an overruled unit that $what does not keep the cluster down', async ({ file }) => {
  const node = await lateBy(200_000, { units: [{ ...rival, ...file }] });
  node.systemctl(100_000, 'start', rival.name);
  node.systemctl(150_000, 'start', corosync);
  expect((await node.run('up')).code).toBe(0);
  await node.pass(5000);
  expect(node.world.systemd.activeUnits([pacemaker, rival.name])).toEqual([pacemaker]);
});

test('`muster up` stops a conflicting unit that is still starting', async () => {
  const node = await lateBy(200_000, { units: [{ ...rival, type: 'notify', starts: [{ takes: 3_600_000 }] }] });
  node.systemctl(100_000, 'start', rival.name);
  await node.run('up');
  node.trigger = 'manual';
  expect((await node.run('up')).code).toBe(0);
  expect(await node.ports.systemd.unit(rival.name)).toMatchObject({ activeState: 'failed', job: undefined });
});

test.each([
  { what: 'the unit that it runs in', cgroup: rival.name },
  { what: 'a part of it in which it runs', cgroup: 'script.service' },
  { what: 'a part of it that the file lists', services: 'services: [script, corosync, pacemaker]' },
])('`muster up` spares a conflicting unit whose stop would end $what', async ({ cgroup = 'ssh.service', services }) => {
  const script = { name: 'script.service', partOf: [rival.name] };
  const node = await lateBy(200_000, { file: waitsForData(services), units: [rival, script] });
  node.systemctl(100_000, 'start', rival.name, script.name);
  await node.run('up');
  node.trigger = 'manual';
  node.world.host.files.put('/proc/self/cgroup', { text: `0::/system.slice/${cgroup}\n` });
  expect((await node.run('up')).code).toBe(0);
  expect(node.world.systemd.activeUnits([pacemaker, script.name])).toEqual([pacemaker, script.name]);
});
