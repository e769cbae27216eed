import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { renderMessagesPage } from '../../scripts/docs/messages-page.ts';
import { messageCatalogue, type MessageCode } from '../../src/lib/messages/catalogue.ts';
import { findingCatalogue } from '../../src/lib/messages/findings/findings.ts';
import { read, root } from './support/pages.ts';

test('docs/messages.md is up to date: node scripts/docs/messages-page.ts writes it', () => {
  expect(read('docs/messages.md')).toBe(renderMessagesPage());
});

const tests = readdirSync(`${root}test/`, { recursive: true, encoding: 'utf8' });

test('every message is expected by a test', () => {
  const texts = tests
    .filter(file => /\.(ts|txt|yaml)$/.test(file) && !file.startsWith('docs/messages'))
    .map(file => readFileSync(`${root}test/${file}`, 'utf8'))
    .join('\n')
    .replaceAll('\\', '');
  /** By its code, or by the longest part of its words that is the same each time. */
  const isExpected = (code: MessageCode) => {
    const parts = messageCatalogue[code].words.split(/\{\w+\}|[:;,()]/).map(part => part.trim());
    const longest = parts.reduce((best, part) => (part.length > best.length ? part : best));
    return new RegExp(`\\b${code}: |'${code}'`).test(texts) || (longest.length > 15 && texts.includes(longest));
  };
  const codes = Object.keys(messageCatalogue) as MessageCode[];
  expect(codes.filter(code => !isExpected(code))).toEqual([]);
});

test('every finding is expected by a test on a real node', () => {
  const texts = tests
    .filter(path => /^tiers\/(lab|node|full|systemd|vm)\/.*\.ts$/.test(path))
    .map(path => readFileSync(`${root}test/${path}`, 'utf8'))
    .join('\n');
  /** In quotes, alone or before the severity. */
  const isExpected = (code: string) => new RegExp(`['"]${code}(?:'|"| (?:error|warning|note):)`).test(texts);
  expect(Object.keys(findingCatalogue).filter(code => !isExpected(code))).toEqual([]);
});
