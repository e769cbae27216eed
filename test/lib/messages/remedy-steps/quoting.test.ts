/** Each value in an advised command has to go through shellQuote, because an administrator pastes it into a root shell. */
import { globSync } from 'node:fs';
import { join, relative } from 'node:path';
import ts from 'typescript';
import { expect, test } from 'vitest';
import { findUnquotedValues } from './unquoted-values.ts';

const root = join(import.meta.dirname, '../../../..');
/** `findEncodingFault` quotes the name of the file before a fault gets it. */
const quotedByCaller = ['src/lib/text/encoding-faults.ts'];
const options: ts.CompilerOptions = {
  strict: true,
  noUncheckedIndexedAccess: true,
  module: ts.ModuleKind.NodeNext,
  lib: ['lib.es2024.d.ts'],
  types: ['node'],
};

function listUnquotedValues(program: ts.Program): string[] {
  const checker = program.getTypeChecker();
  const files = program.getRootFileNames().flatMap(path => program.getSourceFile(path) ?? []);
  return files.flatMap(file =>
    findUnquotedValues(file, checker).map(value => `${relative(root, file.fileName)}: ${value.getText()}`),
  );
}

test('the source quotes each value in an advised command', () => {
  const paths = globSync('src/**/*.ts', { cwd: root })
    .filter(path => !quotedByCaller.includes(path))
    .map(path => join(root, path));

  expect(paths).not.toEqual([]);
  expect(listUnquotedValues(ts.createProgram(paths, options))).toEqual([]);
});

test.each([
  { value: 'unit', isQuoted: false },
  { value: 'unit.trim()', isQuoted: false },
  { value: 'changing', isQuoted: false },
  { value: 'count ? shellQuote(unit) : `${unit}.service`', isQuoted: false },
  { value: 'shellQuote(unit)', isQuoted: true },
  { value: 'quoted', isQuoted: true },
  { value: 'count', isQuoted: true },
  { value: "count ? (quoted) : 'corosync'", isQuoted: true },
])('$value counts as quoted: $isQuoted', ({ value, isQuoted }) => {
  const text = `declare const unit: string, count: number;
    const quoted = shellQuote(unit);
    let changing = shellQuote(unit);
    const advice = \`to start \${unit}: systemctl start \${${value}}\`;`;
  const file = ts.createSourceFile(join(root, 'advice.ts'), text, ts.ScriptTarget.Latest, true);
  const host = { ...ts.createCompilerHost({}), getSourceFile: () => file };
  const program = ts.createProgram([file.fileName], { noLib: true, types: [] }, host);

  expect(listUnquotedValues(program)).toEqual(isQuoted ? [] : [`advice.ts: ${value}`]);
});
