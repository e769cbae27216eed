/** Expands the words of a shell command, as far as that is possible without running anything. */
import { dirname } from 'node:path';
import { findEndOfShellWordPart, tokenizeShellWords } from './shell-parser.ts';

/** Stands for a value that only a run of the script would show. */
export const unknownValueMarker = '\ufffd';

export interface ShellScope {
  readonly variables: Map<string, string>;
  /** The path of the script, and then `$1`, `$2` and so on. */
  readonly args: string[];
}

/** Separates the fields of a word, and the items of an array. */
const separator = '\0';
/** A script that doubles a variable in a loop must not fill the memory. */
const maxLength = 4096;

export function expandShellWords(words: readonly string[], scope: ShellScope): string[] {
  const fields = words.flatMap(expandBraces).flatMap(word => expand(word, scope, false).split(separator));
  return fields.filter(field => field !== '');
}

export function isShellAssignment(word: string): boolean {
  return /^\w+\+?=/.test(word);
}

export function applyShellAssignment(word: string, scope: ShellScope): void {
  const [, name = '', plus, text = ''] = /^(\w+)(\+)?=(.*)$/s.exec(word) ?? [];
  const earlier = plus ? (scope.variables.get(name) ?? '') : '';
  const value = text.startsWith('(')
    ? [earlier, ...expandShellWords(tokenizeShellWords(text), scope)].join(separator)
    : earlier + expand(text, scope, false).replaceAll(separator, ' ');
  scope.variables.set(name, value.slice(0, maxLength));
}

/** Returns the scripts in the `$(…)` and the backticks of a word. */
export function findCommandSubstitutions(word: string, isQuoted = false): string[] {
  return splitParts(word, isQuoted).flatMap(part => {
    if (part.startsWith('"')) return findCommandSubstitutions(part.slice(1, -1), true);
    return /^(?:\$\((?!\()|`)(.*).$/s.exec(part)?.[1] ?? [];
  });
}

function expandBraces(word: string): string[] {
  const [, list, suffix = ''] = /^\{([\w.,-]+)\}([\w.]*)$/.exec(word) ?? [];
  return list?.split(',').map(item => item + suffix) ?? [word];
}

function splitParts(word: string, isQuoted: boolean): string[] {
  const plain = isQuoted ? /\$(?:[a-z_]\w*|[\d@*#?])|[^$`"\\]+/iy : /\$(?:[a-z_]\w*|[\d@*#?])|[^$`"\\']+/iy;
  const parts: string[] = [];
  for (let start = 0; start < Math.min(word.length, maxLength);) {
    plain.lastIndex = start;
    const end = plain.test(word) ? plain.lastIndex : findEndOfShellWordPart(word, start);
    parts.push(word.slice(start, end));
    start = end;
  }
  return parts;
}

function expand(word: string, scope: ShellScope, isQuoted: boolean): string {
  if (word.length > maxLength) return unknownValueMarker;
  const parts = splitParts(word, isQuoted).map(part => {
    if (part.startsWith("'") && !isQuoted) return part.slice(1, -1);
    if (part.startsWith('"')) return expand(part.slice(1, -1), scope, true);
    if (part.startsWith('\\')) return part.slice(1).replace('\n', '');
    if (!/^[$`]./s.test(part)) return part;
    const value = /^(\$\(|`)/.test(part) ? guessSubstitution(part, scope) : expandVariable(part, scope);
    return isQuoted ? value : value.replaceAll(/\s+/g, separator);
  });
  return parts.join('').slice(0, maxLength);
}

/** Knows the two idioms by which scripts find a program, and their own folder. */
function guessSubstitution(substitution: string, { args: [script = ''] }: ShellScope): string {
  if (/dirname .*\$\{?(0|BASH_SOURCE)/.test(substitution)) return dirname(script);
  return /^\W+(?:which|command -v|type -[pP]) ([\w-]+)/.exec(substitution)?.[1] ?? unknownValueMarker;
}

function useDefault(name: string, modifier: string, value: string, { variables }: ShellScope): string {
  if (/^:?=/.test(modifier)) variables.set(name, value);
  return value;
}

function expandVariable(reference: string, scope: ShellScope): string {
  const [, name = '', modifier = ''] = /^\$\{?(\w+|[@*])(?:\[[@*]\])?(.*?)\}?$/s.exec(reference) ?? [];
  if (name === '@' || name === '*') return scope.args.slice(1).join(name === '@' ? separator : ' ');

  const value = /^\d+$/.test(name) ? (scope.args[Number(name)] ?? '') : scope.variables.get(name);
  const fallback = /^:?[-=](.*)$/s.exec(modifier)?.[1];
  if (fallback !== undefined && !value) return useDefault(name, modifier, expand(fallback, scope, true), scope);
  if (value === undefined) return unknownValueMarker;
  if (modifier === '%/*') return dirname(value);
  return /^(:?[-=?]|$)/.test(modifier) ? value : unknownValueMarker;
}
