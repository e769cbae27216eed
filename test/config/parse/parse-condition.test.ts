import { expect, test } from 'vitest';
import { listProblems } from '../support/parse-text.ts';

const nest = (depth: number) => `${'{ not: '.repeat(depth)}{ path: /a }${' }'.repeat(depth)}`;

test.each([
  ['two kinds', '{ path: /a, mount: /b }', ['two-kinds']],
  ['a timeout in a part', '{ not: { path: /a, timeout: 1s } }', ['not-of-parts']],
  ['five levels', nest(5), []],
  ['six levels', nest(6), ['too-deep']],
])('a condition with %s, %s, has the problems %j', (_, condition, codes) => {
  expect(listProblems(`prerequisites: { a: ${condition} }`).map(({ code }) => code)).toEqual(codes);
});
