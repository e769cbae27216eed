// Joins the parts in units/muster-fallback. A node gets one file, so that an upgrade or a copy never mixes two versions.
import { readFileSync } from 'node:fs';

const partsFolder = new URL('../../../../units/muster-fallback/', import.meta.url);
const readPart = (name: string): string => readFileSync(new URL(name, partsFolder), 'utf8');

export function assembleFallbackScript(): string {
  return readPart('main.sh').replace(/^\. \.\/(\S+)\n+/gm, (_, name: string) => `${readPart(name)}\n`);
}
