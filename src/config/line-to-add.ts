/** Words the line that adds a prerequisite, in the form that the administrator's file has. */
import { isMap, isSeq } from 'yaml';
import { Source, type SourceText } from './source-text.ts';
import { entryOf, isNothing, parseYaml } from './yaml.ts';
import { inOneLine, type Value } from '../lib/yaml-line.ts';

export function lineToAdd(name: string, fields: Value, source: SourceText): string {
  const item = inOneLine(fields);
  const named = `${inOneLine(name)}: ${item}`;
  const root = parseYaml(new Source(source));
  const section = root === null || root === 'empty' ? undefined : entryOf(root, 'prerequisites')?.value;
  const place = `\`prerequisites:\` in ${source.file}`;

  if (section === undefined) return `add ${place}, and indented under it: \`${named}\``;
  if (isSeq(section) && section.flow) return `add inside the brackets of ${place}: \`${item}\``;
  if (isSeq(section)) return `add under ${place}: \`- ${item}\``;
  if (isMap(section) && section.flow) return `add inside the braces of ${place}: \`${named}\``;
  if (isMap(section) || isNothing(section)) return `add under ${place}: \`${named}\``;
  return `make a list of ${place}, and add: \`- ${item}\``;
}
