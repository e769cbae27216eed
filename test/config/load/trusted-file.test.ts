import { describe, expect, it } from 'vitest';
import { loadConfig, type LoadConfigResult } from '../../../src/config/load/load-config.ts';
import { memoryFiles, type MemoryEntry } from '../support/memory-files.ts';

const main = '/etc/muster/muster.yaml';
const fragments = '/etc/muster/muster.d';
const valid = 'version: 1\n';

describe('loading as root', () => {
  it.each<[string, Record<string, MemoryEntry>, string]>([
    ['the file is writable by its group', { [main]: { text: valid, mode: 0o664 } }, `chmod go-w ${main}`],
    ['the file is writable by everybody', { [main]: { text: valid, mode: 0o666 } }, `chmod go-w ${main}`],
    ["the file is a user's", { [main]: { text: valid, owner: 1000 } }, `chown root ${main}`],
    [
      'its folder is writable',
      { [main]: { text: valid }, '/etc/muster': { type: 'directory', mode: 0o775 } },
      'chmod go-w /etc/muster',
    ],
    [
      "a folder above is a user's",
      { [main]: { text: valid }, '/etc': { type: 'directory', owner: 7 } },
      'chown root /etc',
    ],
    [
      'a fragment is writable',
      { [main]: { text: valid }, [`${fragments}/a b.yaml`]: { text: '', mode: 0o646 } },
      `chmod go-w '${fragments}/a b.yaml'`,
    ],
    [
      'the fragment folder is writable',
      {
        [main]: { text: valid },
        [fragments]: { type: 'directory', mode: 0o777 },
        [`${fragments}/a.yaml`]: { text: '' },
      },
      `chmod go-w ${fragments}`,
    ],
    [
      "the link is a user's",
      { [main]: { target: '/srv/muster.yaml', owner: 1000 }, '/srv/muster.yaml': { text: valid } },
      `chown -h root ${main}`,
    ],
    [
      'the link leads through a folder of somebody else',
      {
        [main]: { target: '../../home/ann/muster.yaml' },
        '/home/ann': { type: 'directory', owner: 1000 },
        '/home/ann/muster.yaml': { text: valid },
      },
      'chown root /home/ann',
    ],
    [
      'a link in the middle lies in a folder of somebody else',
      {
        [main]: { target: '/home/ann/link.yaml' },
        '/home/ann': { type: 'directory', owner: 1000 },
        '/home/ann/link.yaml': { target: '/srv/muster.yaml' },
        '/srv/muster.yaml': { text: valid },
      },
      'chown root /home/ann',
    ],
    [
      "a user's file lies in a sticky folder",
      {
        [main]: { target: '/tmp/x.yaml' },
        '/tmp': { type: 'directory', mode: 0o1777 },
        '/tmp/x.yaml': { text: valid, owner: 5 },
      },
      'chown root /tmp/x.yaml',
    ],
  ])('refuses the file with a remedy if %s', async (_title, files, remedy) => {
    const loaded = await load(files);
    expect(loaded.diagnostics).toMatchObject([{ code: 'untrusted-file', hint: `to fix it: ${remedy}` }]);
  });

  it.each<[string, Record<string, MemoryEntry>]>([
    [
      'a link of its own to a file of its own',
      { [main]: { target: '/srv/site.yaml' }, '/srv/site.yaml': { text: valid } },
    ],
    [
      'a linked folder of its own',
      { '/etc/muster': { target: '/srv/muster' }, '/srv/muster/muster.yaml': { text: valid } },
    ],
    ['a read-only file', { [main]: { text: valid, mode: 0o400 } }],
  ])('accepts %s', async (_title, files) => {
    expect((await load(files)).config).toBeDefined();
  });

  it('accepts its own file in a sticky folder, where nobody else can replace it', async () => {
    const files = { '/tmp': { type: 'directory', mode: 0o1777 }, '/tmp/x.yaml': { text: valid } } as const;
    expect((await load(files, '/tmp/x.yaml')).config).toBeDefined();
  });

  it('refuses a loop of symbolic links', async () => {
    const files = memoryFiles({
      [main]: { target: '/etc/muster/other.yaml' },
      '/etc/muster/other.yaml': { target: main },
    });
    const { diagnostics } = await loadConfig({
      asRoot: true,
      files: { ...files, type: () => Promise.resolve('file') },
    });
    expect(diagnostics).toMatchObject([{ message: `${main} leads through too many links` }]);
  });

  it('checks no owner or mode for another user', async () => {
    const files = memoryFiles({ [main]: { text: valid, owner: 1000, mode: 0o666 } });
    expect((await loadConfig({ asRoot: false, files })).config).toBeDefined();
  });
});

function load(files: Readonly<Record<string, MemoryEntry>>, file?: string): Promise<LoadConfigResult> {
  return loadConfig({ file, asRoot: true, files: memoryFiles(files) });
}
