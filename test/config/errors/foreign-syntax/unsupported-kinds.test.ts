import { expect, test } from 'vitest';
import { translateUnsupportedKind } from '../../../../src/config/errors/foreign-syntax/unsupported-kinds.ts';

test('a volume group and its volume become one device', () => {
  expect(translateUnsupportedKind('vg', 'data', new Set(), { lv: 'db' })).toEqual({ device: '/dev/data/db' });
});

test('a state or a unit is not taken for the name of a container', () => {
  expect(translateUnsupportedKind('docker', 'running', new Set())).toBeUndefined();
  expect(translateUnsupportedKind('docker', 'docker.service', new Set())).toBeUndefined();
});
