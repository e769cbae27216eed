// Writes docs/messages.md from the catalogues in src: node scripts/docs/messages-page.ts
// A test fails when this was forgotten.
import { writeFileSync } from 'node:fs';
import { listMessageCodeGroups, type ExplainedMessageCode } from '../../src/commands/explain.ts';

export function renderMessagesPage(): string {
  const all = listMessageCodeGroups();
  const byCode = Map.groupBy(
    all.flatMap(({ entries }) => entries),
    ({ code }) => code,
  );
  // A link reaches only one heading, so a code of several kinds has all its entries under the first.
  const sectionOf = (entry: ExplainedMessageCode): string[] => {
    const same = byCode.get(entry.code) ?? [];
    if (same[0] !== entry) return [];
    return [`### ${entry.code}`, ...same.flatMap(variant => paragraphsOf(variant, same.length > 1))];
  };
  const groups = all.map(({ title, intro, entries }) =>
    [`## ${title}`, intro, ...entries.flatMap(sectionOf)].join('\n\n'),
  );
  return `${[head, ...groups].join('\n\n')}\n`;
}

const head = `# Messages

<!-- Written by scripts/docs/messages-page.ts from the catalogues in src. -->

Every code that muster prints, with its cause and what to do. Codes never change their meaning. \`muster explain CODE\` prints the same on
the node. Words in capitals stand for facts, such as the name of a unit.`;

function paragraphsOf({ kind, words, says, cause, remedy }: ExplainedMessageCode, namesKind: boolean): string[] {
  const note = namesKind ? kind : kind.replace(/^[^,]*(?:, )?/, '');
  const first = [note && `*${note}*`, words && escaped(words)].filter(Boolean).join(': ');
  return [first, `${says}: ${escaped(cause)}`, `To do: ${escaped(remedy)}`].filter(Boolean);
}

/** Outside of backticks, so that a page shows these characters as they are. */
function escaped(text: string): string {
  return text.replaceAll(/`[^`]*`|[*<]|(?<!\w)_/g, found => (found.startsWith('`') ? found : `\\${found}`));
}

if (process.argv[1] === import.meta.filename)
  writeFileSync(new URL('../../docs/messages.md', import.meta.url), renderMessagesPage());
