import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parseConfig } from '../../src/config/parse/parse-config.ts';
import { prerequisiteKinds } from '../../src/prerequisites/spec.ts';
import { parser } from '../cli/support/parser.ts';
import { blocks, pages, read, root, section } from './support/pages.ts';

const readme = read('README.md');
const program = parser();
const verbs = program.commands.map(command => command.name());

describe('README.md', () => {
  test('shows files that are valid', () => {
    const files = blocks(readme).filter(({ language }) => language === 'yaml');
    expect(files).toHaveLength(2);
    for (const { text } of files) expect(parseConfig([{ file: 'README.md', text }]).diagnostics).toBeUndefined();
  });

  test('lists no existing kind or verb among the limits', () => {
    const missing = section(readme, 'Limits');
    for (const name of [...Object.keys(prerequisiteKinds), ...verbs]) expect(missing).not.toContain(`\`${name}\``);
  });
});

describe.each(pages.map(page => [page, read(page)]))('%s', (page, text) => {
  test('links to files and headings that exist', () => {
    const links = [...text.matchAll(/\]\(([^)\s]+)\)/g)]
      .map(match => match[1] ?? '')
      .filter(link => !/^https?:/.test(link));
    const broken = links.filter(link => {
      const [path = '', heading] = link.split('#');
      const target = path === '' ? page : join(dirname(page), path);
      if (!existsSync(`${root}${target}`)) return true;
      return heading !== undefined && !headings(readFileSync(`${root}${target}`, 'utf8')).includes(heading);
    });
    expect(broken).toEqual([]);
  });

  test('names npm scripts, files and verbs that exist', () => {
    const { scripts } = JSON.parse(read('package.json')) as { scripts: Record<string, string> };
    const named = [...text.matchAll(/\bnpm run ([\w:]+)/g)].map(match => match[1] ?? '');
    expect(named.filter(name => !(name in scripts))).toEqual([]);
    const files = [...text.matchAll(/`((?:src|test|scripts|units|examples|docs)\/[\w./-]+)`/g)].map(
      match => match[1] ?? '',
    );
    expect(files.filter(file => !existsSync(`${root}${file}`))).toEqual([]);
    const called = [...text.matchAll(/(?:^# |`)muster ([a-z]+)\b/gm)].map(match => match[1] ?? '');
    expect(called.filter(verb => !verbs.includes(verb))).toEqual([]);
  });

  test('names no options that muster does not have', () => {
    const lines = [...text.matchAll(/(?:^# |`)muster ([a-z]+)((?: [^\s`#]+)*)/gm)];
    const unknown = lines.flatMap(([, verb = '', rest = '']) => {
      const options = program.commands.find(command => command.name() === verb)?.options ?? [];
      return [...rest.matchAll(/(?<= )--?[a-z][\w-]*/g)]
        .map(([option]) => option)
        .filter(option => option !== '--help' && !options.some(({ short, long }) => [short, long].includes(option)))
        .map(option => `${verb} ${option}`);
    });
    expect(unknown).toEqual([]);
  });
});

/** As the forges make anchors of headings. */
function headings(markdown: string): string[] {
  return [...markdown.matchAll(/^#+ (.*)$/gm)].map(([, title = '']) =>
    title
      .toLowerCase()
      .replaceAll(/[^\w\- ]/g, '')
      .trim()
      .replaceAll(' ', '-'),
  );
}
