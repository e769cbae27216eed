// Joins the parts in units/muster-fallback. A node gets one file, so that an upgrade or a copy never mixes two versions.
import { readFileSync } from 'node:fs';

const readPart = (name: string): string =>
  readFileSync(new URL(`../units/muster-fallback/${name}`, import.meta.url), 'utf8');

export function fallbackScript(): string {
  return readPart('main.sh').replace(/^\. \.\/(\S+)\n+/gm, (_, name: string) => `${readPart(name)}\n`);
}
