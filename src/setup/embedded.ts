/**
 * The files that `muster install` writes. The build puts their texts in the place of this module
 * (scripts/bundling.mjs).
 */
import { readFileSync } from 'node:fs';
import { fileSchema, scenarioSchema } from '../../scripts/json-schema.ts';
import { filePage, musterPage } from '../../scripts/man.ts';

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
const json = (schema: object): string => `${JSON.stringify(schema, null, 2)}\n`;

export const unit = read('units/muster.service');
export const guardUnit = read('units/muster-guard.service');
export const guardProgram = read('units/muster-guard');
export const example = read('examples/muster.yaml');
export const schemas = { file: json(fileSchema()), scenario: json(scenarioSchema()) };
/** The pages have no date, so that the same program always writes the same pages. */
export const manPages = { command: musterPage('@version@', ''), file: filePage('@version@', '') };
