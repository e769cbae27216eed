/** Finds fields that stand beside their entry and not in it, such as the list item `- timeout: 5min`. */
import type { YamlNode } from '../yaml/parse-yaml.ts';
import type { PlainMapping } from '../yaml/plain-values.ts';
import type { SourceWithDiagnostics } from '../yaml/source-text.ts';
import { formatRewriteHint, mayContainSecret, type RewriteHintContext } from './foreign-syntax/rewrite-hint.ts';

/** One entry or item of `prerequisites` or `services`. */
export interface ConfigSectionItem {
  readonly at: YamlNode;
  readonly name?: string | undefined;
  readonly fields: PlainMapping | undefined;
  /** True if it has a kind or a unit, so that it can stand alone. */
  readonly isComplete: boolean;
}

/** Reports each entry that its next rows would complete. Returns the indexes of the rows that need no other message. */
export function reportStrayFields(
  rows: readonly ConfigSectionItem[],
  source: SourceWithDiagnostics,
  context: RewriteHintContext,
): Set<number> {
  const reported = new Set<number>();
  for (const [index, { name, fields: own, isComplete }] of rows.entries()) {
    const stray = rows[index + 1];
    if (!own || !stray || reported.has(index)) continue;

    let fields = own;
    let count = 0;
    while (fitsInto(fields, rows[index + count + 1], context)) {
      count += 1;
      fields = { ...fields, ...rows[index + count]?.fields };
      reported.add(index + count);
    }
    if (count === 0) continue;

    if (!isComplete) reported.add(index);
    const lead =
      count === 1 ? 'join it with the entry before it:' : `join these ${count} fields with the entry before them:`;
    source.report(stray.at, 'no-kind', 'this field stands outside of its entry', () =>
      formatRewriteHint(lead, { guesses: [{ name, fields }], remarks: new Set() }, context),
    );
  }
  return reported;
}

function fitsInto(entry: PlainMapping, row: ConfigSectionItem | undefined, { isValid }: RewriteHintContext): boolean {
  const keys = row?.isComplete === false ? Object.keys(row.fields ?? {}) : [];
  if (keys.length === 0 || keys.some(key => key in entry)) return false;
  const joined = { ...entry, ...row?.fields };
  return !mayContainSecret(joined) && isValid(joined);
}
