/** Boots in which corosync could not start without muster either. */
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { rejoinGuardFolder } from '../../../../src/start/rejoin/crash-records.ts';
import { corosyncConf } from '../../../harnesses/lab/cluster-files.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import {
  boot,
  follows,
  needs,
  sbdUnit,
  startsOfAll,
  waitsForData,
  wants,
  withSbd,
  type Boot,
} from '../support/boot.ts';

const site = [follows, wants, needs];
const siteNames = site.map(({ name }) => name);
const conf = '/etc/corosync/corosync.conf';
const confWith = (address: string) => corosyncConf(2).replace('10.77.0.11', address);
const plain = 'version: 1\n';
const optional = 'version: 1\nprerequisites: { data: { path: /srv/data, required: false, timeout: 10s } }\n';
const noFile = `parser error: Can't read file ${conf}: No such file or directory\n`;
const mistake = `parser error: ${conf}:3: Missing closing brace\n`;
const noName = "parse error in config: failed to parse node address 'n2'\n";

async function rejecting(stderr: string, file: string, more: Partial<VirtualUnit> = {}): Promise<Boot> {
  const starts = [{ takes: 10, ends: { exitStatus: 8 } }, { takes: 300 }];
  const daemons = { corosync: { ...withSbd.daemons.corosync, starts, ...more } };
  const node = await boot({ ...withSbd, daemons, file, enabled: site });
  node.world.host.files.put(conf, { text: confWith('10.77.0.11') });
  node.world.host.commands.answer(['corosync', '-t'], { exitCode: 8, stderr });
  return node;
}

const startRequests = (node: Boot): number[] =>
  node.world.systemd.requests
    .filter(({ method, subject }) => method === 'start' && subject === corosync)
    .map(({ at }) => at);

describe('corosync fails once and alone, and the units that can do without it start', () => {
  test.each([
    ['at once without corosync.conf', noFile, plain, 3000],
    ['when an optional prerequisite that may bring the file is given up', noFile, optional, 10_000],
    ['at once with a mistake, whatever else is missing', mistake, waitsForData(), 3000],
    ['at the end of the boot if a name does not resolve', noName, plain, 90_000],
  ])('%s', async (_, stderr, file, time) => {
    const node = await rejecting(stderr, file);
    expect([(await node.run('up')).code, (await node.run('up')).code]).toEqual([124, 124]);
    expect(startRequests(node)).toEqual([time]);
    expect(startsOfAll(node, [...siteNames, sbdUnit])).toEqual([[time], [time], [], []]);
  });

  test.each([noFile, noName])('but not while a missing prerequisite may fix it: %s', async stderr => {
    const node = await rejecting(stderr, waitsForData());
    await node.run('up');
    expect([startRequests(node), ...startsOfAll(node, siteNames)]).toEqual([[], [], [], []]);
  });
});

test('muster goes on waiting, and starts the cluster once the mistake is gone', async () => {
  const node = await rejecting(mistake, plain);
  node.at(30_000, () => node.world.host.commands.answer(['corosync', '-t'], { exitCode: 0 }));
  expect((await node.run('up')).code).toBe(0);
  expect(startsOfAll(node, [pacemaker, ...siteNames]).map(({ length }) => length)).toEqual([1, 1, 1, 1]);
});

test('a cluster that somebody has stopped is not started, even to fail', async () => {
  const node = await rejecting(mistake, plain);
  node.systemctl(2000, 'stop', pacemaker);
  expect([(await node.run('up')).code, startRequests(node)]).toEqual([3, []]);
});

describe('without the ring address, the units that can do without the cluster start', () => {
  test.each([
    { when: 'the boot ends', file: waitsForData(), time: 90_000, isRequestedEarly: false },
    { when: 'the deadline ends the boot', file: `${plain}deadline: 30s\n`, time: 30_000, isRequestedEarly: false },
    { when: 'a boot that has ended early would have', file: plain, time: 90_000, isRequestedEarly: true },
  ])('when $when', async ({ file, time, isRequestedEarly }) => {
    const node = await boot({ file, enabled: site });
    node.world.host.files.put(conf, { text: confWith('10.99.0.11') });
    if (isRequestedEarly) node.systemctl(1000, 'start', pacemaker);
    expect((await node.run('up')).code).toBe(124);
    expect([startRequests(node), ...startsOfAll(node, siteNames)]).toEqual([[], [time], [time], []]);
  });
});

test('corosync is not started alone if the file was fixed since the last check', async () => {
  const node = await rejecting(mistake, waitsForData());
  node.at(2999, () => node.world.host.commands.answer(['corosync', '-t'], { exitCode: 0 }));
  await node.run('up');
  expect(startRequests(node)).toEqual([]);
});

