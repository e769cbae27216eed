import { expect, test } from 'vitest';
import { translateForeignStateFields } from '../../../../src/config/errors/foreign-syntax/wanted-state.ts';

test('the state and error handling of Ansible become `start` and `required`', () => {
  expect(translateForeignStateFields({ unit: 'a', state: 'started', ignore_errors: true }, new Set())).toEqual({
    unit: 'a',
    start: true,
    required: false,
  });
});

test('a retry count is dropped with a remark', () => {
  const remarks = new Set<string>();
  expect(translateForeignStateFields({ path: '/a', retries: 3 }, remarks)).toEqual({ path: '/a' });
  expect([...remarks]).toEqual([expect.stringContaining('`retries`')]);
});
