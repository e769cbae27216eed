import { expect, expectTypeOf, test } from 'vitest';
import { parseOptionFlags, type VerbOptions } from '../../src/commands/verbs.ts';

test.each([
  ['-c, --config <file>', { short: '-c', long: '--config', placeholder: 'file', optional: false }],
  ['--without <name...>', { placeholder: 'name', several: true }],
  ['--compare [with]', { placeholder: 'with', optional: true }],
])('parses the flags %s', (flags, parts) => {
  expect(parseOptionFlags(flags)).toMatchObject(parts);
});

test('the type of an option follows from its flags', () => {
  expectTypeOf<VerbOptions<'down'>['mayStop']>().toEqualTypeOf<string[] | undefined>();
  expectTypeOf<VerbOptions<'rehearse'>['delay']>().toEqualTypeOf<string[] | undefined>();
  expectTypeOf<VerbOptions<'report'>['compare']>().toEqualTypeOf<string | true | undefined>();
  expectTypeOf<VerbOptions<'up'>>().not.toHaveProperty('force');
});
