import { expect, test } from 'vitest';
import {
  addDefaultUnitSuffix,
  isUnitName,
  mountUnitName,
  simplifyPath,
  unitNameToPath,
} from '../../../src/system/systemd/unit-name.ts';

test.each([
  ['/', '-.mount'],
  ['/srv/my-data', 'srv-my\\x2ddata.mount'],
  ['/.ä', '\\x2e\\xc3\\xa4.mount'],
])('converts between %s and %s', (path, unit) => {
  expect(mountUnitName(path)).toBe(unit);
  expect(unitNameToPath(unit)).toBe(path);
});

test.each(['db', 'getty@.service', 'my db.service'])('%s is no valid unit name', name => {
  expect(isUnitName(name)).toBe(false);
});

test('adds .service only to a name without a unit type', () => {
  expect(addDefaultUnitSuffix('php8.2')).toBe('php8.2.service');
  expect(addDefaultUnitSuffix('db.socket')).toBe('db.socket');
});

test('simplifies a path, but refuses one with `..`', () => {
  expect(simplifyPath('//srv/./data/')).toBe('/srv/data');
  expect(simplifyPath('/srv/../data')).toBeUndefined();
});

test('an instance may end in @, as systemd-escape allows', () => {
  expect(isUnitName('mail@root@.service')).toBe(true);
});
