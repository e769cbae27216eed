import { expect, it } from 'vitest';
import { describeHowToAddPrerequisite } from '../../src/config/line-to-add.ts';
import { parseConfig } from '../../src/config/parse/parse-config.ts';
import { listAwaitedUnits } from '../../src/config/prerequisite-units.ts';

const unit = String.raw`srv-my\x2ddata.mount`;

it.each([
  ['', 'prerequisites:\n  LINE'],
  ['prerequisites:', 'prerequisites:\n  LINE'],
  ['prerequisites:\r\n  - a', 'prerequisites:\r\n  - a\r\n  LINE'],
  ['prerequisites:\n  a: a.service', 'prerequisites:\n  a: a.service\n  LINE'],
  ['prerequisites: [a]', 'prerequisites: [a, LINE]'],
  ['prerequisites: {}', 'prerequisites: { LINE }'],
  ['prerequisites: a.service', 'prerequisites:\n  - a.service\n  LINE'],
])('the line fits into %j', (before, after) => {
  const file = 'muster.yaml';
  const advice = describeHowToAddPrerequisite('data', { unit }, { file, text: `version: 1\n${before}\n` });
  const line = advice.split('`').at(-2) ?? '';
  const { config } = parseConfig([{ file, text: `version: 1\n${after.replace('LINE', line)}\n` }]);
  expect(listAwaitedUnits(config!)).toContain(unit);
});
