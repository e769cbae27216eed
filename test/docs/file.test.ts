import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { pagesWithFieldTables, updateFieldTables } from '../../scripts/docs/field-tables.ts';
import { maxPrerequisites } from '../../src/config/fields-and-defaults.ts';
import { configFragmentFolder, defaultConfigPath } from '../../src/config/load/load-config.ts';
import { parseConfig } from '../../src/config/parse/parse-config.ts';
import { maxConfigFileBytes } from '../../src/config/yaml/source-text.ts';
import { maxConfigDurationMs } from '../../src/lib/zod-helpers.ts';

const root = `${import.meta.dirname}/../..`;
const page = readFileSync(`${root}/docs/file.md`, 'utf8');

describe('docs/file.md', () => {
  it.each(pagesWithFieldTables)(
    'the tables of %s are those of the schema: node scripts/docs/field-tables.ts writes them',
    name => {
      const text = readFileSync(`${root}/${name}`, 'utf8');
      expect(text).toContain('written by scripts/docs/field-tables.ts');
      expect(updateFieldTables(text)).toBe(text);
    },
  );

  it('gives the limits and places that are used', () => {
    expect(page).toContain(`at most ${maxConfigFileBytes / 1024} KiB`);
    expect(page).toContain(`${maxPrerequisites.toLocaleString('en')} prerequisites`);
    expect(page).toContain(`at most \`${maxConfigDurationMs / 3_600_000}h\``);
    expect(page).toContain(`\`${defaultConfigPath}\``);
    expect(page).toContain(`\`${configFragmentFolder}/*.yaml\``);
  });

  it('shows a file that is valid', () => {
    const example = /```yaml\n(.*?)```/s.exec(page)?.[1] ?? '';
    expect(parseConfig([{ file: 'docs', text: example }]).config?.prerequisites).toHaveLength(5);
  });
});

describe('docs/boot.md', () => {
  it('shows a valid file with the default time limits', () => {
    const example = /```yaml\n(.*?)```/s.exec(readFileSync(`${root}/docs/boot.md`, 'utf8'))?.[1] ?? '';
    const defaults = parseConfig([{ file: 'docs', text: 'version: 1' }]).config;
    expect(parseConfig([{ file: 'docs', text: example }]).config).toMatchObject({
      bootWait: defaults?.bootWait,
      deadline: defaults?.deadline,
    });
  });
});
