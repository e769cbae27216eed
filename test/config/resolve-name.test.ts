import { expect, test } from 'vitest';
import { createPrerequisiteNameResolver } from '../../src/config/resolve-name.ts';

const resolve = createPrerequisiteNameResolver([
  { name: 'first', unit: 'store.service' },
  { name: 'second', unit: 'store.service' },
  { name: 'third', unit: 'first.service' },
]);

test('a name takes precedence over a unit', () => {
  expect(resolve('first')).toEqual(['first']);
});

test('a unit stands for all its entries', () => {
  expect(resolve('store')).toEqual(['first', 'second']);
});
