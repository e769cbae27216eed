import { expect, test } from 'vitest';
import { checkSocketActivatedServices } from '../../../src/advice/file/socket-activation.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { createVirtualCommands } from '../../harnesses/simulation/commands.ts';
import { factsWith } from '../support/node-facts.ts';

test.each([
  ['uuidd', ['on-demand']],
  ['{ any: [{ unit: uuidd }, { path: /srv }] }', ['on-demand']],
  ['other', []],
  ['uuidd.socket', []],
  ['{ unit: uuidd, start: true }', []],
  ['{ unit: uuidd, state: inactive }', []],
  ['{ not: { unit: uuidd } }', []],
])('the entry %s gets the notes %j', async (entry, codes) => {
  const commands = createVirtualCommands(createVirtualClock());
  const stdout = '/run/uuidd/request uuidd.socket uuidd.service\n';
  commands.answer(['systemctl', 'list-sockets', '--no-legend', '--full'], { stdout });
  const node = factsWith({ file: `prerequisites: [${entry}]` });
  const found = await checkSocketActivatedServices(node, commands, new AbortController().signal);
  expect(found.map(({ code }) => code)).toEqual(codes);
});
