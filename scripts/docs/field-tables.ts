// Writes the tables of fields into docs/file.md and docs/prerequisites.md: node scripts/docs/field-tables.ts
// A test fails if you forget to run it.
import { readFileSync, writeFileSync } from 'node:fs';
import { buildConfigJsonSchema, isBooleanSchemaField, type JsonSchema } from '../../src/commands/schema/json-schema.ts';
import { commonPrerequisiteSchema, pollingSchema } from '../../src/config/fields-and-defaults.ts';
import { prerequisiteKinds } from '../../src/prerequisites/spec.ts';

export const pagesWithFieldTables = ['docs/file.md', 'docs/prerequisites.md'] as const;
const table = /<!-- ([\w ]+): written by scripts\/docs\/field-tables\.ts -->\n.*?<!-- end -->/gs;

type Fields = Readonly<Record<string, JsonSchema>>;
type Row = readonly [field: string, meaning: string, standard: string];

/** The page with each table as the schema has it now. The schema is made from what validates the file. */
export function updateFieldTables(text: string): string {
  return text.replaceAll(table, (_, title: string) => {
    const rows = rowsOf(title).map(cells => `| ${cells.join(' | ')} |`.replaceAll('|  |', '| |'));
    const heads = [`| ${title === 'kinds' ? 'kind or field' : 'field'} | meaning | default |`, '|---|---|---|'];
    return [
      `<!-- ${title}: written by scripts/docs/field-tables.ts -->`,
      '',
      ...heads,
      ...rows,
      '',
      '<!-- end -->',
    ].join('\n');
  });
}

function rowsOf(title: string): readonly Row[] {
  const schema = buildConfigJsonSchema();
  const { kinds: described, service, ...definitions } = schema['definitions'] as Fields;
  const top = fieldsOf(schema);
  const named = (names: readonly string[]): Fields =>
    Object.fromEntries(names.map(name => [name, definitions[name] ?? {}]));
  switch (title) {
    case 'top level':
      return fieldRows(top, false);
    case 'stack':
    case 'rejoin':
      return fieldRows(fieldsOf(top[title]));
    case 'every prerequisite':
      return fieldRows(named(Object.keys(commonPrerequisiteSchema._zod.def.shape)));
    case 'polling':
      return fieldRows(named(Object.keys(pollingSchema._zod.def.shape)));
    case 'services':
      return fieldRows(fieldsOf(service));
    case 'kinds':
      return Object.values(prerequisiteKinds).flatMap(({ key, polled }) =>
        kindRows(key, polled === true, described as Fields),
      );
    default:
      throw new Error(`there is no table "${title}"`);
  }
}

function kindRows(key: string, polled: boolean, described: Fields): readonly Row[] {
  const { [key]: main = {}, ...own } = fieldsOf(described[key]);
  const meaning = `${text(main['description'])}${polled ? ' (polled)' : ''}`;
  return [
    [`**\`${key}:\`** ${valuesOf(main)}`.trimEnd(), cell(meaning), ''],
    ...Object.entries({ ...own, ...fieldsOf(main) }).map(([name, field]): Row => [
      `\`${name}:\` ${valuesOf(field)}`.trimEnd(),
      meaningOf(field),
      defaultOf(field),
    ]),
  ];
}

/** With `inner`, the fields of a mapping such as `backoff` have rows of their own. */
function fieldRows(fields: Fields, inner = true, before = ''): readonly Row[] {
  return Object.entries(fields).flatMap(([name, field]) => [
    [`\`${before}${name}\``, meaningOf(field), defaultOf(field)] as const,
    ...(inner ? fieldRows(fieldsOf(field), true, `${before}${name}.`) : []),
  ]);
}

function fieldsOf(schema: JsonSchema | undefined): Fields {
  return (schema?.['properties'] ?? {}) as Fields;
}

/** The values that are allowed, or an example. */
function valuesOf(field: JsonSchema): string {
  if (isBooleanSchemaField(field)) return '';
  const example = field['const'] ?? (field['examples'] as unknown[] | undefined)?.[0];
  return ((field['enum'] ?? [example]) as unknown[])
    .filter(value => value !== undefined)
    .map(value => `\`${text(value).replaceAll('","', '", "')}\``)
    .join(', ');
}

function meaningOf(field: JsonSchema): string {
  const meanings = (field['enumDescriptions'] ?? []) as string[];
  const choices = meanings.map((meaning, index) => `\`${text((field['enum'] as unknown[])[index])}\`: ${meaning}`);
  return cell([text(field['description']), ...choices].join('; '));
}

function defaultOf(field: JsonSchema): string {
  const value = field['default'];
  if (value === undefined || (Array.isArray(value) && value.length === 0)) return '';
  return `\`${Array.isArray(value) ? value.join(', ') : text(value)}\``;
}

function text(value: unknown): string {
  return value === undefined ? '' : typeof value === 'string' ? value : JSON.stringify(value);
}

function cell(words: string): string {
  return words.replaceAll('|', '\\|');
}

if (process.argv[1] === import.meta.filename) {
  for (const page of pagesWithFieldTables) {
    const file = new URL(`../../${page}`, import.meta.url);
    writeFileSync(file, updateFieldTables(readFileSync(file, 'utf8')));
  }
}
