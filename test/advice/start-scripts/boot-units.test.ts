import { expect, test } from 'vitest';
import {
  listEffectiveSettings,
  listUnitsPulledInBy,
  type UnitFileSettings,
} from '../../../src/advice/start-scripts/boot-units.ts';
import { parseLocatedUnitSettings } from '../../../src/system/systemd/unit-file.ts';

const unitWith = (text: string): UnitFileSettings => ({
  name: 'app.service',
  settings: parseLocatedUnitSettings('/app.service', text),
});

test('an empty value clears the earlier lines of its key', () => {
  const saved = unitWith('[Service]\nExecStart=/old\nExecStart=\nExecStart=/new\n');
  expect(listEffectiveSettings(saved, 'ExecStart')).toMatchObject([{ value: '/new', line: 4 }]);
});

test('a dependency pulls a unit in, but an ordering does not', () => {
  expect(listUnitsPulledInBy(unitWith('[Unit]\nWants=a.mount b.mount\nAfter=c.mount\n'))).toEqual([
    'a.mount',
    'b.mount',
  ]);
});
