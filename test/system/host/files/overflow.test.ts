import { mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { expect, test } from 'vitest';
import { hostFiles } from '../../../../src/system/host/files/files.ts';
import { belongsInOverflow, writeToOverflow } from '../../../../src/system/host/files/overflow.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';

const list = `parked.${'0a'.repeat(16)}`;

function createFolders(): { run: string; overflow: string } {
  const root = temporaryFolder();
  mkdirSync(`${root}/run`);
  return { run: `${root}/run`, overflow: `${root}/overflow` };
}

test.each([
  [`/run/muster/${list}`, 'ENOSPC', true],
  [`/run/muster/${list}`, 'EROFS', false],
  ['/run/muster/state.json', 'ENOSPC', false],
  ['/run/muster/needs', 'ENOSPC', false],
  [`/etc/muster/${list}`, 'ENOSPC', false],
])('%s goes to the disk after %s: %s', (path, code, expected) => {
  expect(belongsInOverflow(path, Object.assign(new Error(code), { code }))).toBe(expected);
});

test('a reader finds the latest text at the usual path, and no record of an earlier boot stays', async () => {
  const { run, overflow } = createFolders();
  writeToOverflow(`${run}/parked.earlier`, 'old\n', overflow);
  for (const text of ['first\n', 'second\n']) writeToOverflow(`${run}/${list}`, text, overflow);
  expect(await hostFiles.read(`${run}/${list}`)).toBe('second\n');
  expect(readdirSync(overflow)).toEqual(['parked']);
});

test('a record returns to /run once that has space', async () => {
  const { run, overflow } = createFolders();
  writeToOverflow(`${run}/${list}`, 'first\n', overflow);
  await hostFiles.write(`${run}/${list}`, 'second\n');
  expect(await hostFiles.entry(`${run}/${list}`)).toMatchObject({ type: 'file' });
});

test('a failed write keeps the old text, and leaves no file behind', () => {
  const { run, overflow } = createFolders();
  writeToOverflow(`${run}/${list}`, 'first\n', overflow);
  symlinkSync('/dev/full', `${overflow}/parked.${process.pid}`);
  expect(() => writeToOverflow(`${run}/${list}`, 'second\n', overflow)).toThrow('ENOSPC');
  expect([readdirSync(overflow), readFileSync(`${run}/${list}`, 'utf8')]).toEqual([['parked'], 'first\n']);
});
