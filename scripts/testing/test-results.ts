/** Keeps the result of each test file in the folder that scripts/test has for the code under test. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { stripVTControlCharacters } from 'node:util';

export interface FileResult {
  /** The path in the project. */
  readonly file: string;
  /** The folder stands for all other code, so a change to a test costs only the results of the files that use it. */
  readonly digest: string;
  readonly passed: number;
  readonly skipped: number;
  readonly failures: readonly string[];
  /** The first failure of an earlier try on the same code. */
  readonly earlierFailure?: string | undefined;
}

/** Covers the test file and the support files of the real nodes that it names, also through other support files. */
export function hashTestFile(file: string): string {
  if (!existsSync(file)) return '';
  const hash = createHash('sha256');
  const paths = new Set([resolve(file)]);
  for (const path of paths) {
    const text = readFileSync(path, 'utf8');
    hash.update(text);
    for (const support of supportFilesIn(text, dirname(path))) paths.add(support);
  }
  return hash.digest('hex');
}

/** Any quoted path counts, because tests also copy scripts to a node without importing them. */
function supportFilesIn(text: string, folder: string): string[] {
  const paths = [...text.matchAll(/'([\w./-]+\.ts)'/g)].map(([, path = '']) => resolve(folder, path));
  return paths.filter(path => path.includes('/test/tiers/') && existsSync(path));
}

/** Leaves out the results of files that have changed since. */
export function readResults(folder: string): FileResult[] {
  const files = join(folder, 'files');
  const names = existsSync(files) ? readdirSync(files).filter(name => name.endsWith('.json')) : [];
  const results = names.map(name => JSON.parse(readFileSync(join(files, name), 'utf8')) as FileResult);
  return results.filter(({ file, digest }) => digest === hashTestFile(file));
}

export function writeResult(folder: string, result: FileResult): void {
  const path = join(folder, 'files', encodeURIComponent(result.file));
  mkdirSync(join(folder, 'files'), { recursive: true });
  // A run that is killed must leave no half of a result.
  writeFileSync(path, JSON.stringify(result));
  renameSync(path, `${path}.json`);
}

export function passedFiles(folder: string | undefined): string[] {
  const results = folder === undefined ? [] : readResults(folder);
  return results.filter(({ failures }) => failures.length === 0).map(({ file }) => file);
}

export function firstLine(text: string): string {
  const line = stripVTControlCharacters(text).trim().split('\n')[0] ?? '';
  return line.length > 300 ? `${line.slice(0, 300)}…` : line;
}
