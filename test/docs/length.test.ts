import { expect, test } from 'vitest';
import { pages, read } from './support/pages.ts';

/** docs/messages.md is made from the code, and CONTRIBUTING.md is no part of the manual. */
const uncounted: readonly string[] = ['docs/messages.md', 'CONTRIBUTING.md'];
const manual: readonly string[] = [...pages, 'deploy/ansible/README.md'].filter(
  page => page.endsWith('.md') && !uncounted.includes(page),
);

/** Counts as `wc -w` does, so the bars of a table are words too. */
function wordsIn(page: string): number {
  return read(page).match(/\S+/g)?.length ?? 0;
}

test('the whole manual has at most 23,000 words', () => {
  expect(manual).toEqual(expect.arrayContaining(['README.md', 'SECURITY.md', 'CHANGELOG.md', 'docs/install.md']));
  expect(manual.reduce((sum, page) => sum + wordsIn(page), 0)).toBeLessThanOrEqual(23_000);
});
