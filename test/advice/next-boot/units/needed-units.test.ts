import { expect, it } from 'vitest';
import { isLiteralAbsolutePath } from '../../../../src/advice/next-boot/units/needed-units.ts';
import { primitive } from '../../support/cib.ts';
import { appUnit, site, unitFile, verdictOn, type Row } from '../support/resource-site.ts';
import type { Setup } from '../support/running-node.ts';

const fails = 'would-not-start';
const broken = '[Service]\nExecStart=/gone';
const ofCorosync = (text: string): Setup => unitFile(text, 'corosync.service');

it.each<Row>([
  ['that nothing needs', 'starts'],
  ...['Requires', 'BindsTo', 'Requisite'].map((key): Row => [
    `in ${key}`,
    fails,
    ofCorosync(`[Unit]\n${key}=b.service app.service`),
  ]),
  ['that is only wanted', 'starts', ofCorosync('[Unit]\nWants=app.service')],
  ['that a link requires', fails, unitFile('', 'corosync.service.requires/app.service')],
  ['as a template', fails, ofCorosync('[Unit]\nRequires=b@1.service'), unitFile(broken, 'b@.service')],
  [
    'as an overridden template',
    'starts',
    ofCorosync('[Unit]\nRequires=b@1.service'),
    unitFile(broken, 'b@.service'),
    unitFile('', 'b@1.service'),
  ],
  ['by a drop-in for all services', fails, unitFile(broken, 'service.d/all.conf')],
  ['as a prerequisite', fails, { it: 'unit: app', enabled: ['app.service'] }],
  ['as an alternative', 'starts', { it: 'any: [{ unit: app }, { path: / }]', enabled: ['app.service'] }],
  ['that must not run', 'starts', { it: 'unit: app, state: inactive', units: { 'app.service': {} } }],
  ['as a resource', fails, site(appUnit)],
  [
    'as a resource of the class service',
    fails,
    site(primitive('app', 'service:app')),
    { units: { 'app.service': {} } },
  ],
])('a broken unit %s: %s', async (_, verdict, ...setups) => {
  expect(await verdictOn(unitFile(broken), ...setups)).toBe(verdict);
});

it.each(['a', '/%i', '/$a', '/*', '/?', '/[a]', '/\\x', '/"', "/'"])('leaves the path %s to systemd', path => {
  expect(isLiteralAbsolutePath(path)).toBe(false);
});
