/** The files that `muster install` writes. The build puts their texts in the place of this module (scripts/bundling.mjs). */
import { readFileSync } from 'node:fs';

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

export const unit = read('units/muster.service');
export const guardUnit = read('units/muster-guard.service');
export const guardProgram = read('units/muster-guard');
export const example = read('examples/muster.yaml');
