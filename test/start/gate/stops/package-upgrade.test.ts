import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { Milliseconds } from '../../../../src/lib/duration.ts';
import { lateBy, stops, waitsForData, type Boot, type BootOptions } from '../support/boot.ts';

const db = { name: 'db.service', after: [pacemaker], requires: [pacemaker] };
const slow = { name: 'slow.service', after: [corosync], before: [pacemaker], starts: [{ takes: 80_000 }] };
const dataAt = 300_000;
const stopAt = 40_000;

const waitsForDb = (daemons: string): string => waitsForData(`services: [${daemons}, { unit: db, requires: [data] }]`);
const dbWaits: BootOptions = { file: waitsForDb('corosync, pacemaker'), enabled: [db], gated: [db.name] };

const phases: Readonly<Record<string, BootOptions>> = {
  'a later service waits': dbWaits,
  'corosync starts': { ...dbWaits, daemons: { corosync: { starts: [{ takes: 80_000 }] } } },
  'pacemaker starts': { ...dbWaits, daemons: { pacemaker: { type: 'notify', starts: [{ takes: 55_000 }, {}] } } },
  'a service between the daemons starts': {
    file: waitsForDb('corosync, slow, pacemaker'),
    enabled: [slow, db],
    gated: [slow.name, db.name],
  },
};

function setPackageState(node: Boot, time: Milliseconds, state: string): void {
  const stdout = `Status: install ok ${state}\n`;
  node.at(time, () => node.world.host.commands.answer(['dpkg-query', '--status', 'pacemaker'], { stdout }));
}

function beginUpgrade(node: Boot): void {
  setPackageState(node, stopAt - 1, 'unpacked');
  node.systemctl(stopAt, 'stop', pacemaker);
}

test.for(Object.keys(phases).flatMap(phase => [5000, 100_000].map(takes => ({ phase, takes }))))(
  'the run continues after an upgrade of $takes ms while $phase',
  async ({ phase, takes }) => {
    const node = await lateBy(dataAt, phases[phase]);
    beginUpgrade(node);
    node.systemctl(stopAt + takes, 'start', pacemaker);
    setPackageState(node, stopAt + takes + 2000, 'installed');

    expect((await node.run('up')).code).toBe(0);
    expect(node.startsOf(db.name)).toEqual([dataAt]);
    expect(stops(node)).not.toContain('stop corosync');
  },
);

test('the stop counts if the upgrade ends without a start', async () => {
  const node = await lateBy(dataAt, dbWaits);
  beginUpgrade(node);
  setPackageState(node, 60_000, 'installed');
  expect((await node.run('up')).code).toBe(3);
  expect(node.world.host.clock.now()).toBeLessThan(65_000);
});

test('the stop counts after one deadline if the upgrade never ends', async () => {
  const node = await lateBy(dataAt, dbWaits);
  beginUpgrade(node);
  expect((await node.run('up')).code).toBe(3);
  expect(Math.floor(node.world.host.clock.now() / 60_000)).toBe(10);
  expect(node.startsOf(pacemaker)).toHaveLength(1);
});

test('the stop counts at once if somebody stops corosync too', async () => {
  const node = await lateBy(dataAt, dbWaits);
  beginUpgrade(node);
  node.systemctl(stopAt + 1000, 'stop', corosync);
  expect((await node.run('up')).code).toBe(3);
  expect(node.world.host.clock.now()).toBeLessThan(stopAt + 5000);
});

test('an interrupted upgrade does not delay the next attempt after a failure', async () => {
  const fails = { takes: 100, ends: { exitStatus: 8 } };
  const daemons = { corosync: { starts: [fails, fails, fails, {}] } };
  const node = await lateBy(0, { file: waitsForData('stack: { attempts: 2 }'), daemons });
  setPackageState(node, 0, 'half-configured');
  expect((await node.run('up')).code).toBe(0);
  expect(node.startsOf(pacemaker)[0]).toBeLessThan(10_000);
});
