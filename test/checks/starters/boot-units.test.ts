import { expect, test } from 'vitest';
import { settingsOf, unitsNamedBy, type SavedUnit } from '../../../src/checks/starters/boot-units.ts';
import { placedSettings } from '../../../src/systemd/unit-text.ts';

const unitWith = (text: string): SavedUnit => ({ name: 'app.service', settings: placedSettings('/app.service', text) });

test('an empty value clears the earlier lines of its key', () => {
  const saved = unitWith('[Service]\nExecStart=/old\nExecStart=\nExecStart=/new\n');
  expect(settingsOf(saved, 'ExecStart')).toMatchObject([{ value: '/new', line: 4 }]);
});

test('a dependency pulls a unit in, but an ordering does not', () => {
  expect(unitsNamedBy(unitWith('[Unit]\nWants=a.mount b.mount\nAfter=c.mount\n'))).toEqual(['a.mount', 'b.mount']);
});
