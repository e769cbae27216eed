/** `start: true` for a unit that has become a resource, which may run on another node. */
import { expect, test } from 'vitest';
import { cibPath } from '../../../../src/cluster/pacemaker/cib.ts';
import { cib, primitive } from '../../../advice/support/cib.ts';
import { node } from '../../../commands/support/node.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';

const web: VirtualUnit = { name: 'web.service', aliases: ['www.service'] };
const webResource = primitive('site', 'systemd:web');

async function startWith(unit: string, cibText: string) {
  const file = `version: 1\ndeadline: 20s\nprerequisites: { it: { unit: ${unit}, start: true } }\n`;
  const testNode = node({ file, units: [web, { name: 'srv-data.mount' }, { name: 'site.target', wants: [web.name] }] });
  testNode.world.host.files.put(cibPath, { text: cibText });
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
])('muster starts the unit if %s', async (_, cibText) => {
  const { code, requests } = await startWith('web', cibText);
  expect([code, requests[0]]).toEqual([0, 'start web']);
});
