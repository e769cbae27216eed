/** Words the line that adds a prerequisite, in the form that the administrator's file has. */
import { isMap, isSeq } from 'yaml';
import { formatYamlFlowValue, type YamlFlowValue } from '../lib/text/yaml-line.ts';
import { findYamlEntry, isYamlNull, parseYaml } from './yaml/parse-yaml.ts';
import { SourceWithDiagnostics, type ConfigFileText } from './yaml/source-text.ts';

export function describeHowToAddPrerequisite(name: string, fields: YamlFlowValue, source: ConfigFileText): string {
  const item = formatYamlFlowValue(fields);
  const named = `${formatYamlFlowValue(name)}: ${item}`;
  const root = parseYaml(new SourceWithDiagnostics(source));
  const section = root === null || root === 'empty' ? undefined : findYamlEntry(root, 'prerequisites')?.value;
  const place = `\`prerequisites:\` in ${source.file}`;

  if (section === undefined) return `add ${place}, and indented under it: \`${named}\``;
  if (isSeq(section) && section.flow) return `add inside the brackets of ${place}: \`${item}\``;
  if (isSeq(section)) return `add under ${place}: \`- ${item}\``;
  if (isMap(section) && section.flow) return `add inside the braces of ${place}: \`${named}\``;
  if (isMap(section) || isYamlNull(section)) return `add under ${place}: \`${named}\``;
  return `make a list of ${place}, and add: \`- ${item}\``;
}
