import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

export const root = fileURLToPath(new URL('../../../', import.meta.url));
/** All pages for users and developers, by their path in the project. */
export const pages = [
  'README.md',
  'CHANGELOG.md',
  'SECURITY.md',
  'CONTRIBUTING.md',
  ...readdirSync(`${root}docs`).map(name => `docs/${name}`),
];

export function read(path: string): string {
  return readFileSync(`${root}${path}`, 'utf8');
}

/** The text below the heading of level 2 that is exactly `title`. */
export function section(page: string, title: string): string {
  return page.split(/^## /m).find(text => text.startsWith(`${title}\n`)) ?? '';
}

/** The fenced blocks of a page with their language. */
export function blocks(page: string): { readonly language: string; readonly text: string }[] {
  return [...page.matchAll(/^```(\w*)\n(.*?)^```$/gms)].map(([, language = '', text = '']) => ({ language, text }));
}

/** The rows of all tables, as cells without the markup of code. */
export function rows(page: string): string[][] {
  return page
    .split('\n')
    .filter(line => line.startsWith('| '))
    .map(line =>
      line
        .slice(2, -1)
        .split(' | ')
        .map(cell => cell.replaceAll('`', '').trim()),
    );
}

/** The sentences of a page, and the cells of its tables. A command or other code counts as one word; samples are left out. */
export function sentences(page: string): string[] {
  const text = page
    .replaceAll(/^```.*?^```$/gms, '')
    .replaceAll(/<!--.*?-->/gs, '')
    .replaceAll(/!?\[([^\]]*)\]\([^)]*\)/g, '$1')
    .replaceAll(/`[^`]*`/g, 'CODE')
    .replaceAll(/^\|(.*)\|$/gm, (_, cells: string) => `\n${cells.replaceAll('|', '\n\n')}\n`);
  return text
    .split(/\n\s*\n|\n(?=#|\s*[-*] |\s*\d+\. )|(?<=[.!?:;][*"]*)\s+/)
    .map(sentence => sentence.replaceAll(/\s+/g, ' ').trim())
    .filter(sentence => sentence !== '');
}
