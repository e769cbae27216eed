import { describe, expect, it, vi } from 'vitest';
import { formatConfigDiagnostics } from '../../../src/config/errors/format-diagnostics.ts';
import { detectOptionalServices, loadConfig, type LoadConfigResult } from '../../../src/config/load/load-config.ts';
import { memoryFiles, type MemoryEntry } from '../support/memory-files.ts';

const main = '/etc/muster/muster.yaml';
const fragments = '/etc/muster/muster.d';
const valid = 'version: 1\n';

describe('which files are read', () => {
  it('reads the default file and its fragments in the order of their names', async () => {
    const loaded = await load({
      [main]: { text: valid },
      [`${fragments}/20-b.yaml`]: { text: 'deadline: 2min\n' },
      [`${fragments}/10-a.yaml`]: { text: 'deadline: 1min\n' },
      [`${fragments}/B.yml`]: { text: '' },
    });
    expect(loaded.config).toMatchObject({
      deadline: 120_000,
      sources: [main, `${fragments}/10-a.yaml`, `${fragments}/20-b.yaml`, `${fragments}/B.yml`],
    });
  });

  it("leaves out hidden files, editors' leftovers and other suffixes", async () => {
    const names = ['.hidden.yaml', 'a.yaml~', 'a.yaml.dpkg-old', 'README'];
    const extra = Object.fromEntries(names.map(name => [`${fragments}/${name}`, { text: '}' }]));
    expect((await load({ [main]: { text: valid }, ...extra })).config?.sources).toEqual([main]);
  });

  it('reads a file named by hand without any fragments', async () => {
    const files = { '/root/try.yaml': { text: valid }, [`${fragments}/a.yaml`]: { text: '}' } };
    expect((await load(files, '/root/try.yaml')).config?.sources).toEqual(['/root/try.yaml']);
  });
});

describe('the default services', () => {
  const conf = '/etc/corosync/corosync.conf';
  const units = async (text: string, file: string) => {
    const { config } = await load({ [main]: { text: file }, [conf]: { text } });
    return config?.services.map(({ unit }) => unit.replace('.service', ''));
  };
  const device = 'quorum {\n  device {\n    model: net\n    net {\n      host: q\n    }\n  }\n}\n';

  it.each([
    [
      'have corosync-qdevice with a quorum device',
      device,
      valid,
      ['corosync', 'corosync-qdevice', 'pacemaker', 'pcsd'],
    ],
    ['have none with a commented one', device.replace('model', '#model'), valid, ['corosync', 'pacemaker', 'pcsd']],
    [
      'give way to a list in the file',
      device,
      'version: 1\nservices: [corosync, pacemaker]\n',
      ['corosync', 'pacemaker'],
    ],
  ])('%s', async (_, text, file, expected) => {
    expect(await units(text, file)).toEqual(expected);
  });

  it.each([
    ['pacemaker alone is installed', ['pacemaker'], ['corosync', 'pacemaker']],
    ['both are', ['pacemaker', 'pcsd'], ['corosync', 'pacemaker', 'pcsd']],
    ['neither is seen', [], ['corosync', 'pacemaker', 'pcsd']],
  ])('have pcsd where it is installed: %s', async (_, installed, expected) => {
    const files = new Map(installed.map(name => [`/usr/lib/systemd/system/${name}.service`, { text: '' }]));
    const { config } = await load({ [main]: { text: valid }, ...Object.fromEntries(files) });
    expect(config?.services.map(({ unit }) => unit.replace('.service', ''))).toEqual(expected);
  });

  it('omit pcsd if a separate /lib has the unit of pacemaker but not of pcsd', async () => {
    const { config } = await load({ [main]: { text: valid }, '/lib/systemd/system/pacemaker.service': { text: '' } });
    expect(config?.services.map(({ unit }) => unit)).toEqual(['corosync.service', 'pacemaker.service']);
  });

  it.each([
    { when: 'has never had it', state: {}, expected: ['corosync'] },
    {
      when: 'has lost it',
      state: { '/var/lib/pacemaker': { type: 'directory' } },
      expected: ['corosync', 'pacemaker', 'pcsd'],
    },
  ] as const)('are $expected on a node with corosync that lacks pacemaker and $when', async ({ state, expected }) => {
    const installed = { '/lib/systemd/system/corosync.service': { text: '' } };
    const { config } = await load({ [main]: { text: valid }, ...installed, ...state });
    expect(config?.services.map(({ unit }) => unit.replace('.service', ''))).toEqual(expected);
  });

  it('omit a masked pcsd', async () => {
    const masked = { '/etc/systemd/system/pcsd.service': { type: 'character' } } as const;
    const installed = { '/usr/lib/systemd/system/pcsd.service': { text: '' } };
    const { config } = await load({ [main]: { text: valid }, ...installed, ...masked });
    expect(config?.services.map(({ unit }) => unit)).toEqual(['corosync.service', 'pacemaker.service']);
  });
});

