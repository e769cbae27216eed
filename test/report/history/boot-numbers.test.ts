import { describe, expect, test } from 'vitest';
import { assignBootOffsets, findMatchingBoots, parseBootSelector } from '../../../src/report/history/boot-numbers.ts';
import { bootId, record } from '../support/boots.ts';

const records = [record(5), record(4), record(3)];

describe('boots are counted back as journalctl does', () => {
  test.each([
    ['from the current one', 5, [0, -1, -2]],
    ['when nothing is kept of the current one', 9, [-1, -2, -3]],
    ['when the current one was not written last', 4, [0, -1, -2]],
  ])('%s', (_, current, offsets) => {
    const boots = assignBootOffsets(records, bootId(current));
    expect(boots.map(({ offset }) => offset)).toEqual(offsets);
    if (offsets[0] === 0) expect(boots[0]?.bootId).toBe(bootId(current));
  });

  test('whether or not their ids have dashes', () => {
    expect(assignBootOffsets(records, bootId(5).replaceAll('-', ''))[0]?.offset).toBe(0);
  });
});

describe('a boot is named', () => {
  const boots = assignBootOffsets(records, bootId(5));
  test.each([
    ['0', [5]],
    ['-0', [5]],
    ['-1', [4]],
    ['-3', []],
    ['a1b2c303', [3]],
    ['A1B2C303', [3]],
    [bootId(4), [4]],
    [bootId(4).replaceAll('-', ''), [4]],
    ['a1b2c', [5, 4, 3]],
    ['ffff', []],
  ])('as %s', (text, found) => {
    const name = parseBootSelector(text);
    expect(name && findMatchingBoots(boots, name).map(boot => boot.bootId)).toEqual(found.map(bootId));
  });

  test.each(['1', '+2', '', '-', 'abc', 'latest', '1.5', '-1.5', '../../../etc/passwd', 'a'.repeat(33), '0x10'])(
    'never as %j',
    text => expect(parseBootSelector(text)).toBeUndefined(),
  );
});
