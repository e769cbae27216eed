import { expect, it } from 'vitest';
import {
  extractCorosyncError,
  runCorosyncConfigTest,
} from '../../../../src/prerequisites/shared/corosync/validate-config.ts';
import { createWorld } from '../../support/world.ts';

it('extracts the first error, without its time and prefixes', () => {
  const output = 'notice  [MAIN  ] starting\nJan  1 10:00:00 error   [MAIN  ] parse error in config: bad token';
  expect(extractCorosyncError(output)).toBe('bad token');
});

it.each([
  [8, undefined],
  [3, true],
])('the exit status %d leaves the file unproved: %s', async (exitCode, isUnproved) => {
  const world = createWorld();
  world.commands.answer(['corosync', '-t', '-c', '/conf'], { exitCode, stderr: 'bad token' });
  const result = await world.clock.run(
    runCorosyncConfigTest({ path: '/conf', text: '' }, world, 1000, new AbortController().signal),
  );
  expect(result.reason).toBe('/conf is not valid: bad token');
  expect(result.isUnproved).toBe(isUnproved);
});
