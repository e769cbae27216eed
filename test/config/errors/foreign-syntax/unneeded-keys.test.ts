import { expect, test } from 'vitest';
import { hintForUnneededKey, isDisablingField } from '../../../../src/config/errors/foreign-syntax/unneeded-keys.ts';

test('the hint for an unneeded key applies only beside its kind', () => {
  expect(hintForUnneededKey('source', ['mount'])).toContain('/etc/fstab');
  expect(hintForUnneededKey('source', ['tcp'])).toBeUndefined();
});

test('`enabled: no` disables an entry, and `skip: no` does not', () => {
  expect(isDisablingField('enabled', 'no')).toBe(true);
  expect(isDisablingField('skip', 'no')).toBe(false);
});
