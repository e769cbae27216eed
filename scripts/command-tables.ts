// Writes the tables of options and exit statuses into docs/commands.md: node scripts/command-tables.ts
// A test fails if you forget to run it.
import { readFileSync, writeFileSync } from 'node:fs';
import { commonOptions, verbs, visibleOptions, type VerbDefinition } from '../src/cli/verbs.ts';
import { exitStatusMeanings } from '../src/messages/exit-status.ts';

const page = new URL('../docs/commands.md', import.meta.url);
const table = /<!-- ([\w ]+): written by scripts\/command-tables\.ts -->\n.*?<!-- end -->/gs;

/** The page with each table as `--help` has it now. */
export function withTables(text: string): string {
  return text.replaceAll(table, (_, title: string) => {
    const rows = rowsOf(title).map(([left, right]) => `| ${left} | ${right.replaceAll('|', '\\|')} |`);
    const heads = [title === 'exit statuses' ? '| status | meaning |' : '| option | |', '|---|---|'];
    return [`<!-- ${title}: written by scripts/command-tables.ts -->`, '', ...heads, ...rows, '', '<!-- end -->'].join(
      '\n',
    );
  });
}

function rowsOf(title: string): readonly (readonly [string, string])[] {
  if (title === 'exit statuses') return exitStatusMeanings;
  const all: readonly VerbDefinition[] = verbs;
  const [first] = verbs;
  const common = new Set(commonOptions(first).map(({ flags }) => flags)).add('-h, --help');
  const verb = all.find(({ name }) => title === `options of ${name}`);
  const options = verb
    ? visibleOptions(verb).filter(({ flags }) => !common.has(flags))
    : title === 'options of all verbs'
      ? visibleOptions(first).filter(({ flags }) => common.has(flags))
      : undefined;
  if (!options) throw new Error(`docs/commands.md has a table "${title}", which this script does not know`);
  return options.map(({ flags, description }) => [`\`${flags}\``, description]);
}

if (process.argv[1] === import.meta.filename) writeFileSync(page, withTables(readFileSync(page, 'utf8')));
