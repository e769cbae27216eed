/** From text to the nodes of the yaml package (YAML 1.2, core schema), with all syntax errors at once. */
import { Composer, isAlias, isMap, isScalar, isSeq, Parser, Scalar, YAMLParseError } from 'yaml';
import type { CST, Document, ErrorCode, Pair, ParsedNode, YAMLError, YAMLMap, YAMLSeq } from 'yaml';
import { quote } from '../lib/terminal-text.ts';
import type { Problem } from './diagnostic.ts';
import { span, tokensOf, type Source, type SourceSpan } from './source-text.ts';

/** A node after `normalise`: it has no aliases, and each key is a scalar, occurs once and has a value. */
export type Node = Scalar.Parsed | MapNode | (YAMLSeq<Node> & SourceSpan);
/** Its `source` is the word as written, without quotes. */
type Key = Scalar.Parsed;
export interface Entry extends Pair<Key, Node> {
  value: Node;
}
export interface MapNode extends YAMLMap<Key, Node> {
  items: Entry[];
  range: ParsedNode['range'];
}

/** Twice what 5,000 prerequisites of ten words take. */
const mostTokens = 250_000;
/** Far more than combinations can be nested, and far less than the parser bears. */
const mostOpen = 500;
const deepest = 24;
/** Aliases included, each time they are used. A thousand prerequisites with every field set need a fifth of it. */
const mostNodes = 100_000;
/** Each costs a pass through the text. */
const mostUnclosed = 10;
const tooDeep: Problem = ['too-deep', 'this is nested too deeply'];

/** `empty`: only comments. Null: syntax errors, so the contents are not judged. Cannot run away, never throws. */
export function parseYaml(source: Source): Node | 'empty' | null {
  const tokens = source.checkText() && countedTokens(source);
  if (!tokens) return null;
  // parseDocument() would take the text apart a second time, and `uniqueKeys` compares every key with every other one.
  const composer = new Composer({ schema: 'core', resolveKnownTags: false, uniqueKeys: false, logLevel: 'error' });
  const [document, next] = composer.compose(parsed(tokens), true, source.text.length) as Iterable<Document.Parsed>;
  if (!document) throw new Error('the parser makes a document of any text');
  if (next) document.errors.push(new YAMLParseError([next.range[0], next.range[1]], 'MULTIPLE_DOCS', ''));
  if (!checkSyntax(document, source)) return null;
  return !document.contents || isNothing(document.contents) ? 'empty' : normalise(document.contents, source);
}

/** Counts the tokens before the parser sees any: half a megabyte of brackets would take it 400 MB. */
function countedTokens(source: Source): string[] | null {
  const tokens: string[] = [];
  let open = 0;
  for (const { token, at } of tokensOf(source.text)) {
    if (tokens.push(token) > mostTokens)
      return source.report(span(at), 'too-large', `the file has more than ${mostTokens} words and symbols`);
    if (token === '{' || token === '[') open += 1;
    if (token === '}' || token === ']') open -= 1;
    if (open > mostOpen) return source.report(span(at), ...tooDeep);
  }
  return tokens;
}

function* parsed(tokens: readonly string[]): Generator<CST.Token> {
  const parser = new Parser();
  for (const token of tokens) yield* parser.next(token);
  yield* parser.end();
}

