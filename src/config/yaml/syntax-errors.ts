/** Turns the errors of the YAML parser into problems that point at the cause and say how to fix it. */
import type { Document, ErrorCode, YAMLError } from 'yaml';
import type { ConfigProblem } from '../errors/diagnostic.ts';
import { hintForMissingColonSpace } from '../errors/known-keys.ts';
import { reportMixedListAndMapSyntax } from './mixed-forms.ts';
import { createSourceSpan, tokenizeYaml, type SourceSpan, type SourceWithDiagnostics } from './source-text.ts';

/** muster reports at most this many unclosed brackets, because each costs a pass through the text. */
const maxUnclosedBrackets = 10;
export const nestedTooDeepProblem: ConfigProblem = ['too-deep', 'this is nested too deeply'];

/** Reports the syntax errors of a document. Returns true if it has none. */
export function validateYamlSyntax(
  { errors, warnings, directives }: Document.Parsed,
  source: SourceWithDiagnostics,
): boolean {
  const { text } = source;
  const found = [...errors, ...warnings];
  const exhausted = found.find(({ code }) => code === 'RESOURCE_EXHAUSTION');
  if (exhausted) {
    source.report(getErrorSpan(exhausted, text), ...nestedTooDeepProblem);
    return false;
  }

  if (errors.length > 0 && reportMixedListAndMapSyntax(source)) return false;

  const isOtherVersion = directives.yaml.version !== '1.2';
  if (isOtherVersion)
    reportSyntax(source, createSourceSpan(0, Infinity), 'the file must be YAML 1.2', 'remove the `%YAML` line');

  const openQuote = found.find(({ message }) => message.startsWith('Missing closing'));
  if (openQuote) reportOpenQuote(openQuote, source);

  const templates = findTemplates(text);
  for (const template of templates) {
    const hint = 'write the value itself; braces that belong to a value need quotes around it';
    reportSyntax(source, template, 'muster does not fill in templates and variables', hint);
  }

  // Hide the errors after the first unclosed quote, `{{ x }}` placeholder or unexpected token, because the parser
  // misreads everything from there on.
  const [unexpected = Infinity] = findErrorOffsets(found, 'UNEXPECTED_TOKEN');
  const misreadFrom = Math.min(openQuote?.pos[0] ?? Infinity, templates[0]?.range[0] ?? Infinity, unexpected);
  const shown = found.filter(error => error !== openQuote && error.pos[0] <= misreadFrom);
  const others = shown.filter(error => !isUnclosed(error));
  reportUnclosed(shown.filter(isUnclosed), source);
  reportErrors(others, found, source);

  return found.length === 0 && templates.length === 0 && !isOtherVersion;
}

function reportSyntax(source: SourceWithDiagnostics, at: SourceSpan, message: string, hint: string): void {
  source.report(at, 'yaml-syntax', message, { hint, isGeneric: true });
}

/** Returns the offsets at which the errors with this code begin. */
function findErrorOffsets(errors: readonly YAMLError[], code: ErrorCode): ReadonlySet<number> {
  return new Set(errors.filter(error => error.code === code).map(({ pos }) => pos[0]));
}

/**
 * Reports an unclosed quote at the place where it opens. That is the last quoted token, because an unclosed quote runs
 * to the end of the file.
 */
