import { expect, test } from 'vitest';
import { createUniqueNameGenerator, deriveNameFromCondition } from '../../src/config/derive-name.ts';

test.each([
  ['unit', 'drbd@r0.service', 'drbd-r0'],
  ['mount', '/srv/data', 'mount-srv-data'],
  ['command', ['/usr/bin/probe', 'secret'], 'command-probe'],
])('%s: %j is named %s', (kind, value, name) => {
  expect(deriveNameFromCondition(kind, value)).toBe(name);
});

test('a name that is in use gets the next free number', () => {
  expect(['a', 'a', 'b'].map(createUniqueNameGenerator(['a', 'a-3']))).toEqual(['a-2', 'a-4', 'b']);
});
