/** Words the line that adds a prerequisite, in the form that the administrator's file has. */
import { isMap, isSeq } from 'yaml';
import type { NeedEntry } from '../../checks/cluster/needs/need.ts';
import { Source, type SourceText } from '../../config/source-text.ts';
import { entryOf, isNothing, parseYaml } from '../../config/yaml.ts';
import { writeDuration } from '../../lib/duration.ts';
import { inOneLine } from '../../lib/yaml-line.ts';

export function lineToAdd({ name, fields, limit }: NeedEntry, source: SourceText): string {
  const item = inOneLine({ ...fields, timeout: writeDuration(limit), required: false });
  const named = `${inOneLine(name)}: ${item}`;
  const root = parseYaml(new Source(source));
  const present = root === null || root === 'empty' ? undefined : entryOf(root, 'prerequisites')?.value;
  const place = `\`prerequisites:\` in ${source.file}`;

  if (present === undefined) return `add ${place}, and indented under it: \`${named}\``;
  if (isSeq(present) && present.flow) return `add inside the brackets of ${place}: \`${item}\``;
  if (isSeq(present)) return `add under ${place}: \`- ${item}\``;
  if (isMap(present) && present.flow) return `add inside the braces of ${place}: \`${named}\``;
  if (isMap(present) || isNothing(present)) return `add under ${place}: \`${named}\``;
  return `make a list of ${place}, and add: \`- ${item}\``;
}
