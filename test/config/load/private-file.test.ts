import { expect, test } from 'vitest';
import { isWorldReadable } from '../../../src/config/load/private-file.ts';
import { createVirtualHost, type VirtualFile } from '../../harnesses/simulation/host.ts';

const file = '/etc/muster/muster.yaml';
const link = (target: string): VirtualFile => ({ type: 'symlink', mode: 0o777, target });
const folder = (mode: number): VirtualFile => ({ type: 'directory', mode });

test.each<[string, Record<string, VirtualFile>, boolean]>([
  ['that all can read', { [file]: { mode: 0o644 } }, true],
  ['of its owner alone', { [file]: { mode: 0o600 } }, false],
  ['of a group', { [file]: { mode: 0o640 } }, false],
  ['in a closed folder', { [file]: {}, '/etc/muster': folder(0o750) }, false],
  ['in a folder that all can enter but not list', { [file]: {}, '/etc/muster': folder(0o711) }, true],
  ['behind a link', { [file]: link('../site.yaml'), '/etc/site.yaml': {} }, true],
  ['of its owner alone, behind a link', { [file]: link('../site.yaml'), '/etc/site.yaml': { mode: 0o600 } }, false],
  ['behind a link into a closed folder', { [file]: link('/root/a'), '/root/a': {}, '/root': folder(0o700) }, false],
  ['that links to itself', { [file]: link(file) }, false],
  ['that cannot be looked at', {}, false],
])('whether a file %s is public', async (_, entries, expected) => {
  const { files } = createVirtualHost();
  for (const [path, entry] of Object.entries(entries)) files.put(path, entry);
  expect(await isWorldReadable(file, files)).toBe(expected);
});
