/** Parses a text into nodes of the yaml package (YAML 1.2, core schema), and reports all syntax errors at once. */
import { Composer, isAlias, isMap, isScalar, isSeq, Parser, Scalar, YAMLParseError } from 'yaml';
import type { Alias, CST, Document, Pair, ParsedNode, YAMLMap, YAMLSeq } from 'yaml';
import { quoteForMessage } from '../../lib/text/terminal-text.ts';
import type { ConfigProblem } from '../errors/diagnostic.ts';
import { createSourceSpan, tokenizeYaml, type SourceSpan, type SourceWithDiagnostics } from './source-text.ts';
import { nestedTooDeepProblem, validateYamlSyntax } from './syntax-errors.ts';

/**
 * A value in the parsed YAML tree, after muster has resolved all aliases. In a mapping, each key is a scalar, occurs
 * once and has a value.
 */
export type YamlNode = Scalar.Parsed | YamlMapNode | (YAMLSeq<YamlNode> & SourceSpan);
/**
 * The key of an entry in a YAML mapping. Its `source` property holds the key as written in the file, without quotes.
 */
type Key = Scalar.Parsed;
export interface YamlEntry extends Pair<Key, YamlNode> {
  value: YamlNode;
}
export interface YamlMapNode extends YAMLMap<Key, YamlNode> {
  items: YamlEntry[];
  range: ParsedNode['range'];
}

/**
 * The most YAML tokens that a file may have, to bound the parser's memory. It is twice what 5,000 prerequisites of ten
 * words take.
 */
const maxTokens = 250_000;
/**
 * The most `[` and `{` that may be open at once. It is far more than a real muster.yaml needs, and far less than the
 * YAML parser can handle.
 */
const maxOpenBrackets = 500;
const maxDepth = 24;
/**
 * The most YAML nodes that a file may have, counting an alias's content each time it is used. A thousand prerequisites
 * with every field set need a fifth of it.
 */
const maxNodes = 100_000;

/**
 * Returns the root node, or `empty` if the file has only comments. Returns null after syntax errors, because the
 * content cannot be checked then. Its time and memory are bounded, and it never throws.
 */
export function parseYaml(source: SourceWithDiagnostics): YamlNode | 'empty' | null {
  if (!source.validateText()) return null;
  const tokens = tokenizeWithinLimits(source);
  if (!tokens) return null;

  // Use the yaml package's Composer directly, because parseDocument() would tokenise the text a second time.
  // `uniqueKeys` is off because it takes quadratic time, so `normalise` finds duplicate keys instead.
  const composer = new Composer({ schema: 'core', resolveKnownTags: false, uniqueKeys: false, logLevel: 'error' });
  const [document, next] = composer.compose(parseTokens(tokens), true, source.text.length) as Iterable<Document.Parsed>;
  if (!document) throw new Error('the parser makes a document of any text');
  if (next) document.errors.push(new YAMLParseError([next.range[0], next.range[1]], 'MULTIPLE_DOCS', ''));

  if (!validateYamlSyntax(document, source)) return null;
  if (!document.contents || isYamlNull(document.contents)) return 'empty';
  return normalise(document.contents, source);
}

/**
 * Splits the text into YAML tokens, and refuses too many tokens or open brackets before parsing. The parser would need
 * 400 MB of memory for half a megabyte of brackets.
 */
function tokenizeWithinLimits(source: SourceWithDiagnostics): string[] | null {
  const tokens: string[] = [];
  let openBrackets = 0;
  for (const { token, at } of tokenizeYaml(source.text)) {
    tokens.push(token);
    if (tokens.length > maxTokens)
      return source.report(createSourceSpan(at), 'too-large', `the file has more than ${maxTokens} words and symbols`);
    if (token === '{' || token === '[') openBrackets += 1;
    if (token === '}' || token === ']') openBrackets -= 1;
    if (openBrackets > maxOpenBrackets) return source.report(createSourceSpan(at), ...nestedTooDeepProblem);
  }
  return tokens;
}

function* parseTokens(tokens: readonly string[]): Generator<CST.Token> {
  const parser = new Parser();
  for (const token of tokens) yield* parser.next(token);
  yield* parser.end();
}

/**
 * Replaces each YAML alias in place by the value of its anchor, reports duplicate or non-scalar keys, and limits depth
 * and size. It avoids the yaml package's `Alias.resolve`, which searches the whole document for each alias. It also
 * avoids that package's `visit`, which cannot register an anchor after visiting the anchor's content.
 */
