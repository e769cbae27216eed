import { describe, expect, it } from 'vitest';
import { durationSchema, maxConfigDurationMs } from '../../src/lib/zod-helpers.ts';

describe('a duration in the file', () => {
  it.each([
    ['500ms', 500],
    ['30s', 30_000],
    ['30 s', 30_000],
    ['1.5s', 1500],
    ['2min', 120_000],
    ['30', 30_000],
    ['1h 2m 3sec 4ms', 3_723_004],
    ['1 week', maxConfigDurationMs],
    ['168h', maxConfigDurationMs],
  ])('%s', (text, expected) => {
    expect(durationSchema().parse(text)).toBe(expected);
  });

  it.each<[unknown, RegExp]>([
    [Number.NaN, /^must be a duration/],
    [true, /^must be a duration/],
    [null, /^must be a duration/],
    [['30s'], /^must be a duration/],
    ['', /is not a duration/],
    ['30x', /is not a duration: write a number with a unit/],
    ['30M', /means months/],
    ['1min 30', /is not a duration/],
    ['-1s', /is not a duration/],
    ['1e3s', /is not a duration/],
    ['0s', /^`0s` is too short: it must be longer than nothing$/],
    ['169h', /^`169h` is too long: at most 168h$/],
    [`${'9'.repeat(500)}s`, /^`9{40}` is not a duration/],
  ])('refuses %j', (input, message) => {
    const result = durationSchema().safeParse(input);
    expect(result.error?.issues).toHaveLength(1);
    expect(result.error?.issues[0]?.message).toMatch(message);
  });

  it('respects the minimum of its field, which may be zero', () => {
    expect(durationSchema(0).parse('0s')).toBe(0);
    expect(durationSchema(1000).safeParse('999ms').error?.issues[0]?.message).toBe('`999ms` is too short: at least 1s');
  });
});
