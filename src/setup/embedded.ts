/**
 * Provides the texts of the units, scripts, schemas and man pages that `muster install` writes. The build
 * (scripts/bundling.mjs) replaces this module with the texts themselves.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { fallbackScript } from '../../scripts/fallback-script.ts';
import { fileSchema, scenarioSchema } from '../../scripts/json-schema.ts';
import { filePage, musterPage } from '../../scripts/man.ts';

const root = new URL('../../', import.meta.url);
const read = (path: string): string => readFileSync(new URL(path, root), 'utf8');
const json = (schema: object): string => `${JSON.stringify(schema, null, 2)}\n`;

const inUnits = (names: readonly string[]) => Object.fromEntries(names.map(name => [name, read(`units/${name}`)]));
const unitFolder = readdirSync(new URL('units', root)).toSorted();

/**
 * The texts of muster's systemd unit files, by name. They contain placeholders such as `@command@`, which `filled` in
 * layout.ts replaces with paths.
 */
export const units: Readonly<Record<string, string>> = inUnits(unitFolder.filter(name => name.includes('.')));
/** The shell scripts that muster's systemd units run, by file name. */
export const unitScripts: Readonly<Record<string, string>> = {
  'muster-fallback': fallbackScript(),
  ...inUnits(['muster-guard']),
};
export const example = read('examples/muster.yaml');
export const schemas = { file: json(fileSchema()), scenario: json(scenarioSchema()) };
/**
 * The texts of muster(8) and muster.yaml(5). They carry no date, so that one version of muster always installs
 * identical files.
 */
export const manPages = { command: musterPage('@version@', ''), file: filePage('@version@', '') };
