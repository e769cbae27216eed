import { expect, test } from 'vitest';
import { defaultCorosyncConfPath } from '../../../../src/cluster/corosync-conf.ts';
import { corosync } from '../../../../src/cluster/unit-names.ts';
import { corosyncConf } from '../../../harnesses/lab/cluster-files.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { boot, failsAtFirst, follows, waitsForData, type Boot, type BootOptions } from '../support/boot.ts';

const keys: VirtualUnit = { name: 'keys.service', type: 'oneshot' };
const tunnel: VirtualUnit = { name: 'tunnel.service' };
const services = 'services: [keys, tunnel, corosync, pacemaker]';

function setRingAddress({ world }: Boot, addresses: string[]): void {
  world.host.links.set('eth0', { up: true, carrier: true, addresses });
}

async function bootWithoutRing(
  file: string,
  enabled = [keys, tunnel],
  daemons: BootOptions['daemons'] = {},
): Promise<Boot> {
  const node = await boot({ file, enabled, daemons, gated: [keys.name, tunnel.name] });
  node.world.host.files.put(defaultCorosyncConfPath, { text: corosyncConf(2) });
  setRingAddress(node, []);
  return node;
}

const requestsOf = (node: Boot, { name }: VirtualUnit): number[] =>
  node.world.systemd.requests
    .filter(({ method, subject }) => method === 'start' && subject === name)
    .map(({ at }) => at);

test('after bootWait, the services before the daemons start once and in their order', async () => {
  const node = await bootWithoutRing(`version: 1\n${services}`, [{ ...keys, starts: [{ takes: 1000 }] }, tunnel]);
  node.at(92_000, () => setRingAddress(node, ['10.77.0.11']));
  expect((await node.run('up')).code).toBe(0);
  expect([requestsOf(node, keys), requestsOf(node, tunnel)]).toEqual([[90_000], [91_000]]);
});

test('they still wait for any other prerequisite', async () => {
  const node = await bootWithoutRing(waitsForData(services));
  expect([(await node.run('up')).code, requestsOf(node, keys)]).toEqual([124, []]);
});

test('one that fails without the address costs the cluster nothing', async () => {
  const node = await bootWithoutRing(`version: 1\n${services}`, [{ ...keys, ...failsAtFirst }, tunnel]);
  node.at(200_000, () => setRingAddress(node, ['10.77.0.11']));
  expect((await node.run('up')).code).toBe(0);
  expect(node.startsOf(tunnel.name)[0]).toBeGreaterThanOrEqual(200_000);
  expect(node.startsOf(corosync)).toHaveLength(1);
});

test.each([
  { where: 'behind an optional one that fails', list: '{ unit: keys, required: false }, tunnel, corosync, pacemaker' },
  { where: 'after pacemaker', list: 'corosync, pacemaker, tunnel' },
])('a service starts for the address even if it is listed $where', async ({ list }) => {
  const enabled = [
    { ...keys, ...failsAtFirst },
    { ...tunnel, before: [corosync] },
  ];
  const node = await bootWithoutRing(`version: 1\nservices: [${list}]`, enabled);
  await node.run('up');
  expect(node.startsOf(tunnel.name)).toHaveLength(1);
});

test('the next run does not repeat a oneshot', async () => {
  const node = await bootWithoutRing(`version: 1\n${services}`);
  node.at(700_000, () => setRingAddress(node, ['10.77.0.11']));
  expect([(await node.run('up')).code, (await node.run('up')).code]).toEqual([124, 0]);
  expect(requestsOf(node, keys)).toHaveLength(1);
});

test.each([
  { lacks: 'a name', stderr: "parse error in config: failed to parse node address 'n2'\n", time: 90_000 },
  { lacks: 'its file', stderr: "parser error: Can't read file: No such file or directory\n", time: 3000 },
])('if corosync lacks $lacks, they start before corosync is tried', async ({ stderr, time }) => {
  const node = await bootWithoutRing(`version: 1\n${services}`, [{ ...keys, starts: [{ takes: 1000 }] }, tunnel]);
  const { commands } = node.world.host;
  setRingAddress(node, ['10.77.0.11']);
  commands.answer(['corosync', '-t'], { exitCode: 8, stderr });
  node.at(time + 999, () => commands.answer(['corosync', '-t'], { exitCode: 0 }));
  expect((await node.run('up')).code).toBe(0);
  expect([requestsOf(node, keys), requestsOf(node, { name: corosync })]).toEqual([[time], []]);
});

test.each([30_000, 200_000])('they undo no stop of what pacemaker requires at %d ms', async time => {
  const san = { name: 'san.service' };
  const daemons = { pacemaker: { requires: [corosync, san.name] } };
  const node = await bootWithoutRing(
    `version: 1\n${services}`,
    [keys, { ...tunnel, requires: [san.name] }, san],
    daemons,
  );
  node.systemctl(time, 'stop', san.name);
  node.at(900_000, () => setRingAddress(node, ['10.77.0.11']));
  expect([(await node.run('up')).code, (await node.run('up')).code]).toEqual([124, 3]);
  expect([node.startsOf(san.name).length, node.startsOf(corosync)]).toEqual([1, []]);
});

