import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { isMusterUnit } from '../../src/system/muster-units.ts';

test('recognises every unit that muster ships', () => {
  const files = readdirSync(new URL('../../units', import.meta.url));
  const units = files.filter(name => /\.(service|target)$/.test(name));
  expect(units).toContain('muster.service');
  expect(units.filter(unit => !isMusterUnit(unit))).toEqual([]);
});

test('does not claim a unit of the site with a similar name', () => {
  expect(isMusterUnit('muster-storage.service')).toBe(false);
});
