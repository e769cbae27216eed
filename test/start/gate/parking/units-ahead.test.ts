/** The order of the unit files holds for the services of muster.yaml, in an ordinary boot and after parking. */
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { unparkUnit } from '../../../../src/system/muster-units.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { lateBy, waitsForData, type Boot } from '../support/boot.ts';

const service = (name: string, more: Partial<VirtualUnit> = {}): VirtualUnit => ({
  name: `${name}.service`,
  starts: [{ takes: 1000 }],
  ...more,
});
const after = (...names: string[]): Partial<VirtualUnit> => ({ after: names.map(name => `${name}.service`) });

function bootWith(time: number, services: string, enabled: readonly VirtualUnit[]): Promise<Boot> {
  const listed = enabled.filter(({ name }) => services.includes(name.replace('.service', '')));
  return lateBy(time, {
    file: waitsForData(`services: [${services}]`),
    enabled,
    gated: listed.map(({ name }) => name),
  });
}

async function runAndReadOrder(node: Boot, order: string): Promise<[number, string]> {
  const { code } = await node.run('up');
  await node.pass(10_000);
  const names = node.started().map(unit => unit.replace('.service', ''));
  return [code, names.filter(name => order.split(' ').includes(name)).join(' ')];
}

describe.each([
  { boot: 'an ordinary boot', time: 0 },
  { boot: 'a boot after parking', time: 200_000 },
])('$boot', ({ time }) => {
  test.each([
    {
      services: 'corosync, pacemaker, docker',
      units: [service('docker', { before: [pacemaker] })],
      order: 'docker pacemaker',
    },
    {
      services: 'corosync, pacemaker, web, db',
      units: [service('web', after('pacemaker', 'db')), service('db', after('pacemaker'))],
      order: 'pacemaker db web',
    },
    {
      services: 'corosync, pacemaker, web, db',
      units: [service('web', { wants: ['exporter.service'] }), service('exporter', after('db')), service('db')],
      order: 'pacemaker db exporter',
    },
    {
      services: 'web, db, corosync, pacemaker',
      units: [service('web', after('db')), service('db')],
      order: 'db web corosync',
    },
    {
      services: 'corosync, locks, pacemaker',
      units: [service('locks', after('dlm')), service('dlm', { ...after('corosync'), requires: [corosync] })],
      order: 'corosync dlm locks pacemaker',
    },
    {
      services: 'first, last, corosync, pacemaker',
      units: [service('first'), service('middle', after('first')), service('last', after('middle'))],
      order: 'first middle last corosync',
    },
    {
      services: 'corosync, pacemaker, first, last',
      units: [
        service('first', after('pacemaker')),
        service('middle', after('first')),
        service('last', after('middle')),
      ],
      order: 'pacemaker first middle last',
    },
    {
      services: 'corosync, pacemaker, locks',
      units: [service('locks', { ...after('corosync'), before: [pacemaker] })],
      order: 'corosync locks pacemaker',
    },
    {
      services: 'early, corosync, pacemaker',
      units: [service('early', after('db')), service('db', after('pacemaker'))],
      order: 'early pacemaker db',
    },
  ])('starts [$services] in the order $order', async ({ services, units, order }) => {
    expect(await runAndReadOrder(await bootWith(time, services, units), order)).toEqual([0, order]);
  });
});

test('a unit that somebody has stopped stays down', async () => {
  const units = [service('first'), service('middle', after('first')), service('last', after('middle'))];
  const node = await bootWith(200_000, 'first, last, corosync, pacemaker', units);
  node.systemctl(150_000, 'stop', 'middle.service');
  expect(await runAndReadOrder(node, 'first middle last')).toEqual([0, 'first last']);
});

test('a service does not start before its own prerequisites', async () => {
  const units = [service('docker', { before: [pacemaker] })];
  const file = 'services: [corosync, pacemaker, { unit: docker, requires: [spool] }]';
  const prerequisites = 'prerequisites: { data: { path: /srv/data }, spool: { path: /srv/spool } }';
  const node = await lateBy(200_000, {
    file: `version: 1\n${prerequisites}\n${file}`,
    enabled: units,
    gated: ['docker.service'],
  });
  node.at(300_000, () => node.world.host.files.put('/srv/spool'));
  expect(await runAndReadOrder(node, 'docker pacemaker')).toEqual([0, 'pacemaker docker']);
});

