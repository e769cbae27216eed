/** From YAML text to a tree that knows the place of each value. */
import {
  Composer,
  isAlias,
  isMap,
  isPair,
  isScalar,
  isSeq,
  Parser,
  YAMLParseError,
  type CST,
  type Document,
  type ErrorCode,
  type Scalar,
  type YAMLError,
  type YAMLMap,
} from 'yaml';
import { quote } from '../lib/terminal-text.ts';
import type { Problems, Span } from './diagnostic.ts';
import { tokensOf, tokensWithin, type Source } from './source-text.ts';

// YAML 1.2 (core schema) to a tree with places. All syntax errors at once. Cannot run away, and never throws.

/** `empty`: nothing but comments. `invalid`: syntax errors were told to `problems`; whatever else is in the file is not judged. */
export function parseYaml(source: Source, problems: Problems): Node | 'empty' | 'invalid' {
  const tokens = tokensWithin(source, problems);
  if (!tokens) return 'invalid';
  const document = documentOf(tokens, source.text.length);
  if (reportSyntax(document, source, problems)) return 'invalid';
  if (!document.contents) return 'empty';
  const node = growTree(document.contents, source, problems);
  if (!node) return 'invalid';
  return node.type === 'scalar' && node.value === null ? 'empty' : node;
}

/** As the parser's own parseDocument(), which would take the text apart a second time. */
function documentOf(tokens: readonly string[], length: number): Document.Parsed {
  const composer = new Composer({
    version: '1.2',
    schema: 'core',
    resolveKnownTags: false,
    // The parser's own check compares every key with every other one; grow-tree does it in one pass.
    uniqueKeys: false,
    prettyErrors: false,
    logLevel: 'error',
  });
  const [document, next] = composer.compose(parsed(tokens), true, length) as Iterable<Document.Parsed>;
  if (!document) throw new Error('the parser makes a document of any text');
  if (next)
    document.errors.push(new YAMLParseError([next.range[0], next.range[1]], 'MULTIPLE_DOCS', 'another document'));
  return document;
}

function* parsed(tokens: readonly string[]): Generator<CST.Token> {
  const parser = new Parser();
  for (const token of tokens) yield* parser.next(token);
  yield* parser.end();
}

/** True when anything was wrong. */
function reportSyntax(document: Document.Parsed, source: Source, problems: Problems): boolean {
  const found: readonly YAMLError[] = [...document.errors, ...document.warnings];
  const exhausted = found.find(error => error.code === 'RESOURCE_EXHAUSTION');
  if (exhausted) {
    problems.add(spanOf(exhausted, source), 'too-deep', 'this is nested too deeply');
    return true;
  }
  if (document.directives.yaml.version !== '1.2') {
    problems.add({ source, start: 0, end: Infinity }, 'yaml-syntax', 'the file must be YAML 1.2', {
      hint: 'remove the `%YAML` line',
    });
  }
  const quote = found.find(({ message }) => message.startsWith('Missing closing'));
  if (quote) {
    problems.add(unclosedQuote(source, quote), 'yaml-syntax', 'this quote is not closed', {
      hint: 'put the same quote at the end of the value; everything after it is read as part of the value',
    });
  }
  const templates = templatesIn(source);
  for (const span of templates) {
    problems.add(span, 'yaml-syntax', 'muster does not fill in templates and variables', {
      hint: 'write the value itself; braces that belong to a value need quotes around it',
    });
  }
  /** From here on all is read as something else than what was meant. */
  const misread = Math.min(quote?.pos[0] ?? Infinity, templates[0]?.start ?? Infinity, unexpectedIn(found));
  const indented = new Set(
    found.filter(({ code }) => code === 'MULTILINE_IMPLICIT_KEY').map(({ pos: [start] }) => start),
  );
  const told = found.filter(each => each !== quote && each.pos[0] <= misread);
  reportUnclosed(told.filter(isUnclosed), source, problems);
  for (const error of told.filter(each => !isUnclosed(each))) {
    if (indented.has(error.pos[0])) {
      if (error.code === 'BLOCK_AS_IMPLICIT_KEY') reportIndent(spanOf(error, source), problems);
      if (error.code === 'BLOCK_AS_IMPLICIT_KEY' || isTogether(error, found)) continue;
    }
    const code = error.code === 'MULTIPLE_DOCS' ? 'several-documents' : 'yaml-syntax';
    const hint = error.message.startsWith('Missing ,') ? missingComma : hints[error.code];
    problems.add(spanOf(error, source), code, sentenceOf(error), hint === undefined ? {} : { hint });
  }
  return found.length > 0 || templates.length > 0 || document.directives.yaml.version !== '1.2';
}

