/** Parses TypeScript for the tests that read the source. The compiler is a process of its own, which ends with each call. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SourceFile } from 'typescript/ast';
import { API } from 'typescript/sync';

const root = join(import.meta.dirname, '../..');

export interface ParsedFile {
  /** The path is relative to the root of the project. */
  readonly path: string;
  readonly tree: SourceFile;
}

/** Takes all files at once, because it takes longer to start the compiler than to parse a file. */
export function parseFiles(paths: readonly string[]): ParsedFile[] {
  using compiler = new API();
  return paths.map(path => {
    // The tree is a copy in this process, so it stays usable after the compiler has released its own.
    using retained = compiler.createSourceFile(path, readFileSync(join(root, path), 'utf8'));
    return { path, tree: retained.sourceFile };
  });
}
