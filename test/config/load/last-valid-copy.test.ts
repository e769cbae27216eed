import { expect, test } from 'vitest';
import { lastValidConfigPath, readLastValidConfig } from '../../../src/config/load/last-valid-copy.ts';
import { memoryFiles, type MemoryEntry } from '../support/memory-files.ts';

const main = { file: '/etc/muster/muster.yaml', text: 'version: 1\ndeadline: 1s\n' };
const fragment = { file: '/etc/muster/muster.d/a.yaml', text: 'deadline: 2s\n' };
const newFile = '/etc/muster/muster.d/b.yaml';
const text = JSON.stringify({ schema: 'muster.last-valid/1', files: [main, fragment] });

test.each<[string, Record<string, MemoryEntry>, number | undefined]>([
  ['includes a fragment that still exists', { [main.file]: {}, [fragment.file]: {} }, 2000],
  ['omits a deleted fragment', { [main.file]: {} }, 1000],
  ['includes a fragment that has a new name', { [main.file]: {}, [newFile]: { text: fragment.text } }, 2000],
  ['omits a deleted fragment beside a new one', { [main.file]: {}, [newFile]: { text: 'oops' } }, 1000],
  [
    'includes a fragment whose link leads nowhere yet',
    { [main.file]: {}, [fragment.file]: { target: '/srv/a' } },
    2000,
  ],
  ['includes an unreadable fragment', { [main.file]: {}, [fragment.file]: { error: 'EIO' } }, 2000],
  ['includes all fragments if muster.yaml is deleted too', {}, 2000],
  ['is ignored if other users can write it', { [lastValidConfigPath]: { text, mode: 0o666 } }, undefined],
  ['is ignored if it is damaged', { [lastValidConfigPath]: { text: '{' } }, undefined],
])('the saved copy %s', async (_, entries, deadline) => {
  const config = await readLastValidConfig(memoryFiles({ [lastValidConfigPath]: { text }, ...entries }));
  expect(config?.deadline).toBe(deadline);
});
