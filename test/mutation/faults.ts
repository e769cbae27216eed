/**
 * The faults that tests must notice, and how one is put into the source. faults/ lists them by file of the source, then
 * by name. `test` stands at a file for all its faults, or at one fault.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { parse } from 'yaml';

export interface Fault {
  readonly name: string;
  /** Below the root of the project, as is `test`. */
  readonly file: string;
  /** The tests that notice it. */
  readonly test: string;
  /** What would go wrong, for whom. */
  readonly means: string;
  readonly code: string;
  readonly becomes: string;
}

interface Written extends Omit<Fault, 'name' | 'file' | 'test'> {
  readonly test?: string;
}

export function readFaults(): readonly Fault[] {
  const folder = `${import.meta.dirname}/faults`;
  const texts = readdirSync(folder).map(name => readFileSync(`${folder}/${name}`, 'utf8'));
  const files = parse(texts.join('\n')) as Record<string, { readonly test: string } & Record<string, Written>>;
  return Object.entries(files).flatMap(([file, { test, ...faults }]) =>
    Object.entries(faults).map(([name, fault]) => ({ name, file, test, ...fault })),
  );
}

/** True for a fault in a shell script, which can have no switch. */
export function isInShell({ file }: Fault): boolean {
  return /^units\/[^.]+(\.sh)?$/.test(file);
}

export interface Place {
  readonly start: number;
  readonly end: number;
}

/** Where its code is. Throws when that is not there exactly once; white space does not count. */
export function locateFault({ name, file, code }: Fault, source: string): Place {
  const words = code
    .trim()
    .split(/\s+/)
    .map(word => RegExp.escape(word));
  const found = [...source.matchAll(new RegExp(words.join('\\s+'), 'g'))];
  const [match] = found;
  if (match === undefined || found.length > 1)
    throw new Error(`${name}: its code is in ${file} ${found.length} times, and must be there once`);
  return { start: match.index, end: match.index + match[0].length };
}

/** The source with the fault in it. */
export function seedFault(fault: Fault, source: string): string {
  const { start, end } = locateFault(fault, source);
  return source.slice(0, start) + fault.becomes + source.slice(end);
}
