import { expect, test } from 'vitest';
import { commandLine } from '../support/command-line.ts';

test('uninstall succeeds on a node without muster, and says that there is nothing to do', async () => {
  const { code, out } = await commandLine().run('uninstall');
  expect(code).toBe(0);
  expect(out).toContain('nothing to do');
});
