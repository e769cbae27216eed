import { expect, test } from 'vitest';
import { configFile, node, oneFile } from '../support/node.ts';

test.each([
  ['root refuses', 0, /why: +the file has 1 problem/],
  ['another user accepts', 1000, /to do: +- to start at each boot/],
])('%s a file that everybody can write', async (_, userId, words) => {
  const machine = node({ system: { userId } });
  machine.world.host.files.put(configFile, { text: oneFile, mode: 0o666 });
  expect((await machine.run('status')).out).toMatch(words);
});
