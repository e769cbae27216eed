import { describe, expect, test } from 'vitest';
import { knownFailureCauses } from '../../src/advice/causes/diagnosis.ts';
import { listMessageCodeGroups } from '../../src/commands/explain.ts';
import { messageCatalogue } from '../../src/lib/messages/catalogue.ts';
import { outcomeDescriptions } from '../../src/report/phrases/outcome.ts';
import { pages, read, sentences } from './support/pages.ts';
import { textsOfSources } from './support/texts.ts';

const texts = textsOfSources();
/** These words nearly always hide a simpler sentence: docs/wording.md. */
const riddle = /\b(?:anew|for ever|all the same|by now|mend(?:s|ed|ing)?|tells? of|told of|be it|in vain|whoever)\b/i;

describe('no text of the product', () => {
  test.each<[string, RegExp, RegExp?]>([
    ['shouts', /!(?=\s|$)/],
    ['begs, thanks, jokes or belittles', /\b(?:please(?! migrate)|sorry|oops|thank|simply|obviously|unfortunately)\b/i],
    ['blames', /\b(?:illegal|bad|you must|you have to)\b/i],
    ['contracts words', /\b(?:can't|won't|doesn't|isn't|don't|couldn't)\b/i],
    ['leaves the plural open', /\w\(s\)/],
    ['is unfinished', /\b(?:TODO|FIXME|XXX|TBD)\b/],
    ['shows a bare number as a time', /…\s?(?:ms|sec|seconds|minutes|hours|s)\b/, /TimeoutStartSec=…s/],
    ['calls units other than systemd does', /\b(?:corosync|pacemaker|pcsd|sbd) (?:service|unit|daemon)\b/],
    ['has other words for what is fenced', /\b(?:STONITH(?:ed)?|shot|stonithed)\b/],
    ['is spelt in two ways', /(?<!--)\b(?:color|behavior|synchronize|initialize|canceled)\b/],
    ['hides a simpler sentence', riddle],
  ])('%s', (_, rule, unless) => {
    const found = texts.filter(({ text }) => rule.test(text) && unless?.test(text) !== true);
    expect(found).toEqual([]);
  });

  test('is missed by these rules: they see most of the product', () => {
    expect(texts.length).toBeGreaterThan(1500);
    expect(texts.map(({ text }) => text)).toContain(messageCatalogue['no-terminal'].words);
  });
});

const phrases: (readonly [code: string, text: string])[] = [
  ...Object.entries(messageCatalogue).map(([code, { words }]) => [code, words] as const),
  ...knownFailureCauses.flatMap(({ code, message, effect, remedy }) =>
    [message, effect, remedy].map(text => [code, text] as const),
  ),
  ...Object.entries(outcomeDescriptions),
];

test.each(phrases)('%s: %s', (code, text) => {
  expect(code).toMatch(/^[a-z]+(-[a-z]+){0,3}$/);
  expect(text).not.toMatch(/\n|\.$|^\s|\s$| {2}|^(?:error|failed|failure|cannot|unable)\b/i);
});

describe('the explanation of a code', () => {
  const explained = listMessageCodeGroups().flatMap(({ entries }) => entries.filter(({ says }) => says === 'Cause'));
  test.each(explained.map(({ code, cause, remedy }) => [code, cause, remedy]))('%s', (_, ...texts) => {
    for (const text of texts) {
      expect(text).toMatch(/^[A-Z`/\w].*\.$/);
      expect(text).not.toMatch(/\b(?:anew|for ever|mend|goes on|go on|tells? of|told of|beneath)\b/);
    }
  });
});

/** docs/messages.md is made from the code. */
const manual = pages.filter(page => /\.md$/.test(page) && !page.endsWith('messages.md'));

describe.each(manual.map(page => [page, read(page)]))('%s', (_, text) => {
  test('uses the words of an administrator', () => {
    expect(sentences(text).filter(sentence => riddle.test(sentence))).toEqual([]);
  });
});
