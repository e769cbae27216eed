import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { buildConfigJsonSchema } from '../../src/commands/schema/json-schema.ts';
import { parseConfig } from '../../src/config/parse/parse-config.ts';
import { prerequisiteKinds } from '../../src/prerequisites/spec.ts';
import type { Explanation } from '../prerequisites/support/explain.ts';
import { compileSchema } from '../support/json-schema.ts';
import { blocks, section } from './support/pages.ts';

const page = readFileSync(`${import.meta.dirname}/../../docs/prerequisites.md`, 'utf8');
const validate = compileSchema(buildConfigJsonSchema());
const setUps = section(page, 'Common set-ups')
  .split(/^### /m)
  .slice(1)
  .map(text => [text.split('\n')[0] ?? '', blocks(text)[0]?.text ?? ''] as const);

describe('docs/prerequisites.md', () => {
  it('says of every kind when to use it', () => {
    const words = section(page, 'Which kind');
    expect(Object.keys(prerequisiteKinds).filter(key => !words.includes(`\`${key}\``))).toEqual([]);
  });

  it.each(setUps)('%s: the entries are valid', (title, text) => {
    const file = fileOf(text);
    expect(parseConfig([{ file: title, text: file }]).diagnostics).toBeUndefined();
    expect([validate(parse(file)), validate.errors]).toEqual([true, null]);
  });

  it('uses each name once, so that the set-ups can be combined', () => {
    const all = setUps.map(([, text]) => text).join('');
    expect(parseConfig([{ file: 'docs', text: fileOf(all) }]).diagnostics).toBeUndefined();
  });

  it('lists the kinds that can be broken', async () => {
    const explanations = await allExplanations();
    const broken = explanations.filter(({ status }) => status === 'broken').map(({ spec }) => spec.kind);
    const firstCells = Array.from(section(page, 'What is broken').matchAll(/^\| (`.*?) \|/gm), ([, cell = '']) => cell);
    const listed = firstCells.flatMap(cell => cell.replaceAll('`', '').split(', '));
    expect([...new Set(listed)].toSorted()).toEqual([...new Set(broken)].toSorted());
  });
});

async function allExplanations(): Promise<readonly Explanation[]> {
  const folder = `${import.meta.dirname}/../prerequisites/explanations`;
  const modules = await Promise.all(
    readdirSync(folder).map(
      async name => (await import(`${folder}/${name}`)) as Record<string, readonly Explanation[]>,
    ),
  );
  return modules.flatMap(module => Object.values(module).flat());
}

function fileOf(prerequisites: string): string {
  return `version: 1\nprerequisites:\n${prerequisites.replace(/^(?=.)/gm, '  ')}`;
}
