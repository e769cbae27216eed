/** A prerequisite for which muster would start what has become a resource, and so may run on another node. */
import { expect, test } from 'vitest';
import { cibPath } from '../../../src/cluster/pacemaker/cib.ts';
import { cib, primitive } from '../../advice/support/cib.ts';
import { node } from '../../commands/support/node.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { lateBy } from '../../start/gate/support/boot.ts';

const web: VirtualUnit = { name: 'web.service', aliases: ['www.service'] };
const hangs = Symbol('hangs');
const webResource = primitive('site', 'systemd:web');
const target = 'iqn.2004-01.com.example:san';
const loginResource = primitive('site', 'ocf:heartbeat:iscsi', { target });
const leftToSite = 'to the cluster resource site, which may run on another node';

const units: VirtualUnit[] = [
  web,
  { name: 'app.service' },
  { name: 'srv-data.mount' },
  { name: 'box.service', triggeredBy: ['box.socket'] },
  { name: 'box.socket' },
  { name: 'db.service', requires: ['srv-data.mount'] },
  { name: 'shop.service', wants: ['db.service'] },
  { name: 'store.service', wants: ['srv-gone.mount'] },
  { name: 'cache.service', initially: 'active' },
  { name: 'client.service', requires: ['cache.service'] },
];

async function runWith(fields: string, cibText: string | typeof hangs, { verb = 'up', services = '' } = {}) {
  const file = `version: 1\ndeadline: 30s\nprerequisites: { it: { ${fields} } }\n${services}\n`;
  const testNode = node({ file, units });
  const { files } = testNode.world.host;
  const read = files.read.bind(files);
  if (cibText === hangs)
    files.read = (path, ...rest) => (path === cibPath ? new Promise(() => undefined) : read(path, ...rest));
  else files.put(cibPath, { text: cibText });
  const { code, out, err } = await testNode.run(...verb.split(' '));
  return { code, text: `${out} ${err}`.replaceAll(/\s+/g, ' '), requests: testNode.requests() };
}

test.each([
  ['a service', 'unit: web, start: true', webResource],
  ['a service that the file names by an alias', 'unit: www, start: true', webResource],
  ['a service that the resource names by an alias', 'unit: web, start: true', primitive('site', 'service:www')],
  [
    'a mount',
    'unit: srv-data.mount, start: true',
    primitive('site', 'ocf:heartbeat:Filesystem', { directory: '/srv/data/' }),
  ],
  [
    'a mount that has left /etc/fstab',
    'unit: srv-gone.mount, start: true',
    primitive('site', 'ocf:heartbeat:Filesystem', { directory: '/srv/gone' }),
  ],
  [
    'a service that would pull in a mount',
    'unit: shop, start: true',
    primitive('site', 'ocf:heartbeat:Filesystem', { directory: '/srv/data' }),
  ],
  ['a service whose socket is down', 'unit: box', primitive('site', 'systemd:box')],
  ['an iSCSI target', `iscsi: "${target}"`, loginResource],
])('muster starts the cluster without %s, and warns', async (_, fields, resource) => {
  const { code, text, requests } = await runWith(fields, cib(resource));
  expect([code, requests]).toEqual([0, ['start pacemaker', 'start pcsd']]);
  expect(text).toContain(leftToSite);
});

test.each([
  ['the other parts of the entry', 'all: [{ unit: web, start: true }, { path: /srv/missing }]'],
  ['a unit that it would not have started', 'unit: web'],
])('muster still waits for %s', async (_, fields) => {
  expect((await runWith(fields, cib(webResource))).requests).toEqual(['start pcsd']);
});

test.each([
  ['unit: web, start: true', webResource],
  [`iscsi: "${target}"`, loginResource],
])('a service after pacemaker waits for `%s`, and the check agrees', async (fields, resource) => {
  const services = 'services: [corosync, pacemaker, { unit: app, requires: [it] }]';
  const run = await runWith(fields, cib(resource), { services });
  expect([run.requests, run.text]).toEqual([['start pacemaker'], expect.stringContaining(leftToSite)]);
  expect((await runWith(fields, cib(resource), { services, verb: 'check' })).code).toBe(1);
});

test('muster starts a unit whose resource already runs on this node', async () => {
  const { requests } = await runWith('unit: client, start: true', cib(primitive('site', 'systemd:cache')));
  expect(requests).toContain('start client');
});

test('muster starts a unit that wants a mount which no longer exists', async () => {
  const resource = primitive('site', 'ocf:heartbeat:Filesystem', { directory: '/srv/gone' });
  expect((await runWith('unit: store, start: true', cib(resource))).requests).toContain('start store');
});

test('at boot, muster starts a unit for a later service once its resource runs on this node', async () => {
  const file =
    'version: 1\nprerequisites: { it: { unit: db, start: true } }\nservices: [corosync, pacemaker, { unit: app, requires: [it] }]\n';
  const machine = await lateBy(0, { file, units });
  machine.world.host.files.put(cibPath, {
    text: cib(primitive('site', 'ocf:heartbeat:Filesystem', { directory: '/srv/data' })),
  });
  machine.systemctl(30_000, 'start', 'srv-data.mount');
  expect((await machine.run('up')).code).toBe(0);
  expect(machine.startsOf('db.service')[0]).toBeGreaterThan(30_000);
});

test('`not` sees that the target of a resource has no login', async () => {
  expect((await runWith(`not: { iscsi: "${target}" }`, cib(loginResource))).code).toBe(0);
});

test.each(['unit: web, start: true', `iscsi: "${target}"`])('a dry run promises no start for `%s`', async fields => {
  const resource = fields.startsWith('unit') ? webResource : loginResource;
  const { code, text } = await runWith(fields, cib(resource), { verb: 'up --dry-run' });
  expect([code, text]).toEqual([0, expect.stringContaining(leftToSite)]);
  expect(text).not.toContain('would be started by muster');
});

test.each([
  ['it is a clone', cib(`<clone id="sites">${webResource}</clone>`)],
  ['the CIB is damaged', '<cib'],
  ['the disk of the CIB hangs', hangs],
] as const)('muster starts the unit if %s', async (_, cibText) => {
  const { code, requests } = await runWith('unit: web, start: true', cibText);
  expect([code, requests]).toEqual([0, expect.arrayContaining(['start web'])]);
});
