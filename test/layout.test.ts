import { existsSync, globSync } from 'node:fs';
import { join } from 'node:path';
import * as ts from 'typescript/ast';
import { expect, test } from 'vitest';
import { parseFiles, type ParsedFile } from './support/syntax-trees.ts';

const root = join(import.meta.dirname, '..');

/** The tests of a file are in one file or in one folder of its name. */
function hasMirroredTest(source: string): boolean {
  const stem = source.replace(/\.ts$/, '');
  const mirror = stem.replace(/^src/, 'test');
  if (existsSync(join(root, `${mirror}.test.ts`))) return true;
  const mirrorsSourceFolder = existsSync(join(root, stem));
  return !mirrorsSourceFolder && globSync(`${mirror}/*.test.ts`, { cwd: root }).length > 0;
}

function hasRuntimeCode({ tree }: ParsedFile): boolean {
  return !tree.statements.every(
    statement =>
      ts.isImportDeclaration(statement) ||
      ts.isExportDeclaration(statement) ||
      ts.isInterfaceDeclaration(statement) ||
      ts.isTypeAliasDeclaration(statement),
  );
}

test('each source file with runtime code has a test at its mirrored path', () => {
  const sources = globSync('src/**/*.ts', { cwd: root });
  const untested = parseFiles(sources.filter(source => !hasMirroredTest(source)));

  expect(sources).not.toEqual([]);
  expect(untested.filter(hasRuntimeCode).map(({ path }) => path)).toEqual([]);
});
