import { expect, it } from 'vitest';
import { prerequisiteKinds } from '../../src/prerequisites/spec.ts';

it('lists each kind under its key in the file', () => {
  expect(Object.keys(prerequisiteKinds)).toEqual(Object.values(prerequisiteKinds).map(({ key }) => key));
});