function normalise(contents: ParsedNode, source: SourceWithDiagnostics): YamlNode | null {
  const anchors = new Map<string, ParsedNode>();
  const sizes = new Map<ParsedNode, number>();
  const state = { budget: maxNodes, stopped: false, incomplete: false };
  const root = walk(contents, 0);
  return state.stopped || state.incomplete ? null : (root as YamlNode);

  function walk(node: ParsedNode, depth: number): ParsedNode {
    if (state.stopped) return node;
    if (depth > maxDepth) return stop(node, nestedTooDeepProblem);
    state.budget -= 1;
    if (state.budget < 0) return stop(node, ['too-large', `the file has more than ${maxNodes} values`]);

    if (isAlias(node)) return resolveAlias(node);
    if (isSeq(node)) node.items = node.items.map(item => walk(item, depth + 1));
    if (isMap(node)) walkMap(node, depth);
    if (node.anchor !== undefined) anchors.set(node.anchor, node);
    return node;
  }

  function resolveAlias(alias: Alias.Parsed): ParsedNode {
    const anchored = anchors.get(alias.source);
    if (!anchored) {
      source.report(alias, 'bad-alias', `there is no ${quoteForMessage(`&${alias.source}`)} before this`);
      state.incomplete = true;
      return alias;
    }

    state.budget -= countNodes(anchored);
    if (state.budget < 0) return stop(alias, ['too-large', 'aliases make the file far too large']);
    return anchored;
  }

  function walkMap(map: YAMLMap.Parsed, depth: number): void {
    const pairs = new Map<string, Pair<ParsedNode, ParsedNode | null>>();
    for (const pair of map.items) {
      if (state.stopped) break;
      const { key } = pair;
      pair.value = walk(pair.value ?? createNullScalar(key), depth + 1);
      if (!isScalar(key)) {
        source.report(key, 'wrong-type', 'a key must be a plain word');
        continue;
      }

      // Keep each key as the text that was written, so that YAML does not turn `0x10` into a number or `true` into a
      // boolean.
      key.value = key.source;
      const first = pairs.get(key.source);
      const line = first && source.getLineNumber(first.key);
      if (line === undefined) pairs.set(key.source, pair);
      else source.report(key, 'duplicate-key', `${quoteForMessage(key.source)} is given twice: first in line ${line}`);
    }
    map.items = [...pairs.values()];
  }

  /**
   * Counts the values in a YAML subtree, including its root, so that aliases cannot expand a file beyond the size
   * limit.
   */
  function countNodes(node: ParsedNode | null): number {
    if (!isMap(node) && !isSeq(node)) return 1;
    const values = isMap(node) ? node.items.map(({ value }) => value) : node.items;
    const size = sizes.get(node) ?? values.reduce((sum, value) => sum + countNodes(value), 1);
    sizes.set(node, size);
    return size;
  }

  function stop(node: ParsedNode, problem: ConfigProblem): ParsedNode {
    source.report(node, ...problem);
    state.stopped = true;
    return node;
  }
}

function createNullScalar({ range }: ParsedNode): Scalar.Parsed {
  return Object.assign(new Scalar(null), { range, source: '' }) as Scalar.Parsed;
}

export function isYamlNull(node: unknown): boolean {
  return isScalar(node) && node.value === null;
}

/** Returns a scalar as it is written, without quotes. Returns an empty text for any other node. */
export function getScalarText(node: YamlNode | undefined): string {
  return isScalar(node) ? node.source : '';
}

/** Returns the entries of a mapping, or none for any other node. */
export function listYamlEntries(node: YamlNode | undefined): readonly YamlEntry[] {
  return isMap(node) ? node.items : [];
}

export function findYamlEntry(node: YamlNode, name: string): YamlEntry | undefined {
  return listYamlEntries(node).find(({ key }) => key.source === name);
}

/**
 * Follows a path of keys and list indexes down from a YAML node. Returns the last node and key that it reached, and the
 * first step that does not exist, if any.
 */
export function followYamlPath(
  node: YamlNode,
  path: readonly PropertyKey[],
): [YamlNode, key: Key | undefined, missing?: string] {
  let key: Key | undefined;
  for (const step of path) {
    const entry = findYamlEntry(node, String(step));
    const next = isSeq(node) ? node.items[Number(step)] : entry?.value;
    if (!next) return [node, key, String(step)];
    [node, key] = [next, entry?.key ?? key];
  }
  return [node, key];
}

/**
 * Returns the position that an error about a YAML value should underline. That is the value itself, or its key if the
 * value is empty.
 */
export function getSpanToUnderline(node: YamlNode, key: YamlNode = node): SourceSpan {
  return isYamlNull(node) && getScalarText(node) === '' ? key : node;
}

/** Names the type of a node for a message, such as `text`, `a number` or `a list`. */
export function describeYamlType(node: YamlNode): string {
  if (!isScalar(node)) return isMap(node) ? 'a mapping' : 'a list';
  if (typeof node.value === 'boolean') return `\`${node.value}\``;
  if (typeof node.value === 'number') return 'a number';
  return node.value === null ? 'nothing' : 'text';
}
