import { expect, test, vi } from 'vitest';
import {
  readStopNote,
  removeStopNote,
  stopNotePath,
  writeStopNote,
} from '../../../../src/start/gate/stops/stop-notes.ts';
import { stopNotesFolder } from '../../../../src/system/muster-units.ts';
import { boot } from '../support/boot.ts';

test('a note is an empty file that replaces a smaller number of its name', async () => {
  const { files } = (await boot()).ports;
  await writeStopNote('dismissed', 7, files);
  for (const pid of [9, 12, 12]) await writeStopNote('stopping', pid, files);
  expect((await files.list(stopNotesFolder))?.toSorted()).toEqual(['dismissed.7', 'stopping.12']);
  expect(await files.read(stopNotePath('stopping', 12))).toBe('');

  await removeStopNote('stopping', files);
  expect([await readStopNote('stopping', files), await readStopNote('dismissed', files)]).toEqual([undefined, 7]);
});

test('the greatest of several numbers counts', async () => {
  const { files } = (await boot()).ports;
  for (const time of [10, 9]) await writeStopNote('dismissed', time, files);
  expect(await readStopNote('dismissed', files)).toBe(10);
});

test('a write that fails keeps the old note', async () => {
  const { files } = (await boot()).ports;
  await writeStopNote('dismissed', 7, files);
  vi.spyOn(files, 'write').mockRejectedValue(new Error('EROFS'));
  expect([await writeStopNote('dismissed', 8, files), await readStopNote('dismissed', files)]).toEqual([false, 7]);
});
