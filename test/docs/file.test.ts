import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { pages, withTables } from '../../scripts/field-tables.ts';
import { mostPrerequisites } from '../../src/config/fields.ts';
import { defaultFile, dropInFolder } from '../../src/config/load-config.ts';
import { readConfig } from '../../src/config/read-config.ts';
import { largestFile } from '../../src/config/source-text.ts';
import { longestDuration } from '../../src/lib/schema.ts';

const root = `${import.meta.dirname}/../..`;
const page = readFileSync(`${root}/docs/file.md`, 'utf8');

describe('docs/file.md', () => {
  it.each(pages)('the tables of %s are those of the schema: node scripts/field-tables.ts writes them', name => {
    const text = readFileSync(`${root}/${name}`, 'utf8');
    expect(text).toContain('written by scripts/field-tables.ts');
    expect(withTables(text)).toBe(text);
  });

  it('gives the limits and places that are used', () => {
    expect(page).toContain(`at most ${largestFile / 1024} KiB`);
    expect(page).toContain(`${mostPrerequisites.toLocaleString('en')} prerequisites`);
    expect(page).toContain(`at most \`${longestDuration / 3_600_000}h\``);
    expect(page).toContain(`\`${defaultFile}\``);
    expect(page).toContain(`\`${dropInFolder}/*.yaml\``);
  });

  it('shows a file that is valid', () => {
    const example = /```yaml\n(.*?)```/s.exec(page)?.[1] ?? '';
    expect(readConfig([{ file: 'docs', text: example }]).config?.prerequisites).toHaveLength(5);
  });
});

describe('docs/boot.md', () => {
  it('shows a valid file with the default time limits', () => {
    const example = /```yaml\n(.*?)```/s.exec(readFileSync(`${root}/docs/boot.md`, 'utf8'))?.[1] ?? '';
    const defaults = readConfig([{ file: 'docs', text: 'version: 1' }]).config;
    expect(readConfig([{ file: 'docs', text: example }]).config).toMatchObject({
      bootWait: defaults?.bootWait,
      deadline: defaults?.deadline,
    });
  });
});
