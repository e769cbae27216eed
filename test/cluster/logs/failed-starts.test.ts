import { expect, it } from 'vitest';
import { readFailedResourceStarts } from '../../../src/cluster/logs/failed-starts.ts';
import { files } from '../../advice/support/node.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { createVirtualCommands } from '../../harnesses/simulation/commands.ts';

it.each([
  ['error (inactive)', true],
  ['1 (unknown error)', true],
  ['Timed Out after 20s', true],
  ['OK', false],
  ['0 (ok)', false],
  ['Cancelled', false],
])('a start with the result %s has failed: %s', async (result, hasFailed) => {
  const stdout = `[   12.500000] n1 pacemaker-controld[7]:  notice: Result of start operation for app:1 on n1: ${result}\n`;
  const commands = createVirtualCommands(createVirtualClock(), () => ({ stdout }));
  const found = await readFailedResourceStarts(0, { commands, files: files({}) }, new AbortController().signal);
  expect(found).toEqual(hasFailed ? [{ resource: 'app', node: 'n1', at: 12_500 }] : []);
});