function reportOpenQuote({ pos }: YAMLError, source: SourceWithDiagnostics): void {
  let [start] = pos;
  for (const { token, at } of tokenizeYaml(source.text)) if (/^["']/.test(token)) start = at;
  const hint = 'put the same quote at the end of the value; everything after it is read as part of the value';
  reportSyntax(source, createSourceSpan(start, Infinity), 'this quote is not closed', hint);
}

/**
 * Reports the YAML parser errors in `shown`. It searches `all`, the complete list, for pairs of errors that stem from
 * one wrong indentation.
 */
function reportErrors(shown: readonly YAMLError[], all: readonly YAMLError[], source: SourceWithDiagnostics): void {
  // A key that is indented too far is parsed as a continuation of the value above. The parser then gives both
  // MULTILINE_IMPLICIT_KEY and BLOCK_AS_IMPLICIT_KEY at one position, which muster reports as one indentation error.
  const multiline = findErrorOffsets(all, 'MULTILINE_IMPLICIT_KEY');
  const block = findErrorOffsets(all, 'BLOCK_AS_IMPLICIT_KEY');

  for (const error of shown) {
    const at = getErrorSpan(error, source.text);
    const isIndented = multiline.has(error.pos[0]) && block.has(error.pos[0]);
    if (isIndented && error.code === 'MULTILINE_IMPLICIT_KEY') continue;
    if (isIndented && error.code === 'BLOCK_AS_IMPLICIT_KEY') {
      const hint = 'start keys of the same level in the same column';
      reportSyntax(source, at, 'the next line is indented further, so it is read as part of this value', hint);
    } else source.report(at, ...describeSyntaxError(error, source.text));
  }
}

function getErrorSpan({ pos: [start, end] }: YAMLError, text: string): SourceSpan {
  const indent = /^ +(?=\S)/.exec(text.slice(start, start + 1000))?.[0].length ?? 0;
  return createSourceSpan(start + indent, end);
}

function describeSyntaxError({ code, message, pos: [start] }: YAMLError, text: string): ConfigProblem {
  if (/\[[\da-f.]*:[\da-f:.]+(%[\w.-]+)?\]:?$/i.test(text.slice(Math.max(0, start - 80), start))) {
    const hint = 'put quotes around the address and its port, such as `"[fd00::1]:3260"`';
    return ['yaml-syntax', 'YAML reads the brackets of this IPv6 address as a list', { hint, isGeneric: true }];
  }
  const colon = hintForMissingColonSpace(/^[\w-]+:\S+/.exec(text.slice(start, start + 200))?.[0] ?? '');
  if (colon) return ['yaml-syntax', 'YAML reads this key and its value as one word', colon];
  if (message.startsWith('Missing ,')) {
    const hint = 'separate the entries by commas, or put quotes around a value with brackets or quotes in it';
    return ['yaml-syntax', 'a `,` is missing before this', { hint, isGeneric: true }];
  }
  const sentence = messagesByCode[code] ?? message.slice(0, 1).toLowerCase() + message.slice(1, 200);
  return [
    code === 'MULTIPLE_DOCS' ? 'several-documents' : 'yaml-syntax',
    sentence,
    { hint: hintsByCode[code], isGeneric: true },
  ];
}

const messagesByCode: Readonly<Partial<Record<ErrorCode, string>>> = {
  MULTIPLE_DOCS: 'a second document starts here',
  TAB_AS_INDENT: 'a tab cannot indent YAML',
  BLOCK_AS_IMPLICIT_KEY: 'a second `key: value` starts on the same line',
  BLOCK_IN_FLOW: 'a second `key: value` starts within this value',
  MULTILINE_IMPLICIT_KEY: 'there is no `:` after this',
  TAG_RESOLVE_FAILED: 'tags (`!something`) are not allowed',
  UNEXPECTED_TOKEN: 'this does not fit what comes before it',
};

const hintsByCode: Readonly<Partial<Record<ErrorCode, string>>> = {
  MULTIPLE_DOCS: 'keep one document: remove this line `---`, and give each key only once',
  TAB_AS_INDENT: 'use spaces',
  BLOCK_AS_IMPLICIT_KEY: 'put quotes around a value that contains `: `, or start a new line',
  BLOCK_IN_FLOW: 'put quotes around a value that contains `: `',
  BAD_SCALAR_START: 'put quotes around the value',
  BAD_DIRECTIVE: 'remove the line: a file needs no `%` directives',
  MISSING_CHAR: 'check for an unclosed quote or bracket above',
};

/** Finds `{{ x }}` and `${X}` outside of quotes, which YAML would read as nested mappings. */
function findTemplates(text: string): SourceSpan[] {
  if (!/[{$]\{/.test(text)) return [];

  const found: SourceSpan[] = [];
  let templateEnd = 0;
  for (const { token, at } of tokenizeYaml(text)) {
    const before = text.charAt(at - 1);
    if (token !== '{' || at <= templateEnd || (before !== '{' && before !== '$')) continue;

    const close = before === '{' ? '}}' : '}';
    const [line = ''] = text.slice(at, at + 1000).split(/[\r\n]/, 1);
    const length = line.indexOf(close);
    templateEnd = at + (length < 0 ? 1 : length + close.length);
    found.push(createSourceSpan(at - 1, templateEnd));
  }
  return found;
}

function isUnclosed({ message }: YAMLError): boolean {
  return /^Flow (map|sequence) .*must .*end with a/.test(message);
}

/**
 * Reports each unclosed `[` or `{` at the place where it opens. The YAML parser's own error points to where it noticed
 * the mistake, which may be many lines further down.
 */
function reportUnclosed(errors: readonly YAMLError[], source: SourceWithDiagnostics): void {
  const reported = new Set<number>();
  for (const { message, pos } of errors.slice(0, maxUnclosedBrackets)) {
    const [opening, closing] = message.startsWith('Flow map') ? ['{', '}'] : ['[', ']'];
    const open: number[] = [];
    for (const { token, at } of tokenizeYaml(source.text)) {
      if (at >= pos[0]) break;
      if (token === opening) open.push(at);
      if (token === closing) open.pop();
    }

    const start = open.at(-1) ?? pos[0];
    const hint = `put \`${closing}\` after its last entry`;
    if (!reported.has(start))
      source.report(createSourceSpan(start), 'yaml-syntax', `this \`${opening}\` is not closed`, {
        hint,
        isGeneric: true,
      });
    reported.add(start);
  }
}
