import { expect, test } from 'vitest';
import {
  buildMoveToScopeCommand,
  hashProgramKey,
  redactProgramKeys,
  transientUnitPrefix,
} from '../../../../src/system/host/programs/stuck-processes.ts';

test('the key of a program depends on where its arguments are split', () => {
  expect(hashProgramKey(['ls', 'a b'])).not.toBe(hashProgramKey(['ls', 'a', 'b']));
});

test('the scope for stuck processes carries the key, but the debug log does not', () => {
  const key = hashProgramKey(['login', 'hunter2']);
  const command = buildMoveToScopeCommand(key, ['41', '42']).join(' ');
  expect(command).toContain(`${transientUnitPrefix(key)}41.scope`);
  expect(command).toContain('PIDs au 2 41 42');
  expect(redactProgramKeys(command)).not.toContain(key);
});
