import { expect, test } from 'vitest';
import { assign, expandWords, unknown } from '../../../src/checks/starters/shell-words.ts';

test.each([
  ['$UNITS', ['a', 'b']],
  ['"$UNITS"', ['a b']],
  ["'$UNITS'", ['$UNITS']],
  ['${UNSET:-c}', ['c']],
  ['$1', ['start']],
  ['$(date)', [unknown]],
])('expands %s to %j', (word, expected) => {
  const scope = { variables: new Map<string, string>(), args: ['/opt/old', 'start'] };
  assign('UNITS="a b"', scope);
  expect(expandWords([word], scope)).toEqual(expected);
});
