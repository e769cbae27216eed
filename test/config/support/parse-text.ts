/** Parses the lines of a muster.yaml that follow `version: 1`. */
import type { Config } from '../../../src/config/config.ts';
import { summarizeConfigDiagnostics, type ConfigDiagnostic } from '../../../src/config/errors/diagnostic.ts';
import { parseConfig } from '../../../src/config/parse/parse-config.ts';

const parse = (text: string) => parseConfig([{ file: 'muster.yaml', text: `version: 1\n${text}\n` }]);

export function parseValid(text: string): Config {
  const { config, diagnostics } = parse(text);
  if (!config) throw new Error(summarizeConfigDiagnostics(diagnostics));
  return config;
}

export function listProblems(text: string): readonly ConfigDiagnostic[] {
  return parse(text).diagnostics ?? [];
}
