import { expect, test } from 'vitest';
import { findDeferredPrerequisites } from '../../src/config/deferred-prerequisites.ts';
import { parseValid } from './support/parse-text.ts';

const services = 'services: [corosync, pacemaker, { unit: web, requires: [data] }]';

test('a prerequisite that only a service after pacemaker requires is deferred', () => {
  const config = parseValid(`prerequisites: { data: { path: /a }, other: { path: /b } }\n${services}`);
  expect([...findDeferredPrerequisites(config)]).toEqual([['data', ['web.service']]]);
});

test('it is not deferred if a prerequisite of corosync comes after it', () => {
  const config = parseValid(`prerequisites: { data: { path: /a }, other: { path: /b, after: data } }\n${services}`);
  expect([...findDeferredPrerequisites(config)]).toEqual([]);
});
