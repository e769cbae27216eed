import { expect, test } from 'vitest';
import { findCopyPasteMistake, summarizeConfigDiagnostics } from '../../../src/config/errors/diagnostic.ts';
import { listProblems } from '../support/parse-text.ts';

test('the summary counts the problems and quotes the first', () => {
  expect(summarizeConfigDiagnostics(listProblems('foo: 1\nbar: 2'))).toBe(
    '2 problems, the first: muster.yaml:2:1: unknown key `foo`',
  );
});

test('a no-break space is a mistake after a colon, but not in a comment', () => {
  expect(findCopyPasteMistake('a.yaml', 'a: 1\nb:\u00a02\n')).toMatchObject({ line: 2, column: 3 });
  expect(findCopyPasteMistake('a.yaml', '# b:\u00a02\n')).toBeUndefined();
});
