import { expect, test } from 'vitest';
import { createNodeFacts, type NodeFacts } from '../../../src/advice/checks/node-facts.ts';
import {
  checkInstalledStopOrder,
  checkStopAfterPacemaker,
  checkStopOrder,
  findUnitsToStopAfterPacemaker,
  readInstalledStopOrder,
} from '../../../src/advice/file/stop-order.ts';
import { cibPath } from '../../../src/cluster/pacemaker/cib.ts';
import { generatedDropInPath, stopOrderTarget, stopOrderUnit } from '../../../src/system/muster-units.ts';
import { cib, primitive } from '../support/cib.ts';
import { fakeSystemd, type FakeUnit } from '../support/fake-systemd.ts';
import { config, files, node, programs } from '../support/node.ts';
import { findings } from '../support/start-findings.ts';

const dropIn = generatedDropInPath(stopOrderTarget);
const written = { [dropIn]: '# muster\n[Unit]\nAfter=store.service\n' };
const resourceDropIn = '/run/systemd/system/store.service.d/50-pacemaker.conf';
const store: FakeUnit = { unitFileState: 'enabled', wantedBy: ['multi-user.target'] };

function facts(
  units: Record<string, FakeUnit>,
  content: Record<string, string> = {},
  file = 'prerequisites: { store: { unit: store } }',
): NodeFacts {
  const systemd = fakeSystemd(node({ 'store.service': store, ...units }));
  return createNodeFacts(config(file), { systemd, files: files({ ...programs, ...content }) });
}

test.each([
  ['enabled', written, 0],
  ['enabled', {}, 1],
  ['disabled', written, 1],
])('a written order counts only while its unit is enabled: %s, %j', async (unitFileState, content, count) => {
  expect(await checkStopOrder(facts({ [stopOrderUnit]: { unitFileState } }, content))).toHaveLength(count);
});

test('a run does not report an exposed unit, because it writes the order', async () => {
  expect(await checkStopOrder(facts({}))).toMatchObject([{ code: 'stop-order', severity: 'warning' }]);
  expect(await findings(facts({}))).toEqual([]);
});

test('a node without pacemaker has no resources to stop', async () => {
  expect(await checkStopOrder(facts({}, {}, 'services: [corosync]\nstopAfterPacemaker: [store]'))).toEqual([]);
});

test.each<[string, Record<string, FakeUnit>, Record<string, string>]>([
  ['has become a resource', {}, { [cibPath]: cib(primitive('store', 'systemd:store')) }],
  ['runs as a resource, while cib.xml is damaged', {}, { [cibPath]: '', [resourceDropIn]: '[Unit]\n' }],
  ['comes after pacemaker now', { 'store.service': { ...store, after: ['pacemaker.service'] } }, {}],
])('a unit that %s leaves the order, and is reported while it is written there', async (_, units, content) => {
  const changed = facts(units, { ...written, ...content });
  expect(await findUnitsToStopAfterPacemaker(changed)).toEqual([]);
  expect(await checkInstalledStopOrder(changed)).toMatchObject([
    { code: 'stop-order', message: expect.stringMatching(/^store\.service is in muster's stop order/) as string },
  ]);
  expect(await checkInstalledStopOrder(facts({}, written))).toEqual([]);
});

test('the helpers of an NFS server leave the order with it', async () => {
  const nfs = { [cibPath]: cib(primitive('nfs', 'systemd:nfs-server')) };
  expect(await findUnitsToStopAfterPacemaker(facts({}, nfs, 'stopAfterPacemaker: [rpc-statd, store]'))).toEqual([
    'store.service',
  ]);
});

test('a drop-in that cannot be read does not pass for an empty one', async () => {
  await expect(readInstalledStopOrder(files({ [dropIn]: new Error('EACCES') }))).rejects.toThrow('EACCES');
});

test('a line of the drop-in that is commented out orders nothing', async () => {
  const text = '[Unit]\n#After=old.service\nAfter=store.service\n';
  expect(await readInstalledStopOrder(files({ [dropIn]: text }))).toEqual(['store.service']);
});

test.each([
  ['both of its names', '[iscsi, open-iscsi]', 'open-iscsi.service'],
  ['only its alias', '[iscsi]', 'iscsi.service'],
])('a unit that is listed under %s is reported once', async (_, list, name) => {
  const units = { 'iscsi.service': { ...store, id: 'open-iscsi.service' }, 'open-iscsi.service': store };
  const found = await checkStopOrder(facts(units, {}, `stopAfterPacemaker: ${list}`));
  expect(found.map(({ message }) => message)).toEqual([expect.stringContaining(`may stop ${name} while`)]);
});

test('a masked mount in stopAfterPacemaker is reported as masked, whatever its order', async () => {
  const units = { 'srv.mount': { loadState: 'masked', after: ['pacemaker.service'] } } as const;
  const found = await checkStopAfterPacemaker(facts(units, {}, 'stopAfterPacemaker: [srv.mount]'));
  expect(found.map(({ message }) => message)).toEqual([expect.stringMatching(/^srv\.mount, .* masked/)]);
});

test.each([
  { resource: 'mysql', id: 'mariadb.service', listed: 'mariadb' },
  { resource: 'nfs-kernel-server', id: 'nfs-server.service', listed: 'rpc-statd' },
])('$listed leaves the order if the CIB has the alias $resource', async ({ resource, id, listed }) => {
  const content = { [cibPath]: cib(primitive('one', `systemd:${resource}`)) };
  const aliased = facts({ [`${resource}.service`]: { id } }, content, `stopAfterPacemaker: [${listed}]`);
  expect(await findUnitsToStopAfterPacemaker(aliased)).toEqual([]);
});

test.each([
  { order: 'After=pacemaker.service', count: 1 },
  { order: 'After=agent.service', count: 0 },
])('a later service with $order ahead of a resource gives $count warnings', async ({ order, count }) => {
  const content = { [cibPath]: cib(primitive('web', 'systemd:web')), [generatedDropInPath('docker.service')]: order };
  const units = { 'docker.service': {}, 'web.service': { after: ['docker.service'], forgotten: true } };
  const found = await checkInstalledStopOrder(facts(units, content, 'services: [corosync, pacemaker, docker]'));
  expect(found).toHaveLength(count);
});

test('blk-availability is reported if it is newer than the stop order', async () => {
  const units = { [stopOrderUnit]: { unitFileState: 'enabled' }, 'blk-availability.service': store };
  const found = await checkStopOrder(facts(units, written));
  expect(found.map(({ message }) => message)).toEqual([expect.stringContaining('may stop blk-availability.service')]);
});

test('a damaged cib.xml does not hide a wrong unit in the order', async () => {
  const content = { ...written, [cibPath]: '', [generatedDropInPath('app.service')]: 'After=pacemaker.service\n' };
  const units = { 'store.service': { ...store, after: ['pacemaker.service'] } };
  expect(await checkInstalledStopOrder(facts(units, content, 'services: [corosync, pacemaker, app]'))).toHaveLength(1);
});
