import { expect, test } from 'vitest';
import { translateForeignFields } from '../../../../src/config/errors/foreign-syntax/translate-fields.ts';

test('a bare number of seconds gets its unit, and a disk its path', () => {
  expect(translateForeignFields({ disk: 'sdb', timeout: 30 }, new Set())).toEqual({
    device: '/dev/sdb',
    timeout: '30s',
  });
});

test('several subjects become `all`, with the shared options outside', () => {
  expect(translateForeignFields({ mount: ['/a', '/b'], required: false }, new Set())).toEqual({
    all: [{ mount: '/a' }, { mount: '/b' }],
    required: false,
  });
});