describe('a file that cannot be read', () => {
  it('is reported with a remedy if it is missing', async () => {
    expect(print(await load({}))).toBe(
      `${main}:1:1: unreadable-file: there is no such file
   = \`muster init\` writes one from the configuration of this node; to use another file: \`--config FILE\`
`,
    );
  });

  it('is reported if an explicit path does not exist', async () => {
    expect(print(await load({ [main]: { text: valid } }, '/root/x.yaml'))).toContain(
      '/root/x.yaml:1:1: unreadable-file: there is no such file',
    );
  });

  it('is reported even if fragments exist', async () => {
    expect(codes(await load({ [`${fragments}/a.yaml`]: { text: 'deadline: 1min\n' } }))).toEqual(['unreadable-file']);
  });

  it.each<[string, MemoryEntry, string]>([
    ['a folder', { type: 'directory' }, 'this is a directory, not a file'],
    ['a device', { type: 'character' }, 'this is a character device, not a file'],
    ['a fifo, without waiting for a writer', { type: 'fifo' }, 'this is a fifo, not a file'],
    ['forbidden', { error: 'EACCES: permission denied' }, 'the file cannot be read: EACCES: permission denied'],
  ])('is reported if it is %s', async (_title, entry, message) => {
    expect((await load({ [main]: entry })).diagnostics).toMatchObject([
      { code: 'unreadable-file', message, file: main },
    ]);
  });

  it('is reported if the fragment folder cannot be listed', async () => {
    const loaded = await load({ [main]: { text: valid }, [fragments]: { type: 'directory', error: 'EIO: i/o error' } });
    expect(loaded.diagnostics).toMatchObject([{ file: fragments, code: 'unreadable-file' }]);
  });

  it('is reported together with the problems of the other files', async () => {
    const loaded = await load({
      [main]: { text: 'version: 1\nfoo: 1\n' },
      [`${fragments}/a.yaml`]: { type: 'directory' },
      [`${fragments}/b.yaml`]: { text: 'bar: 1\n' },
    });
    expect(loaded.diagnostics?.map(({ file, code }) => [file, code])).toEqual([
      [main, 'unknown-key'],
      [`${fragments}/a.yaml`, 'unreadable-file'],
      [`${fragments}/b.yaml`, 'unknown-key'],
    ]);
  });

  it('is reported as too large instead of being truncated', async () => {
    expect(codes(await load({ [main]: { text: `${valid}# ${'é'.repeat(600_000)}` } }))).toEqual(['too-large']);
  });
});

it('looks into /usr/local only for a unit that the other folders lack, because it may hang', async () => {
  const files = memoryFiles({
    '/usr/lib/systemd/system/pacemaker.service': { text: '' },
    '/usr/local/lib/systemd/system/pcsd.service': { text: '' },
  });
  const type = vi.spyOn(files, 'type');
  expect(await detectOptionalServices(files)).toMatchObject({ pcsd: true, lacksPacemaker: false });
  expect(type).not.toHaveBeenCalledWith('/usr/local/lib/systemd/system/pacemaker.service');
});

function load(files: Readonly<Record<string, MemoryEntry>>, file?: string): Promise<LoadConfigResult> {
  return loadConfig({ file, asRoot: true, files: memoryFiles(files) });
}

function codes({ diagnostics }: LoadConfigResult): readonly string[] | undefined {
  return diagnostics?.map(({ code }) => code);
}

function print({ diagnostics, sources }: LoadConfigResult): string {
  return formatConfigDiagnostics(diagnostics ?? [], sources);
}