test('a corosync with Restart= is not started to fail, because the rejoin guard would count a crash', async () => {
  const node = await rejecting(mistake, `${plain}rejoin: { afterUncleanShutdown: hold }\n`, { restartAfter: 1000 });
  await node.run('up');
  expect([startRequests(node), node.startsOf(follows.name)]).toEqual([[], [3000]]);
});

test('after a crash, corosync fails only when the pause is over', async () => {
  const node = await rejecting(mistake, `${plain}rejoin: { pause: 60s }\n`);
  node.stores.put(`${rejoinGuardFolder}/running`, 'run-1\n');
  await node.run('up');
  expect([startRequests(node), node.startsOf(follows.name)]).toEqual([[60_000], [3000]]);
});

test('`muster up` by hand does not start corosync to fail', async () => {
  const node = await rejecting(mistake, plain);
  node.trigger = 'manual';
  await node.run('up');
  expect(startRequests(node)).toEqual([]);
});

describe('an old result of the check lets no unit start ahead of the cluster', () => {
  const startsWell = { starts: [{ takes: 300 }] };
  const repair = (node: Boot): void => node.world.host.commands.answer(['corosync', '-t'], { exitCode: 0 });
  const listOrder = (node: Boot): string[] => node.started().filter(unit => [pacemaker, follows.name].includes(unit));

  test.each([
    { stderr: noFile, at: 41_000 },
    { stderr: noFile, at: 200_000 },
    { stderr: noName, at: 200_000 },
    { stderr: 'parse error in config: Nodes for link 0 have different IP families', at: 41_000 },
    { stderr: "The 'monitor' user is not found in /etc/passwd, please read the documentation.", at: 41_000 },
  ])('if a prerequisite ends $stderr after $at ms', async ({ stderr, at }) => {
    const node = await rejecting(stderr, waitsForData(), startsWell);
    node.at(at, () => repair(node));
    node.at(at, () => node.world.host.files.put('/srv/data', { text: '' }));
    expect([(await node.run('up')).code, listOrder(node)]).toEqual([0, [pacemaker, follows.name]]);
    expect(node.startsOf(corosync)[0]).toBeLessThan(at + 1000);
  });

  test.each([41_000, 45_000, 120_000])('if a job ahead of corosync brings the key after %i ms', async takes => {
    const key: VirtualUnit = { name: 'key.service', type: 'oneshot', before: [corosync], starts: [{ takes }] };
    const node = await boot({ file: plain, enabled: [follows, key] });
    node.world.host.commands.answer(['corosync', '-t'], { exitCode: 8, stderr: noFile });
    node.at(takes - 1, () => repair(node));
    expect([(await node.run('up')).code, listOrder(node)]).toEqual([0, [pacemaker, follows.name]]);
    expect(node.startsOf(corosync)[0]).toBeLessThan(takes + 1000);
  });

  test('if such a job outlasts the deadline', async () => {
    const key: VirtualUnit = { name: 'key.service', type: 'oneshot', before: [corosync], starts: [{ takes: 45_000 }] };
    const node = await boot({ file: `${plain}deadline: 30s`, enabled: [follows, key] });
    node.world.host.commands.answer(['corosync', '-t'], { exitCode: 8, stderr: noFile });
    node.at(44_999, () => repair(node));
    expect([(await node.run('up')).code, (await node.run('up')).code]).toEqual([124, 0]);
    expect(listOrder(node)).toEqual([pacemaker, follows.name]);
    expect(node.startsOf(corosync)[0]).toBeGreaterThan(45_000);
  });

  test('if only a late name remains of a mistake', async () => {
    const node = await rejecting(mistake, plain, startsWell);
    node.at(500, () => node.world.host.commands.answer(['corosync', '-t'], { exitCode: 8, stderr: noName }));
    node.at(30_000, () => repair(node));
    expect([(await node.run('up')).code, listOrder(node)]).toEqual([0, [pacemaker, follows.name]]);
  });
});

test('an endless job that delays only pacemaker does not keep the other units waiting for a broken corosync', async () => {
  const quorum: VirtualUnit = {
    name: 'quorum.service',
    type: 'oneshot',
    before: [pacemaker],
    starts: [{ ends: 'never' }],
  };
  const daemons = { corosync: { starts: [{ ends: { exitStatus: 8 } }] } };
  const node = await boot({ file: plain, daemons, enabled: [follows, quorum] });
  node.world.host.commands.answer(['corosync', '-t'], { exitCode: 8, stderr: mistake });
  await node.run('up');
  expect([startRequests(node), node.startsOf(follows.name)]).toEqual([[600_000], [600_000]]);
});
