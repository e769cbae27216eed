// Writes the table of exit statuses into docs/commands.md: node scripts/docs/command-tables.ts
// A test fails if you forget to run it.
import { readFileSync, writeFileSync } from 'node:fs';
import { exitStatusMeanings } from '../../src/lib/messages/exit-status.ts';

const page = new URL('../../docs/commands.md', import.meta.url);
const table = /(?<=<!-- exit statuses: written by scripts\/docs\/command-tables\.ts -->\n).*?(?=<!-- end -->)/s;

/** The page with the exit statuses as `--help` has them now. */
export function updateExitStatusTable(text: string): string {
  const rows = exitStatusMeanings.map(([status, meaning]) => `| ${status} | ${meaning.replaceAll('|', '\\|')} |`);
  return text.replace(table, () => ['', '| status | meaning |', '|---|---|', ...rows, '', ''].join('\n'));
}

if (process.argv[1] === import.meta.filename) writeFileSync(page, updateExitStatusTable(readFileSync(page, 'utf8')));
