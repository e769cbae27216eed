import { describe, expect, it } from 'vitest';
import { checkCommandsWritableByOthers } from '../../../src/advice/node/command-owners.ts';
import type { FileEntry } from '../../../src/system/ports.ts';
import { factsWith } from '../support/node-facts.ts';

const script = '/home/hana/check';

/** Root owns everything outside /home/hana. */
function entryOf(path: string): FileEntry {
  return {
    type: 'directory',
    owner: path.startsWith('/home/hana') ? 1001 : 0,
    mode: 0o755,
    target: undefined,
    modifiedAt: 0,
    changedAt: 0,
  };
}

async function messagesFor(file: string): Promise<string[]> {
  const node = factsWith({ file });
  const files = { ...node.files, entry: (path: string) => Promise.resolve(entryOf(path)) };
  return (await checkCommandsWritableByOthers({ ...node, files })).map(({ message }) => message);
}

describe('a command', () => {
  it.each([
    `[${script}]`,
    `[sh, -e, ${script}]`,
    `[bash, -c, "${script} --all"]`,
    `[timeout, "5", /usr/bin/python3, ${script}]`,
  ])('%s can be changed by another user', async command => {
    expect(await messagesFor(`prerequisites: { db: { any: [{ command: ${command} }] } }`)).toEqual([
      'the command of prerequisite db runs as root, but /home/hana belongs to user 1001, who could then run commands as root',
    ]);
  });

  it.each([
    '[/usr/local/bin/check]',
    `[test, -e, ${script}]`,
    `[sh, /etc/check, ${script}]`,
    `[runuser, -u, hana, --, ${script}]`,
    `[timeout, "5", su, hana, -c, ${script}]`,
  ])('%s cannot', async command => {
    expect(await messagesFor(`prerequisites: { db: { command: ${command} } }`)).toEqual([]);
  });

  it('counts in the ready: of a service too', async () => {
    const file = `services: [corosync, pacemaker, { unit: web, ready: { command: [${script}] } }]`;
    expect(await messagesFor(file)).toEqual([expect.stringContaining('service web.service')]);
  });
});
