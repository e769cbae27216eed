import { expect, test } from 'vitest';
import {
  applyShellAssignment,
  expandShellWords,
  unknownValueMarker,
} from '../../../src/advice/start-scripts/shell-expansion.ts';

test.each([
  ['$UNITS', ['a', 'b']],
  ['"$UNITS"', ['a b']],
  ["'$UNITS'", ['$UNITS']],
  ['${UNSET:-c}', ['c']],
  ['$1', ['start']],
  ['$(date)', [unknownValueMarker]],
])('expands %s to %j', (word, expected) => {
  const scope = { variables: new Map<string, string>(), args: ['/opt/old', 'start'] };
  applyShellAssignment('UNITS="a b"', scope);
  expect(expandShellWords([word], scope)).toEqual(expected);
});
