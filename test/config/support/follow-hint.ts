/** Edits a file as a person would who does exactly what a hint says, and knows nothing else. */
import {
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  parseDocument,
  visit,
  type Document,
  type Node,
  type Pair,
} from 'yaml';
import type { Diagnostic } from '../../../src/config/diagnostic.ts';

type Step = (file: Document, place: Place, snippets: readonly string[]) => void;
/** The nodes around the underlined text, the outermost first. */
type Place = readonly (Node | Pair)[];

function childrenOf(snippet: string): unknown[] {
  const { contents } = parseDocument(snippet);
  if (snippet.startsWith('{') || !(isMap(contents) || isSeq(contents))) return [contents];
  return contents.items;
}

/** Replaces the entry or item that is `depth` collections deep. */
function replace(place: Place, depth: number, snippets: readonly string[]): void {
  const parent = place.filter(node => isMap(node) || isSeq(node)).at(depth);
  const items: unknown[] = parent?.items ?? [];
  const index = items.findIndex(item => place.includes(item as Node));
  items.splice(index, 1, ...snippets.flatMap(childrenOf));
}

const addPrerequisites: Step = (file, _place, snippets) => {
  const section = file.get('prerequisites');
  if (isMap(section) || isSeq(section)) (section.items as unknown[]).push(...snippets.flatMap(childrenOf));
  else file.set('prerequisites', parseDocument(snippets.join('\n')).contents);
};

const steps: readonly (readonly [RegExp, Step])[] = [
  [/^write this (entry|item) as /, (_, place, snippets) => replace(place, 1, snippets)],
  [/^write `[\w-]+: [^`]*`$/, (_, place, snippets) => replace(place, -1, snippets)],
  [/^remove it(, because|$)/, (_, place) => replace(place, -1, [])],
  [
    /^remove it, and add under `prerequisites:`/,
    (file, place, [, ...snippets]) => {
      replace(place, 0, []);
      addPrerequisites(file, place, snippets);
    },
  ],
  [
    /^did you mean /,
    (_, place, [word]) => {
      const last = place.at(-1);
      if (isScalar(last)) Object.assign(last, { value: word, source: word });
    },
  ],
];

/** These hints are about text that is no YAML yet. */
function followInLines(text: string, { line }: Diagnostic, advice: string, snippets: readonly string[]): string {
  const lines = text.split('\n');
  const [, indent = '', content = ''] = /^( *)(.*)/.exec(lines[line - 1] ?? '') ?? [];
  const withLine = (changed: string) => lines.with(line - 1, indent + changed).join('\n');
  if (advice === 'put `- ` before it') return withLine(`- ${content}`);
  if (advice === 'indent it by two more spaces') return withLine(`  ${content}`);
  if (advice.startsWith('write this line as')) return withLine(snippets.join(''));
  if (advice.startsWith('remove the brackets')) return withLine(snippets.join('\n  '));
  if (advice.startsWith("in place of systemd's lines")) return snippets.join('\n');
  throw new Error(`nobody can follow this hint: ${advice}`);
}

/** Returns the text after the hints of all problems have been followed once. Remarks after a `;` are ignored. */
export function followHints(text: string, problems: readonly Diagnostic[]): string {
  const file = parseDocument(text);
  const places = problems.map(problem => placeOf(file, text, problem));
  let edited = text;

  for (const [index, problem] of problems.entries()) {
    const advice = /^(?:`[^`]*`|[^;])*/.exec(problem.hint ?? problem.message)?.[0] ?? '';
    const snippets = Array.from(advice.matchAll(/`([^`]*)`/g), ([, snippet = '']) => snippet);
    const step = steps.find(([pattern]) => pattern.test(advice))?.[1];
    if (step && problem.code !== 'yaml-syntax') step(file, places[index] ?? [], snippets);
    else edited = followInLines(edited, problem, advice, snippets);
  }
  return edited === text ? String(file) : edited;
}

function placeOf(file: Document, text: string, { line, column }: Diagnostic): Place {
  const offset = text.split('\n', line - 1).reduce((sum, each) => sum + each.length + 1, column - 1);
  let place: Place = [];
  visit(file, (_, node, path) => {
    if (!isNode(node) || node.range?.[0] !== offset) return;
    place = [...path.filter(each => isNode(each) || isPair(each)), node];
  });
  return place;
}
