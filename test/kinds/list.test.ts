import { expect, it } from 'vitest';
import { kinds } from '../../src/kinds/spec.ts';

it('lists each kind under its key in the file', () => {
  expect(Object.keys(kinds)).toEqual(Object.values(kinds).map(({ key }) => key));
});
