import { expect, test } from 'vitest';
import { programSearchPath } from '../../src/system/ports.ts';

test('programs are searched only in system folders, never relative to the working directory', () => {
  expect(programSearchPath.filter(folder => !/^\/(usr\/|s?bin$)/.test(folder))).toEqual([]);
});
