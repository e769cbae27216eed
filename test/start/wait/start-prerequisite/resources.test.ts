/** `start: true` for a unit that has become a resource, which may run on another node. */
import { expect, test } from 'vitest';
import { cibPath } from '../../../../src/cluster/pacemaker/cib.ts';
import { cib, primitive } from '../../../advice/support/cib.ts';
import { node } from '../../../commands/support/node.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';

const web: VirtualUnit = { name: 'web.service', aliases: ['www.service'] };
const hangs = Symbol('hangs');
const webResource = primitive('site', 'systemd:web');

async function startWith(unit: string, cibText: string | typeof hangs) {
  const file = `version: 1\ndeadline: 20s\nprerequisites: { it: { unit: ${unit}, start: true } }\n`;
  const testNode = node({ file, units: [web, { name: 'srv-data.mount' }, { name: 'site.target', wants: [web.name] }] });
  const { files } = testNode.world.host;
  const read = files.read.bind(files);
  if (cibText === hangs)
    files.read = (path, ...rest) => (path === cibPath ? new Promise(() => undefined) : read(path, ...rest));
  else files.put(cibPath, { text: cibText });
  return { ...(await testNode.run('up')), requests: testNode.requests() };
}

test.each([
  ['a service', 'web', webResource],
  ['a service that the file names by an alias', 'www', webResource],
  ['a service that the resource names by an alias', 'web', primitive('site', 'service:www')],
  ['a mount', 'srv-data.mount', primitive('site', 'ocf:heartbeat:Filesystem', { directory: '/srv/data/' })],
])('muster does not start %s', async (_, unit, resource) => {
  const { out, err, requests } = await startWith(unit, cib(resource));
  expect(requests).toEqual(['start pcsd']);
  expect(out + err).toContain('it is the cluster resource site, which may run on another node');
});

test.each([
  ['it is a clone', cib(`<clone id="sites">${webResource}</clone>`)],
  ['the CIB is damaged', '<cib'],
  ['the disk of the CIB hangs', hangs],
] as const)('muster starts the unit if %s', async (_, cibText) => {
  const { code, requests } = await startWith('web', cibText);
  expect([code, requests]).toEqual([0, expect.arrayContaining(['start web'])]);
});