/** A key with more indentation than the one above it is read as the second line of that one's value, which has a `: ` in it then. */
function reportIndent(at: Span, problems: Problems): void {
  problems.add(at, 'yaml-syntax', 'the next line is indented further, so it is read as part of this value', {
    hint: 'start keys of the same level in the same column',
  });
}

/** Where the first sign stands that can mean nothing: what follows it is not understood either. */
function unexpectedIn(found: readonly YAMLError[]): number {
  return found.find(({ code }) => code === 'UNEXPECTED_TOKEN')?.pos[0] ?? Infinity;
}

/** The other half of what is told about the indentation. */
function isTogether({ code, pos: [start] }: YAMLError, found: readonly YAMLError[]): boolean {
  return (
    code === 'MULTILINE_IMPLICIT_KEY' &&
    found.some(other => other.code === 'BLOCK_AS_IMPLICIT_KEY' && other.pos[0] === start)
  );
}

/** It runs to the end of the file, so it is the last one that begins. */
function unclosedQuote(source: Source, { pos: [end] }: YAMLError): Span {
  let start = end;
  for (const { token, at } of tokensOf(source.text)) if (/^["']/.test(token)) start = at;
  return { source, start, end: Infinity };
}

function spanOf({ pos: [start, end] }: YAMLError, source: Source): Span {
  const indent = /^ +(?=\S)/.exec(source.text.slice(start, start + 1000))?.[0].length ?? 0;
  return { source, start: start + indent, end: Math.max(end, start + indent) };
}

function sentenceOf({ code, message }: YAMLError): string {
  if (message.startsWith('Missing ,')) return 'a `,` is missing before this';
  if (code === 'UNEXPECTED_TOKEN') return 'this does not fit what comes before it';
  return sentences[code] ?? message.slice(0, 1).toLowerCase() + message.slice(1, 200);
}

const sentences: Readonly<Partial<Record<ErrorCode, string>>> = {
  MULTIPLE_DOCS: 'a second document starts here',
  TAB_AS_INDENT: 'a tab cannot indent YAML',
  BLOCK_AS_IMPLICIT_KEY: 'a second `key: value` starts on the same line',
  BLOCK_IN_FLOW: 'a second `key: value` starts within this value',
  MULTILINE_IMPLICIT_KEY: 'there is no `:` after this',
  TAG_RESOLVE_FAILED: 'tags (`!something`) are not allowed',
};

const missingComma = 'separate the entries by commas, or put quotes around a value with brackets or quotes in it';

const hints: Readonly<Partial<Record<ErrorCode, string>>> = {
  MULTIPLE_DOCS: 'keep one document: remove this `---` and what belongs to it',
  TAB_AS_INDENT: 'use spaces',
  BLOCK_AS_IMPLICIT_KEY: 'put quotes around a value that contains `: `, or start a new line',
  BLOCK_IN_FLOW: 'put quotes around a value that contains `: `',
  BAD_SCALAR_START: 'put quotes around the value',
  BAD_DIRECTIVE: 'remove the line: a file needs no `%` directives',
  MISSING_CHAR: 'check for an unclosed quote or bracket above',
};

// Braces and brackets that do not mean what they were meant for, by what the lexer makes of the text.

/** `{{ x }}` and `${X}` outside of quotes, of which YAML makes mappings within mappings. */
function templatesIn(source: Source): Span[] {
  const { text } = source;
  if (!/[{$]\{/.test(text)) return [];
  const found: Span[] = [];
  let behind = 0;
  for (const { token, at } of tokensOf(text)) {
    const before = text.charAt(at - 1);
    if (token !== '{' || at <= behind || (before !== '{' && before !== '$')) continue;
    const close = before === '{' ? '}}' : '}';
    const [line = ''] = text.slice(at, at + 1000).split(/[\r\n]/, 1);
    const length = line.indexOf(close);
    behind = at + (length < 0 ? 1 : length + close.length);
    found.push({ source, start: at - 1, end: behind });
  }
  return found;
}

/** The parser tells it where it noticed, which may be many lines further down. */
function isUnclosed({ message }: YAMLError): boolean {
  return unclosedPattern.test(message);
}

const unclosedPattern = /^Flow (map|sequence) .*must .*end with a/;

/** Each where it was opened. */
function reportUnclosed(errors: readonly YAMLError[], source: Source, problems: Problems): void {
  const told = new Set<number>();
  for (const { message, pos } of errors.slice(0, mostUnclosed)) {
    const brackets = unclosedPattern.exec(message)?.[1] === 'map' ? '{}' : '[]';
    const start = openedBefore(pos[0], source, brackets);
    if (told.has(start)) continue;
    told.add(start);
    problems.add({ source, start, end: start + 1 }, 'yaml-syntax', `this \`${brackets.charAt(0)}\` is not closed`, {
      hint: `put \`${brackets.charAt(1)}\` after its last entry`,
    });
  }
}

/** Each costs a pass through the text. */
const mostUnclosed = 10;

/** The innermost one that is open at `end`. */
function openedBefore(end: number, { text }: Source, [opening, closing]: string): number {
  const open: number[] = [];
  for (const { token, at } of tokensOf(text)) {
    if (at >= end) break;
    if (token === opening) open.push(at);
    if (token === closing) open.pop();
  }
  return open.at(-1) ?? end;
}

// From the parser's nodes to ours: aliases replaced under a budget, keys made unique text, depth and size bounded.

const deepest = 24;
/** Aliases included, each time they are used. A thousand prerequisites with every field set need a fifth of it. */
const mostNodes = 100_000;

/** Undefined when it cannot be a tree of sane size; the reason is among the problems then. */
function growTree(contents: unknown, source: Source, problems: Problems): Node | undefined {
  const anchors = new Map<string, Node>();
  const state = { budget: mostNodes, stopped: false, incomplete: false };
  const root = grow(contents, { source, start: 0, end: 0 }, 0);
  return state.stopped || state.incomplete ? undefined : root;

  function grow(raw: unknown, parent: Span, depth: number): Node {
    const span = spanOf(raw, parent);
    if (depth > deepest) return stop(span, 'too-deep', 'this is nested too deeply');
    if (--state.budget < 0) return stop(span, 'too-large', `the file has more than ${mostNodes} values`);
    if (isAlias(raw)) return useAnchor(raw.source, span);
    const node = isMap(raw)
      ? growMap(raw, span, depth)
      : isSeq(raw)
        ? growList(raw.items, span, depth)
        : scalar(raw, span);
    if ((isScalar(raw) || isMap(raw) || isSeq(raw)) && raw.anchor !== undefined) anchors.set(raw.anchor, node);
    return node;
  }

  function growMap(map: YAMLMap, span: Span, depth: number): MapNode {
    const entries = new Map<string, Entry>();
    for (const pair of map.items) {
      if (state.stopped) break;
      const keySpan = isPair(pair) ? spanOf(pair.key, span) : span;
      const key = isScalar(pair.key) ? textOf(pair.key) : undefined;
      const value = grow(pair.value, keySpan, depth + 1);
      const first = key === undefined ? undefined : entries.get(key);
      if (key === undefined) problems.add(keySpan, 'wrong-type', 'a key must be a plain word');
      else if (first) {
        const line = source.lineOf(first.keySpan.start);
        problems.add(keySpan, 'duplicate-key', `${quote(key)} is given twice: first in line ${line}`);
      } else entries.set(key, { key, keySpan, value });
    }
    return { ...span, type: 'map', entries: [...entries.values()] };
  }

  function growList(items: readonly unknown[], span: Span, depth: number): Node {
    const grown: Node[] = [];
    for (const item of items) {
      if (state.stopped) break;
      grown.push(grow(item, span, depth + 1));
    }
    return { ...span, type: 'list', items: grown };
  }

  /** The alias shares the anchor's node, so that a problem inside is shown where it is written. */
  function useAnchor(name: string, span: Span): Node {
    const node = anchors.get(name);
    if (!node) {
      problems.add(span, 'bad-alias', `there is no ${quote(`&${name}`)} before this`);
      state.incomplete = true;
      return nothing(span);
    }
    state.budget -= sizeOf(node, state.budget);
    return state.budget < 0 ? stop(span, 'too-large', 'aliases make the file far too large') : node;
  }

  function stop(span: Span, code: 'too-deep' | 'too-large', message: string): Node {
    if (!state.stopped) problems.add(span, code, message);
    state.stopped = true;
    return nothing(span);
  }

  function spanOf(raw: unknown, parent: Span): Span {
    if (!isAlias(raw) && !isScalar(raw) && !isMap(raw) && !isSeq(raw)) return parent;
    const range = raw.range;
    return range ? { source, start: range[0], end: range[1] } : parent;
  }
}

/** How many nodes hang on this one, itself included; stops counting beyond `limit`. */
function sizeOf(root: Node, limit: number): number {
  const waiting: Node[] = [root];
  let count = 0;
  for (let node = waiting.pop(); node && count <= limit; node = waiting.pop()) {
    count++;
    if (node.type === 'list') for (const item of node.items) waiting.push(item);
    if (node.type === 'map') for (const entry of node.entries) waiting.push(entry.value);
  }
  return count;
}

function scalar(raw: unknown, span: Span): ScalarNode {
  if (!isScalar(raw)) return nothing(span);
  const { value } = raw;
  const known = typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean';
  return { ...span, type: 'scalar', value: known ? value : null, text: textOf(raw) };
}

function textOf(raw: Scalar): string {
  return typeof raw.value === 'string' ? raw.value : (raw.source ?? '');
}

// The file as a tree that remembers where each part stands. Plain data, free of aliases, with text keys only.

export type Node = MapNode | ListNode | ScalarNode;

export interface MapNode extends Span {
  readonly type: 'map';
  /** In the order of the file, each key once. */
  readonly entries: readonly Entry[];
}

export interface Entry {
  readonly key: string;
  readonly keySpan: Span;
  readonly value: Node;
}

export interface ListNode extends Span {
  readonly type: 'list';
  readonly items: readonly Node[];
}

interface ScalarNode extends Span {
  readonly type: 'scalar';
  readonly value: string | number | boolean | null;
  /** As written, without quotes. */
  readonly text: string;
}

/** A value that is not there. */
export function nothing({ source, start, end }: Span): ScalarNode {
  return { source, start, end, type: 'scalar', value: null, text: '' };
}

export function entryOf(map: MapNode, key: string): Entry | undefined {
  return map.entries.find(entry => entry.key === key);
}

/** The same map with only the entries that `keep` wants. */
export function pick(map: MapNode, keep: (key: string) => boolean): MapNode {
  return { ...map, entries: map.entries.filter(entry => keep(entry.key)) };
}

/** As plain values. A key such as `__proto__` is a key like any other. */
export function toPlain(node: Node): unknown {
  switch (node.type) {
    case 'scalar':
      return node.value;
    case 'list':
      return node.items.map(toPlain);
    case 'map':
      return Object.fromEntries(node.entries.map(({ key, value }) => [key, toPlain(value)]));
  }
}

export interface Followed {
  /** As far as the path leads. */
  readonly node: Node;
  /** The entry that the node is (in) the value of. */
  readonly entry: Entry | undefined;
  /** The step that was not there. */
  readonly missing: string | undefined;
}

export function follow(start: Node, path: readonly PropertyKey[]): Followed {
  let node = start;
  let entry: Entry | undefined;
  for (const step of path) {
    const next = node.type === 'map' ? entryOf(node, String(step)) : undefined;
    const item = node.type === 'list' ? node.items[Number(step)] : undefined;
    if (!next && !item) return { node, entry, missing: String(step) };
    entry = next ?? entry;
    node = next?.value ?? item ?? node;
  }
  return { node, entry, missing: undefined };
}

/** `text`, `a number`, `a list` …, for messages. */
export function nameOf(node: Node): string {
  if (node.type === 'map') return 'a mapping';
  if (node.type === 'list') return 'a list';
  if (node.value === null) return 'nothing';
  if (typeof node.value === 'string') return 'text';
  return typeof node.value === 'number' ? 'a number' : `\`${node.value}\``;
}
