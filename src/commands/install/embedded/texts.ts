/**
 * Provides the texts of the units, scripts, schemas and man pages that `muster install` writes. The build
 * (scripts/build/bundling.mjs) replaces this module with the texts themselves.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { buildConfigJsonSchema, buildScenarioJsonSchema } from '../../schema/json-schema.ts';
import { assembleFallbackScript } from './fallback-script.ts';
import { renderConfigManPage, renderMusterManPage } from './man-pages.ts';

const root = new URL('../../../../', import.meta.url);
const read = (path: string): string => readFileSync(new URL(path, root), 'utf8');
const json = (schema: object): string => `${JSON.stringify(schema, null, 2)}\n`;

const inUnits = (names: readonly string[]) => Object.fromEntries(names.map(name => [name, read(`units/${name}`)]));
const unitFolder = readdirSync(new URL('units', root)).toSorted();

/**
 * The texts of muster's systemd unit files, by name. They contain placeholders such as `@command@`, which
 * `fillUnitTemplate` in layout.ts replaces with paths.
 */
export const unitFileTemplates: Readonly<Record<string, string>> = inUnits(
  unitFolder.filter(name => name.includes('.')),
);
/** The shell scripts that muster's systemd units run, by file name. */
export const unitShellScripts: Readonly<Record<string, string>> = {
  'muster-fallback': assembleFallbackScript(),
  ...inUnits(['muster-guard']),
};
export const exampleConfigText = read('examples/muster.yaml');
export const jsonSchemaTexts = { file: json(buildConfigJsonSchema()), scenario: json(buildScenarioJsonSchema()) };
/**
 * The texts of muster(8) and muster.yaml(5). They carry no date, so that one version of muster always installs
 * identical files.
 */
export const manPageTemplates = {
  command: renderMusterManPage('@version@', ''),
  file: renderConfigManPage('@version@', ''),
};