test('a queued oneshot that an earlier service waits for runs once in a typed run', async () => {
  const units = [service('web', after('db')), service('db', { type: 'oneshot' })];
  const node = await bootWith(0, 'web, db, corosync, pacemaker', units);
  node.trigger = 'manual';
  expect([(await node.run('up')).code, node.requests().includes('start db')]).toEqual([0, false]);
});

test('so does a parked one', async () => {
  const units = [service('web', after('db')), service('db', { type: 'oneshot' })];
  const node = await bootWith(700_000, 'web, db, corosync, pacemaker', units);
  expect((await node.run('up')).code).toBe(124);
  node.trigger = 'manual';
  expect((await node.run('up')).code).toBe(0);
  expect(
    node
      .requests()
      .filter(request => /^start (web|db)/.test(request))
      .slice(-2),
  ).toEqual(['start db', 'start web']);
});

describe('while a service waits for its prerequisite', () => {
  const services = 'corosync, pacemaker, { unit: app, requires: [data] }';
  const app = service('app', after('pacemaker', 'setup'));

  test('a unit ahead of it does not pull it in', async () => {
    const setup = service('setup', { ...after('pacemaker'), requires: [pacemaker], wants: [app.name] });
    const node = await bootWith(400_000, services, [app, setup]);
    expect(await runAndReadOrder(node, 'setup app')).toEqual([0, 'setup app']);
    expect(node.startsOf(app.name)[0]).toBeGreaterThan(400_000);
  });

  test('one that can start alone does so, because it may provide the prerequisite', async () => {
    const setup = service('setup', { ...after('pacemaker'), wants: [app.name] });
    const node = await bootWith(700_000, services, [app, setup]);
    expect(await runAndReadOrder(node, 'setup app')).toEqual([124, 'setup']);
  });

  test('a stop of the cluster holds, although that service requires pacemaker', async () => {
    const node = await bootWith(400_000, services, [{ ...app, requires: [pacemaker] }]);
    node.systemctl(399_999, 'stop', pacemaker);
    await node.run('up');
    expect(node.startsOf(pacemaker)).toHaveLength(1);
  });
});

test('a unit that pacemaker pulls in starts before a service that is ordered after it', async () => {
  const node = await lateBy(200_000, {
    file: waitsForData('services: [corosync, locks, pacemaker]'),
    enabled: [service('locks', after('dlm')), service('dlm', after('corosync'))],
    gated: ['locks.service'],
    daemons: { pacemaker: { wants: ['dlm.service'] } },
  });
  expect(await runAndReadOrder(node, 'corosync dlm locks')).toEqual([0, 'corosync dlm locks']);
});

test('a service waits while muster-unpark.service requests the units that may be ahead of it', async () => {
  const node = await bootWith(200_000, 'first, last, corosync, pacemaker', [service('first'), service('last')]);
  node.at(200_500, async () => {
    node.world.systemd.write({ name: unparkUnit, type: 'oneshot', starts: [{ takes: 5000 }] });
    await node.world.systemd.reload();
    node.world.systemd.administrator.start(unparkUnit);
  });
  expect([(await node.run('up')).code, node.startsOf('last.service')]).toEqual([0, [206_500]]);
});

test('a first service that a daemon pulls in stays on the list if another unit is ordered after it', async () => {
  const node = await lateBy(700_000, {
    file: waitsForData('services: [first, corosync, pacemaker]'),
    enabled: [service('first'), service('next', after('first'))],
    gated: ['first.service'],
    daemons: { pacemaker: { wants: ['first.service'] } },
  });
  await node.run('up');
  expect((await node.parked()).filter(line => /^(first|next)/.test(line))).toEqual([
    'first.service own',
    'next.service follows',
  ]);
});
