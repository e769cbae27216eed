import { expect, test, vi } from 'vitest';
import { node } from '../support/node.ts';

// The forecast alone is the subject here, so the node counts as installed.
vi.mock('../../../src/setup/install.ts', () => ({ install: () => Promise.resolve() }));

test('install ends with a warning if the next boot would wait, and still exits with 0', async () => {
  const units = [{ name: 'muster.service', unitFileState: 'enabled', timeoutStart: 3 * 3_600_000 }];
  const one = node({ units, file: 'version: 1\nprerequisites: [mystroe.service]\n' });
  const { code, err } = await one.run('install');
  expect(err).toMatch(
    /would wait for mystroe.*\nWARNING: .* would NOT start the cluster\.\n.*muster plan --strict\n$/s,
  );
  expect(code).toBe(0);
});