test('the next run leaves one down that somebody has stopped', async () => {
  const node = await bootWithoutRing(`version: 1\n${services}`, [keys, { ...tunnel, stopTakes: 10 }]);
  node.systemctl(200_000, 'stop', tunnel.name);
  expect([(await node.run('up')).code, (await node.run('up')).code]).toEqual([124, 124]);
  expect(node.startsOf(tunnel.name)).toHaveLength(1);
});

test('one that is listed after pacemaker waits for its own prerequisite', async () => {
  const file = waitsForData('services: [corosync, pacemaker, { unit: tunnel, requires: [data] }]');
  const node = await bootWithoutRing(file, [{ ...tunnel, before: [corosync] }]);
  expect([(await node.run('up')).code, node.startsOf(tunnel.name)]).toEqual([124, []]);
});

test('one that wants corosync starts without it', async () => {
  const node = await bootWithoutRing(`version: 1\n${services}`, [keys, { ...tunnel, wants: [corosync] }]);
  await node.run('up');
  expect([node.startsOf(tunnel.name).length, node.startsOf(corosync)]).toEqual([1, []]);
});

test('one that has crashed and then failed gets a start in the next run', async () => {
  const starts = [{ dies: { after: 5000, exitStatus: 1 } }, ...failsAtFirst.starts];
  const node = await bootWithoutRing(`version: 1\n${services}`, [keys, { ...tunnel, starts }]);
  for (let run = 0; run < 3; run += 1) await node.run('up');
  expect(node.world.systemd.activeUnits([tunnel.name])).toEqual([tunnel.name]);
});

test('an optional one starts without the stopped unit that it wants', async () => {
  const log = { name: 'log.service' };
  const file = 'version: 1\nservices: [{ unit: tunnel, required: false }, corosync, pacemaker]';
  const node = await bootWithoutRing(file, [log, { ...tunnel, wants: [log.name] }]);
  node.systemctl(30_000, 'stop', log.name);
  await node.run('up');
  expect(node.world.systemd.activeUnits([log.name, tunnel.name])).toEqual([tunnel.name]);
});

const slow = (unit: VirtualUnit, more: Partial<VirtualUnit> = {}): VirtualUnit => ({
  name: unit.name,
  starts: [{ takes: 1000 }],
  ...more,
});
const routes: VirtualUnit = { name: 'routes.service', after: [tunnel.name], before: [corosync] };

test.each([
  { site: 'a unit after the last one', enabled: [slow(keys), slow(tunnel), routes], order: [keys, tunnel, routes] },
  {
    site: 'a unit between them',
    enabled: [slow(keys), slow(routes, { after: [keys.name], before: [tunnel.name] }), tunnel],
    order: [keys, routes, tunnel],
  },
  { site: 'a reversed list', enabled: [slow(keys, { after: [tunnel.name] }), slow(tunnel)], order: [tunnel, keys] },
  {
    site: 'a unit that the first one wants',
    enabled: [slow(keys, { wants: [routes.name] }), slow(tunnel), routes],
    order: [tunnel, routes, keys],
  },
])('they keep the order of the unit files with $site', async ({ enabled, order }) => {
  const node = await bootWithoutRing(`version: 1\n${services}`, enabled);
  await node.run('up');
  const names = order.map(({ name }) => name);
  expect(node.started().filter(unit => names.includes(unit))).toEqual(names);
});

test('a unit after one of them waits with it for another prerequisite', async () => {
  const node = await bootWithoutRing(waitsForData(services), [keys, tunnel, routes]);
  node.at(200_000, () => node.world.host.files.put('/srv/data'));
  await node.run('up');
  expect(node.startsOf(routes.name)[0]).toBeGreaterThanOrEqual(200_000);
});

test('a unit after a stopped one does not wait for it', async () => {
  const file = 'version: 1\nservices: [{ unit: tunnel, required: false }, corosync, pacemaker]';
  const node = await bootWithoutRing(`${file}\nprerequisites: { data: { path: /srv/data } }`, [tunnel, routes]);
  node.systemctl(100_000, 'stop', tunnel.name);
  node.at(200_000, () => node.world.host.files.put('/srv/data'));
  await node.run('up');
  expect(node.world.systemd.activeUnits([tunnel.name, routes.name])).toEqual([routes.name]);
});

