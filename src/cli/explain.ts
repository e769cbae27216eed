import { nearest } from '../lib/nearest.ts';
import { printable } from '../lib/terminal-text.ts';
import { ToldError } from '../messages/told-error.ts';
import { codeGroups, type CodeEntry } from '../report/code-entries.ts';
import { paragraphsOf, renderCode, renderCodes } from '../report/text/render-code.ts';
import type { CliContext, CommonOptions } from './context.ts';
import { textOptions } from './context.ts';

/** Results that `systemctl status` shows, and muster's codes for them. */
const ofSystemd: ReadonlyMap<string, string> = new Map([
  ['start-limit-hit', 'start-limit'],
  ['oom-kill', 'out-of-memory'],
  ['core-dump', 'crashed'],
]);

/** Prints the cause and the remedy of codes, or a list of all codes. */
export function explain(asked: readonly string[], options: CommonOptions, context: CliContext): Promise<number> {
  const { console } = context;
  const groups = codeGroups();
  const entries = groups.flatMap(group => group.entries);
  // Reports print outcomes in capitals.
  const codes = asked.map(code => code.toLowerCase()).map(code => ofSystemd.get(code) ?? code);
  expectCodes(codes, entries);
  const chosen = [...new Set(codes)].flatMap(code => entries.filter(entry => entry.code === code));
  if (options.format === 'json')
    console.out(`${JSON.stringify(documentOf(codes.length > 0 ? chosen : entries), null, 2)}\n`);
  else if (options.quiet !== true) {
    const style = textOptions(context, options);
    console.out(
      codes.length > 0 ? chosen.map(entry => renderCode(entry, style)).join('\n') : renderCodes(groups, style),
    );
  }
  return Promise.resolve(0);
}

function expectCodes(codes: readonly string[], entries: readonly CodeEntry[]): void {
  const known = entries.map(({ code }) => code);
  const unknown = [...new Set(codes)].filter(code => !known.includes(code));
  if (unknown.length === 0) return;
  const names = unknown.map(code => {
    const guess = nearest(code, known);
    return `${printable(code)} (${guess === undefined ? 'muster explain lists all' : `did you mean ${guess}?`})`;
  });
  throw new ToldError('unknown-name', { what: 'code', names: names.join(', ') });
}

/** `page` is the page of the documentation that explains the code. */
function documentOf(entries: readonly CodeEntry[]) {
  const told = entries.map(entry => ({
    code: entry.code,
    page: 'messages.md',
    text: paragraphsOf(entry).join('\n\n'),
  }));
  return { schema: 'muster.explain/1', entries: told };
}
