import { expect, test } from 'vitest';
import { createBoundedFileReader, type BoundedFileReader } from '../../../src/advice/start-scripts/file-reader.ts';
import { emptyFileSystem } from '../../../src/commands/rehearse/fake-checks.ts';
import type { FileSystemPort } from '../../../src/system/ports.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';

/** Every path is a file with this content, except /dead, which hangs. */
function readerOf(content: string, clock = createVirtualClock()): BoundedFileReader {
  const files: FileSystemPort = {
    ...emptyFileSystem,
    type: path => (path === '/dead' ? new Promise(() => undefined) : Promise.resolve('file')),
    read: (_path, _limit, decode = String) => Promise.resolve(decode(Buffer.from(content))),
  };
  return createBoundedFileReader(files, { clock, signal: new AbortController().signal });
}

test.each([
  ['a script from Windows as plain lines', '/opt/up', '\ufeffa\r\nb', 'a\nb'],
  ['no text from a program', '/opt/up', 'ELF\0systemctl start pacemaker', ''],
  ['no file of the kernel', '/proc/kmsg', 'a line', undefined],
])('reads %s', async (_, path, content, text) => {
  expect(await readerOf(content).read(path)).toBe(text);
});

test('touches no further file after one has hung', async () => {
  const clock = createVirtualClock();
  const reader = readerOf('text', clock);
  await clock.run(reader.read('/dead'));
  expect(await reader.read('/opt/up')).toBeUndefined();
});

test('says that a long search is incomplete', async () => {
  const clock = createVirtualClock();
  const reader = readerOf('text', clock);
  await clock.advance(20_000);
  expect(reader.recordIfOverdue()).toBe(true);
  expect([...reader.failures]).toEqual(['the search did not end within 20s']);
});
