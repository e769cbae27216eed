/** Parses the lines of a muster.yaml that follow `version: 1`. */
import type { Config } from '../../../src/config/config.ts';
import { summarise, type Diagnostic } from '../../../src/config/diagnostic.ts';
import { readConfig } from '../../../src/config/read-config.ts';

const parse = (text: string) => readConfig([{ file: 'muster.yaml', text: `version: 1\n${text}\n` }]);

export function parseValid(text: string): Config {
  const { config, diagnostics } = parse(text);
  if (!config) throw new Error(summarise(diagnostics));
  return config;
}

export function listProblems(text: string): readonly Diagnostic[] {
  return parse(text).diagnostics ?? [];
}
