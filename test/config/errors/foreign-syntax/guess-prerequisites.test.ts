import { expect, test } from 'vitest';
import {
  guessPrerequisitesFromEntry,
  guessPrerequisitesFromItem,
} from '../../../../src/config/errors/foreign-syntax/guess-prerequisites.ts';

test('a plural kind yields one prerequisite for each subject', () => {
  expect(guessPrerequisitesFromEntry('mounts', ['/a', '/b'], new Set())).toEqual([
    { fields: { mount: '/a' } },
    { fields: { mount: '/b' } },
  ]);
});

test('`name` beside a kind becomes the name of the prerequisite', () => {
  expect(guessPrerequisitesFromItem({ name: 'my data', mount: '/a' }, new Set())).toEqual([
    { name: 'my-data', fields: { mount: '/a' } },
  ]);
});