function checkSyntax({ errors, warnings, directives }: Document.Parsed, source: Source): boolean | null {
  const { text } = source;
  const report = (at: SourceSpan, message: string, hint?: string) =>
    source.report(at, 'yaml-syntax', message, { hint });
  const found = [...errors, ...warnings];
  const startsOf = (code: ErrorCode) => new Set(found.filter(each => each.code === code).map(({ pos }) => pos[0]));
  const exhausted = found.find(({ code }) => code === 'RESOURCE_EXHAUSTION');
  if (exhausted) return source.report(spanOf(exhausted, text), ...tooDeep);
  const isOtherVersion = directives.yaml.version !== '1.2';
  if (isOtherVersion) report(span(0, Infinity), 'the file must be YAML 1.2', 'remove the `%YAML` line');

  const openQuote = found.find(({ message }) => message.startsWith('Missing closing'));
  if (openQuote) {
    // It runs to the end of the file, so it is the last one that begins.
    let [start] = openQuote.pos;
    for (const { token, at } of tokensOf(text)) if (/^["']/.test(token)) start = at;
    const hint = 'put the same quote at the end of the value; everything after it is read as part of the value';
    report(span(start, Infinity), 'this quote is not closed', hint);
  }
  const templates = templatesIn(text);
  for (const template of templates) {
    const hint = 'write the value itself; braces that belong to a value need quotes around it';
    report(template, 'muster does not fill in templates and variables', hint);
  }
  // After an open quote, a template or a sign that can mean nothing, the parser misreads everything.
  const [unexpected = Infinity] = startsOf('UNEXPECTED_TOKEN');
  const misread = Math.min(openQuote?.pos[0] ?? Infinity, templates[0]?.range[0] ?? Infinity, unexpected);
  const shown = found.filter(each => each !== openQuote && each.pos[0] <= misread);
  reportUnclosed(shown.filter(isUnclosed), source);

  // A key that is indented further than the one above becomes the second line of that one's value, with a `: ` in it.
  // The parser reports these two errors for that, at one place.
  const [multiline, block] = [startsOf('MULTILINE_IMPLICIT_KEY'), startsOf('BLOCK_AS_IMPLICIT_KEY')];
  for (const error of shown.filter(each => !isUnclosed(each))) {
    const at = spanOf(error, text);
    const isIndented = multiline.has(error.pos[0]) && block.has(error.pos[0]);
    if (isIndented && error.code === 'MULTILINE_IMPLICIT_KEY') continue;
    if (isIndented && error.code === 'BLOCK_AS_IMPLICIT_KEY') {
      const hint = 'start keys of the same level in the same column';
      report(at, 'the next line is indented further, so it is read as part of this value', hint);
    } else source.report(at, ...problemOf(error, text));
  }
  return found.length === 0 && templates.length === 0 && !isOtherVersion;
}

function spanOf({ pos: [start, end] }: YAMLError, text: string): SourceSpan {
  const indent = /^ +(?=\S)/.exec(text.slice(start, start + 1000))?.[0].length ?? 0;
  return span(start + indent, end);
}

function problemOf({ code, message, pos: [start] }: YAMLError, text: string): Problem {
  if (/\[[\da-f.]*:[\da-f:.]+(%[\w.-]+)?\]:?$/i.test(text.slice(Math.max(0, start - 80), start))) {
    const hint = 'put quotes around the address and its port, such as `"[fd00::1]:3260"`';
    return ['yaml-syntax', 'YAML reads the brackets of this IPv6 address as a list', { hint }];
  }
  if (message.startsWith('Missing ,')) {
    const hint = 'separate the entries by commas, or put quotes around a value with brackets or quotes in it';
    return ['yaml-syntax', 'a `,` is missing before this', { hint }];
  }
  const sentence = sentences[code] ?? message.slice(0, 1).toLowerCase() + message.slice(1, 200);
  return [code === 'MULTIPLE_DOCS' ? 'several-documents' : 'yaml-syntax', sentence, { hint: hints[code] }];
}

const sentences: Readonly<Partial<Record<ErrorCode, string>>> = {
  MULTIPLE_DOCS: 'a second document starts here',
  TAB_AS_INDENT: 'a tab cannot indent YAML',
  BLOCK_AS_IMPLICIT_KEY: 'a second `key: value` starts on the same line',
  BLOCK_IN_FLOW: 'a second `key: value` starts within this value',
  MULTILINE_IMPLICIT_KEY: 'there is no `:` after this',
  TAG_RESOLVE_FAILED: 'tags (`!something`) are not allowed',
  UNEXPECTED_TOKEN: 'this does not fit what comes before it',
};

const hints: Readonly<Partial<Record<ErrorCode, string>>> = {
  MULTIPLE_DOCS: 'keep one document: remove this `---` and what belongs to it',
  TAB_AS_INDENT: 'use spaces',
  BLOCK_AS_IMPLICIT_KEY: 'put quotes around a value that contains `: `, or start a new line',
  BLOCK_IN_FLOW: 'put quotes around a value that contains `: `',
  BAD_SCALAR_START: 'put quotes around the value',
  BAD_DIRECTIVE: 'remove the line: a file needs no `%` directives',
  MISSING_CHAR: 'check for an unclosed quote or bracket above',
};

/** `{{ x }}` and `${X}` outside of quotes, of which YAML makes mappings within mappings. */
function templatesIn(text: string): SourceSpan[] {
  if (!/[{$]\{/.test(text)) return [];
  const found: SourceSpan[] = [];
  let behind = 0;
  for (const { token, at } of tokensOf(text)) {
    const before = text.charAt(at - 1);
    if (token !== '{' || at <= behind || (before !== '{' && before !== '$')) continue;
    const close = before === '{' ? '}}' : '}';
    const [line = ''] = text.slice(at, at + 1000).split(/[\r\n]/, 1);
    const length = line.indexOf(close);
    behind = at + (length < 0 ? 1 : length + close.length);
    found.push(span(at - 1, behind));
  }
  return found;
}

function isUnclosed({ message }: YAMLError): boolean {
  return /^Flow (map|sequence) .*must .*end with a/.test(message);
}

/** Points at the innermost open bracket. The parser points where it noticed, which may be many lines further down. */
function reportUnclosed(errors: readonly YAMLError[], source: Source): void {
  const reported = new Set<number>();
  for (const { message, pos } of errors.slice(0, mostUnclosed)) {
    const [opening, closing] = message.startsWith('Flow map') ? ['{', '}'] : ['[', ']'];
    const open: number[] = [];
    for (const { token, at } of tokensOf(source.text)) {
      if (at >= pos[0]) break;
      if (token === opening) open.push(at);
      if (token === closing) open.pop();
    }
    const start = open.at(-1) ?? pos[0];
    const hint = `put \`${closing}\` after its last entry`;
    if (!reported.has(start)) source.report(span(start), 'yaml-syntax', `this \`${opening}\` is not closed`, { hint });
    reported.add(start);
  }
}

/**
 * Changes the nodes in place to what `Node` promises, and bounds depth and size. An alias becomes the node of its
 * anchor, so that a problem inside is shown where it is written. yaml's own `Alias.resolve` searches the document for
 * each alias, and `visit` cannot act after the children of a node, which is when its anchor starts to count.
 */
function normalise(contents: ParsedNode, source: Source): Node | null {
  const anchors = new Map<string, ParsedNode>();
  const sizes = new Map<ParsedNode, number>();
  const state = { budget: mostNodes, stopped: false, incomplete: false };
  const root = walk(contents, 0);
  return state.stopped || state.incomplete ? null : (root as Node);

  function walk(node: ParsedNode, depth: number): ParsedNode {
    if (state.stopped) return node;
    if (depth > deepest) return stop(node, tooDeep);
    if (--state.budget < 0) return stop(node, ['too-large', `the file has more than ${mostNodes} values`]);
    if (isAlias(node)) {
      const anchored = anchors.get(node.source);
      if (anchored) state.budget -= sizeOf(anchored);
      else source.report(node, 'bad-alias', `there is no ${quote(`&${node.source}`)} before this`);
      state.incomplete ||= !anchored;
      return state.budget < 0 ? stop(node, ['too-large', 'aliases make the file far too large']) : (anchored ?? node);
    }
    if (isSeq(node)) node.items = node.items.map(item => walk(item, depth + 1));
    if (isMap(node)) walkMap(node, depth);
    if (node.anchor !== undefined) anchors.set(node.anchor, node);
    return node;
  }

  function walkMap(map: YAMLMap.Parsed, depth: number): void {
    const pairs = new Map<string, Pair<ParsedNode, ParsedNode | null>>();
    for (const pair of map.items) {
      if (state.stopped) break;
      const { key } = pair;
      pair.value = walk(pair.value ?? nothingAt(key), depth + 1);
      if (!isScalar(key)) {
        source.report(key, 'wrong-type', 'a key must be a plain word');
        continue;
      }
      // A key such as `0x10` or `true` counts as it is written.
      key.value = key.source;
      const first = pairs.get(key.source);
      const line = first && source.lineOf(first.key);
      if (line === undefined) pairs.set(key.source, pair);
      else source.report(key, 'duplicate-key', `${quote(key.source)} is given twice: first in line ${line}`);
    }
    map.items = [...pairs.values()];
  }

  /** The number of values in a node, itself included. */
  function sizeOf(node: ParsedNode | null): number {
    if (!isMap(node) && !isSeq(node)) return 1;
    const values = isMap(node) ? node.items.map(({ value }) => value) : node.items;
    const size = sizes.get(node) ?? values.reduce((sum, value) => sum + sizeOf(value), 1);
    sizes.set(node, size);
    return size;
  }

  function stop(node: ParsedNode, problem: Problem): ParsedNode {
    source.report(node, ...problem);
    state.stopped = true;
    return node;
  }
}

function nothingAt({ range }: ParsedNode): Scalar.Parsed {
  return Object.assign(new Scalar(null), { range, source: '' }) as Scalar.Parsed;
}

export function isNothing(node: unknown): boolean {
  return isScalar(node) && node.value === null;
}

/** A scalar as it is written, without quotes. Empty for anything else. */
export function textOf(node: Node | undefined): string {
  return isScalar(node) ? node.source : '';
}

/** Empty if the node is no mapping. */
export function entriesOf(node: Node | undefined): readonly Entry[] {
  return isMap(node) ? node.items : [];
}

export function entryOf(node: Node, name: string): Entry | undefined {
  return entriesOf(node).find(({ key }) => key.source === name);
}

/** The node as far as the path leads, the last key on the way, and the step that was not there. */
export function follow(node: Node, path: readonly PropertyKey[]): [Node, key: Key | undefined, missing?: string] {
  let key: Key | undefined;
  for (const step of path) {
    const entry = entryOf(node, String(step));
    const next = isSeq(node) ? node.items[Number(step)] : entry?.value;
    if (!next) return [node, key, String(step)];
    [node, key] = [next, entry?.key ?? key];
  }
  return [node, key];
}

/** Where to point for a value: at its key if the value itself is not there. */
export function placeOf(node: Node, key: Node = node): SourceSpan {
  return isNothing(node) && textOf(node) === '' ? key : node;
}

/** `text`, `a number`, `a list` …, for messages. */
export function nameOf(node: Node): string {
  if (!isScalar(node)) return isMap(node) ? 'a mapping' : 'a list';
  if (typeof node.value === 'boolean') return `\`${node.value}\``;
  if (typeof node.value === 'number') return 'a number';
  return node.value === null ? 'nothing' : 'text';
}
