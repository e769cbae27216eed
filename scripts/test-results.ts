/** Keeps the result of each test file in the folder that scripts/test has for the code under test. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';

export interface FileResult {
  /** The path in the project. */
  readonly file: string;
  /** The folder stands for all other code, so a change to one test file costs only its own result. */
  readonly digest: string;
  readonly passed: number;
  readonly skipped: number;
  readonly failures: readonly string[];
  /** The first failure of an earlier try on the same code. */
  readonly earlierFailure?: string | undefined;
}

export function digestOf(file: string): string {
  return existsSync(file) ? createHash('sha256').update(readFileSync(file)).digest('hex') : '';
}

/** Leaves out the results of files that have changed since. */
export function readResults(folder: string): FileResult[] {
  const files = join(folder, 'files');
  const names = existsSync(files) ? readdirSync(files).filter(name => name.endsWith('.json')) : [];
  const results = names.map(name => JSON.parse(readFileSync(join(files, name), 'utf8')) as FileResult);
  return results.filter(({ file, digest }) => digest === digestOf(file));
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
