import { expect, test } from 'vitest';
import {
  listDropInPaths,
  listSettingValues,
  parseLocatedUnitSettings,
  parseUnitFileSections,
} from '../../../src/system/systemd/unit-file.ts';

test('an empty value clears the earlier values of its section', () => {
  const sections = parseUnitFileSections('[Unit]\nWants=a\nWants=\nWants=b\n[Install]\nWants=c\n');
  expect(listSettingValues(sections, 'Unit', 'Wants')).toEqual(['b']);
});

test('a continued setting skips comments, and has the number of its first line', () => {
  expect(parseLocatedUnitSettings('db.service', '[Unit]\nWants=a\\\n# why\nb\n')).toEqual([
    { file: 'db.service', line: 2, key: 'Wants', value: 'a b' },
  ]);
});

test('drop-ins are sorted by name, and the earlier folder wins', async () => {
  const list = (folder: string) => Promise.resolve(folder === '/etc' ? ['b.conf', 'c.old'] : ['b.conf', 'a.conf']);
  expect(await listDropInPaths(['/etc', '/lib'], { list })).toEqual(['/lib/a.conf', '/etc/b.conf']);
});
