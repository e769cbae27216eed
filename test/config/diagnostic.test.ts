import { expect, test } from 'vitest';
import { summarise, commonCause } from '../../src/config/diagnostic.ts';
import { listProblems } from './support/parse-text.ts';

test('the summary counts the problems and quotes the first', () => {
  expect(summarise(listProblems('foo: 1\nbar: 2'))).toBe('2 problems, the first: muster.yaml:2:1: unknown key `foo`');
});

test('a no-break space is a mistake after a colon, but not in a comment', () => {
  expect(commonCause('a.yaml', 'a: 1\nb:\u00a02\n')).toMatchObject({ line: 2, column: 3 });
  expect(commonCause('a.yaml', '# b:\u00a02\n')).toBeUndefined();
});
