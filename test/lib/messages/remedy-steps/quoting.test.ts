/** Each value in an advised command has to go through shellQuote, because an administrator pastes it into a root shell. */
import { globSync } from 'node:fs';
import { join, relative } from 'node:path';
import { createFileSystem } from 'typescript/fs';
import { API, ModuleKind, type Program, type RawCompilerOptions } from 'typescript/sync';
import { expect, test } from 'vitest';
import { findUnquotedValues } from './unquoted-values.ts';

const root = join(import.meta.dirname, '../../../..');
/** `findEncodingFault` quotes the name of the file before a fault gets it. */
const quotedByCaller = ['src/lib/text/encoding-faults.ts'];
const options: RawCompilerOptions = {
  strict: true,
  noUncheckedIndexedAccess: true,
  module: ModuleKind.NodeNext,
  lib: ['lib.es2024.d.ts'],
  types: ['node'],
};

function listUnquotedValues(program: Program): string[] {
  const { checker } = program.getProject();
  const files = program.getRootFileNames().flatMap(path => program.getSourceFile(path) ?? []);
  return files.flatMap(file =>
    findUnquotedValues(file, checker).map(value => `${relative(root, file.fileName)}: ${value.getText()}`),
  );
}

test('the source quotes each value in an advised command', () => {
  const paths = globSync('src/**/*.ts', { cwd: root })
    .filter(path => !quotedByCaller.includes(path))
    .map(path => join(root, path));
  using compiler = new API({ cwd: root });

  expect(paths).not.toEqual([]);
  expect(listUnquotedValues(compiler.createProgram(paths, options))).toEqual([]);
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
  const path = join(root, 'advice.ts');
  using compiler = new API({ cwd: root });
  const snapshot = compiler.createSnapshot({
    fileSystem: createFileSystem([[path, text]]),
    createPrograms: [{ rootFiles: [path], compilerOptions: { noLib: true, types: [] } }],
  });
  const [program] = snapshot.operation.createdPrograms;

  expect(listUnquotedValues(program)).toEqual(isQuoted ? [] : [`advice.ts: ${value}`]);
});
