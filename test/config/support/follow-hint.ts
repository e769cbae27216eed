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
import type { ConfigDiagnostic } from '../../../src/config/errors/diagnostic.ts';

type Step = (file: Document, place: Place, snippets: readonly string[], advice: string) => void;
/** The nodes around the underlined text, the outermost first. */
type Place = readonly (Node | Pair)[];

function childrenOf(snippet: string): unknown[] {
  const { contents } = parseDocument(snippet);
  if (snippet.startsWith('{') || !(isMap(contents) || isSeq(contents))) return [contents];
  return contents.items;
}

/** Replaces the entry or item that is `depth` collections deep. */
function replace(
  place: Place,
  depth: number,
  snippets: readonly string[],
  { before, count } = { before: 0, count: 1 },
): void {
  const parent = place.filter(node => isMap(node) || isSeq(node)).at(depth);
  const items: unknown[] = parent?.items ?? [];
  const index = items.findIndex(item => place.includes(item as Node));
  items.splice(index - before, before + count, ...snippets.flatMap(childrenOf));
}

const addPrerequisites = (file: Document, snippets: readonly string[]): void => {
  const section = file.get('prerequisites');
  if (isMap(section) || isSeq(section)) (section.items as unknown[]).push(...snippets.flatMap(childrenOf));
  else file.set('prerequisites', parseDocument(snippets.join('\n')).contents);
};

const steps: readonly (readonly [RegExp, Step])[] = [
  [/^write this (entry|item) as /, (_, place, snippets) => replace(place, 1, snippets)],
  [/^write `[\w-]+: [^`]*`$/, (_, place, snippets) => replace(place, -1, snippets)],
  [
    /^join /,
    (_, place, snippets, advice) =>
      replace(place, 1, snippets, { before: 1, count: Number(/these (\d+)/.exec(advice)?.[1] ?? 1) }),
  ],
  [
    /^move it (to the top level|into the top-level)/,
    (file, place, snippets) => {
      const parent = place.findLast(node => isMap(node));
      replace(place, parent?.items.length === 1 ? -2 : -1, []);
      file.add(childrenOf(snippets.at(-1) ?? '')[0]);
    },
  ],
  [/^remove it(, because|$)/, (_, place) => replace(place, -1, [])],
  [
    /^remove it, and add under `prerequisites:`/,
    (file, place, [, ...snippets]) => {
      replace(place, 0, []);
      addPrerequisites(file, snippets);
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
function followInLines(text: string, { line }: ConfigDiagnostic, advice: string, snippets: readonly string[]): string {
  const lines = text.split('\n');
  const [, indent = '', content = ''] = /^( *)(.*)/.exec(lines[line - 1] ?? '') ?? [];
  const withLine = (changed: string) => lines.with(line - 1, indent + changed).join('\n');
  if (advice === 'put `- ` before it') return withLine(`- ${content}`);
  const field = snippets.at(-1) ?? '';
  if (advice.startsWith('put a `:` and a space')) return text.replace(new RegExp(field.replace(': ', '[:= ]')), field);
  const [from, to] = /^write lines (\d+) to (\d+)/.exec(advice)?.slice(1).map(Number) ?? [];
  if (from && to) return lines.toSpliced(from - 1, to - from + 1, lines[from - 1]!.replace(/\S.*/, field)).join('\n');
  if (advice.startsWith('write this line as')) return withLine(snippets.join(''));
  if (advice.startsWith('remove the brackets')) return withLine(snippets.join('\n  '));
  if (advice.startsWith("in place of systemd's lines")) return snippets.join('\n');
  throw new Error(`nobody can follow this hint: ${advice}`);
}

/** Returns the text after the hints of all problems have been followed once. Remarks after a `;` are ignored. */
export function followHints(text: string, problems: readonly ConfigDiagnostic[]): string {
  const file = parseDocument(text);
  const places = problems.map(problem => placeOf(file, text, problem));
  let edited = text;

  for (const [index, problem] of problems.entries()) {
    const advice = /^(?:`[^`]*`|[^;])*/.exec(problem.hint ?? problem.message)?.[0] ?? '';
    const snippets = Array.from(advice.matchAll(/`([^`]*)`/g), ([, snippet = '']) => snippet);
    const step = steps.find(([pattern]) => pattern.test(advice))?.[1];
    if (step && problem.code !== 'yaml-syntax') step(file, places[index] ?? [], snippets, advice);
    else edited = followInLines(edited, problem, advice, snippets);
  }
  return edited === text ? String(file) : edited;
}

function placeOf(file: Document, text: string, { line, column }: ConfigDiagnostic): Place {
  const offset = text.split('\n', line - 1).reduce((sum, earlierLine) => sum + earlierLine.length + 1, column - 1);
  let place: Place = [];
  visit(file, (_, node, path) => {
    if (!isNode(node) || node.range?.[0] !== offset) return;
    place = [...path.filter(ancestor => isNode(ancestor) || isPair(ancestor)), node];
  });
  return place;
}
