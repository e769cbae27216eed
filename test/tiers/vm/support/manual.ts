/** The examples and recipes of the manual, as they are printed. */
import { readFileSync } from 'node:fs';

const read = (path: string): string => readFileSync(new URL(`../../../../${path}`, import.meta.url), 'utf8');

export function example(name: string): string {
  return read(`examples/${name}.yaml`);
}

/** A file with the entries below these headings of docs/prerequisites.md. */
export function recipes(...headings: readonly string[]): string {
  const page = read('docs/prerequisites.md');
  const entriesOf = (heading: string): string => {
    const entries = page.split(`\n### ${heading}\n\n\`\`\`yaml\n`)[1]?.split('```')[0];
    if (entries === undefined) throw new Error(`the manual has no recipe ${heading}`);
    return entries.replaceAll(/^(?=.)/gm, '  ');
  };
  return `version: 1\nprerequisites:\n${headings.map(entriesOf).join('')}`;
}