test.each([
  {
    result: 'waits for the cluster if the address comes',
    addresses: ['10.77.0.11'],
    order: [routes.name, corosync, follows.name],
  },
  { result: 'starts after them if it does not come', addresses: [], order: [routes.name, follows.name] },
])('a unit after pacemaker $result', async ({ addresses, order }) => {
  const node = await bootWithoutRing(`version: 1\n${services}`, [keys, slow(tunnel), slow(routes, routes), follows]);
  node.at(91_999, () => setRingAddress(node, addresses));
  await node.run('up');
  expect(node.started().filter(unit => order.includes(unit))).toEqual(order);
});

test('a last service before such a unit starts once its own prerequisite is met', async () => {
  const file = waitsForData('services: [corosync, pacemaker, { unit: tunnel, requires: [data] }]');
  const node = await bootWithoutRing(file, [slow(tunnel), { ...routes, requires: [tunnel.name] }]);
  node.at(200_000, () => node.world.host.files.put('/srv/data'));
  await node.run('up');
  expect([requestsOf(node, tunnel), requestsOf(node, routes)]).toEqual([[200_000], [201_000]]);
});

test('the next one starts once somebody has brought a failed one up', async () => {
  const node = await bootWithoutRing(`version: 1\n${services}`, [slow(keys, failsAtFirst), tunnel]);
  node.systemctl(200_000, 'start', keys.name);
  await node.run('up');
  expect(requestsOf(node, tunnel)).toEqual([200_000]);
});

test('an optional one that hangs delays the next one by its startTimeout', async () => {
  const file =
    'version: 1\nservices: [{ unit: keys, required: false, startTimeout: 30s }, tunnel, corosync, pacemaker]';
  const node = await bootWithoutRing(file, [{ ...keys, starts: [{ takes: 3_600_000 }] }, tunnel]);
  await node.run('up');
  expect(requestsOf(node, tunnel)).toEqual([120_000]);
});

test.each([
  { obstacle: 'another prerequisite is missing', file: waitsForData(services), first: keys },
  {
    obstacle: 'an earlier one hangs',
    file: `version: 1\n${services}`,
    first: { ...keys, starts: [{ takes: 3_600_000 }] },
  },
])('a unit may pull one in if $obstacle, because that may need the ring too', async ({ file, first }) => {
  const node = await bootWithoutRing(file, [first, tunnel, { ...routes, requires: [tunnel.name] }]);
  await node.run('up');
  expect(node.world.systemd.activeUnits([tunnel.name, routes.name])).toEqual([tunnel.name, routes.name]);
});

test('the next one starts once a very slow oneshot has finished', async () => {
  const node = await bootWithoutRing(`version: 1\n${services}`, [{ ...keys, starts: [{ takes: 320_000 }] }, tunnel]);
  await node.run('up');
  expect(requestsOf(node, tunnel)).toEqual([410_000]);
});

test.each([
  { required: false, ofRoutes: {}, started: [tunnel.name, routes.name] },
  { required: true, ofRoutes: {}, started: [routes.name] },
  { required: true, ofRoutes: { requires: [tunnel.name] }, started: [] },
])(
  'if a last service lacks a prerequisite with required: $required, $started start',
  async ({ required, ofRoutes, started }) => {
    const prerequisites = `{ data: { path: /srv/data, required: ${required} } }`;
    const list = 'corosync, pacemaker, { unit: tunnel, requires: [data] }, routes';
    const node = await bootWithoutRing(`version: 1\nprerequisites: ${prerequisites}\nservices: [${list}]`, [
      tunnel,
      { ...routes, ...ofRoutes },
    ]);
    await node.run('up');
    expect(node.world.systemd.activeUnits([tunnel.name, routes.name])).toEqual(started);
  },
);

test.each([
  { addresses: ['10.77.0.11'], order: [corosync, follows.name] },
  { addresses: [], order: [follows.name] },
])('a slow `corosync -t` after their start gives $order', async ({ addresses, order }) => {
  const node = await bootWithoutRing(`version: 1\n${services}`, [keys, slow(tunnel), slow(routes, routes), follows]);
  node.at(91_999, () => {
    node.world.host.commands.answer(['corosync', '-t'], { exitCode: 0, takes: 20_000 });
    setRingAddress(node, addresses);
  });
  await node.run('up');
  expect(node.started().filter(unit => order.includes(unit))).toEqual(order);
});

test.each([
  { list: 'tunnel, corosync, pacemaker', link: 'wants', active: [tunnel.name] },
  { list: 'corosync, pacemaker, tunnel', link: 'wants', active: [tunnel.name] },
  { list: 'tunnel, corosync, pacemaker', link: 'requires', active: [tunnel.name, keys.name] },
])('with $list, one starts although it $link a service that lacks its prerequisite', async ({ list, link, active }) => {
  const file = waitsForData(`services: [${list}, { unit: keys, requires: [data] }]`);
  const node = await bootWithoutRing(file, [slow(keys), { ...tunnel, before: [corosync], [link]: [keys.name] }]);
  await node.run('up');
  expect(node.world.systemd.activeUnits([tunnel.name, keys.name])).toEqual(active);
});
