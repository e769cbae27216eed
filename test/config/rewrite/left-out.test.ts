import { expect, test } from 'vitest';
import { needlessHint, switchesOff } from '../../../src/config/rewrite/left-out.ts';

test('the hint for an unneeded key applies only beside its kind', () => {
  expect(needlessHint('source', ['mount'])).toContain('/etc/fstab');
  expect(needlessHint('source', ['tcp'])).toBeUndefined();
});

test('`enabled: no` disables an entry, and `skip: no` does not', () => {
  expect(switchesOff('enabled', 'no')).toBe(true);
  expect(switchesOff('skip', 'no')).toBe(false);
});
