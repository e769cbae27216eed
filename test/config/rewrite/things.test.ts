import { expect, test } from 'vitest';
import { fromThing } from '../../../src/config/rewrite/things.ts';

test('a volume group and its volume become one device', () => {
  expect(fromThing('vg', 'data', new Set(), { lv: 'db' })).toEqual({ device: '/dev/data/db' });
});

test('a state or a unit is not taken for the name of a container', () => {
  expect(fromThing('docker', 'running', new Set())).toBeUndefined();
  expect(fromThing('docker', 'docker.service', new Set())).toBeUndefined();
});
