import { expect, test } from 'vitest';
import { hideKeys, keyOf, scopeArgv, unitPrefix } from '../../src/host/stuck-processes.ts';

test('the key of a program depends on where its arguments are split', () => {
  expect(keyOf(['ls', 'a b'])).not.toBe(keyOf(['ls', 'a', 'b']));
});

test('the scope for stuck processes carries the key, but the debug log does not', () => {
  const key = keyOf(['login', 'hunter2']);
  const command = scopeArgv(key, ['41', '42']).join(' ');
  expect(command).toContain(`${unitPrefix(key)}41.scope`);
  expect(command).toContain('PIDs au 2 41 42');
  expect(hideKeys(command)).not.toContain(key);
});
