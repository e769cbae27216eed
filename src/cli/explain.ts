/** Implements `muster explain`, and collects the explanations of all codes, which docs/messages.md shows too. */
import { inBothTools } from '../cluster/remedies.ts';
import { catalogue } from '../diagnose/diagnosis.ts';
import type { Outcome } from '../engine/event.ts';
import { messages } from '../messages/catalogue.ts';
import type { Explanation } from '../messages/entry.ts';
import { exitStatus } from '../messages/exit-status.ts';
import { codesOfSystemdResults, headings, rerunSteps } from '../messages/explain.ts';
import { findings } from '../messages/findings.ts';
import { objections } from '../messages/objections.ts';
import { nodeStates, outcomes, type OutcomeEntry } from '../messages/outcomes.ts';
import { problems } from '../messages/problems.ts';
import { clean } from '../report/text/layout.ts';
import { wrapSteps } from '../report/text/steps.ts';
import { cut, wrap } from '../report/text/wrap.ts';
import { outcomeMeaning } from '../report/phrases/outcome.ts';
import type { NodeState } from '../status/node-state.ts';
import type { Call, CallStyle } from './call.ts';
import { unknownNames } from './usage-errors.ts';

/** Prints the cause and the remedy of codes, or a list of all codes. */
export function runExplainCommand(context: Call, typedCodes: readonly string[]): number {
  const groups = codeGroups();
  const all = groups.flatMap(group => group.entries);

  // Accept codes in any case, because users copy words such as READY or NO RUN.
  const asState = typedCodes.join('-').toLowerCase().replaceAll(' ', '-');
  const words = Object.hasOwn(nodeStates, asState) ? [asState] : typedCodes;
  const codes = words.map(code => code.toLowerCase()).map(code => codesOfSystemdResults.get(code) ?? code);
  const known = all.map(({ code }) => code);
  const unknown = codes.filter(code => !known.includes(code));
  if (unknown.length > 0) throw unknownNames('code', unknown, known, 'muster explain lists all');

  const chosen = codes.length > 0 ? [...new Set(codes)].flatMap(code => all.filter(entry => entry.code === code)) : all;
  // `page` is the page of the documentation that explains the code.
  const entries = chosen.map(entry => ({
    code: entry.code,
    page: 'messages.md',
    text: listParagraphs(entry).join('\n\n'),
  }));
  const text = () => (codes.length > 0 ? renderEntries(chosen, context.style) : renderList(groups, context.style));
  context.print({ schema: 'muster.explain/1', entries }, { text });
  return exitStatus.success;
}

function listParagraphs({ words, says, cause, remedy }: CodeEntry): string[] {
  return [...(words === undefined ? [] : [words]), `${says}: ${cause}`, `To do: ${remedy}`];
}

function renderEntries(entries: readonly CodeEntry[], style: CallStyle): string {
  const blocks = entries.flatMap(entry => [
    wrap('', `${entry.code} (${entry.kind})`, style.columns),
    ...listParagraphs(entry)
      .slice(0, -1)
      .map(text => wrap('  ', clean(text, style), style.columns)),
    wrapSteps('  To do: ', clean(entry.remedy, style), style.columns),
  ]);
  return blocks.map(lines => `${lines.join('\n')}\n`).join('\n');
}

/** Renders one line for each code. */
function renderList(groups: readonly MessageCodeGroup[], style: CallStyle): string {
  const width = Math.max(...groups.flatMap(({ entries }) => entries.map(({ code }) => code.length)));
  const line = ({ code, words, cause }: CodeEntry) =>
    cut(clean(`  ${code.padEnd(width)}  ${words ?? cause}`, style), style.columns, style);
  return groups.map(({ title, entries }) => `${[title, ...entries.map(line)].join('\n')}\n`).join('\n');
}

export interface CodeEntry extends Explanation {
  readonly code: string;
  /** The kind of the code, with its exit status or severity: `message, exit status 2`. */
  readonly kind: string;
  /** The message that muster prints with the code, if there is one. Backticks mark commands and other literal text. */
  readonly words?: string;
  /**
   * The heading under which `muster explain` prints this code's explanation. It is `Effect` if the code itself names
   * the cause of a failure, because the text then describes the consequence.
   */
  readonly says: 'Cause' | 'Effect';
}

interface MessageCodeGroup {
  readonly title: string;
  readonly intro: string;
  readonly entries: readonly CodeEntry[];
}

/** Returns the entries of all codes, grouped by kind and sorted by code. */
export function codeGroups(): readonly MessageCodeGroup[] {
  return [
    {
      ...headings.messages,
      entries: buildEntries(messages, ({ exit }) => `message, ${describeExitStatus(exit)}`),
    },
    {
      ...headings.outcomes,
      entries: buildEntries(
        outcomes satisfies Record<Outcome, OutcomeEntry>,
        ({ exit }) => `outcome, ${describeExitStatus(exit)}`,
        outcomeMeaning,
      ),
    },
    {
      ...headings.nodeStates,
      entries: buildEntries(
        nodeStates satisfies Record<Exclude<NodeState, Outcome>, Explanation>,
        () => 'state of a node',
      ),
    },
    {
      ...headings.findings,
      entries: buildEntries(findings, ({ severity }) => `finding, ${severity}`),
    },
    {
      ...headings.causes,
      entries: catalogue.toSorted(byCode).map(({ code, message, effect, remedy, rerun }) => ({
        code,
        kind: 'cause of a failure',
        words: capitalisePlaceholders(message),
        says: 'Effect' as const,
        cause: capitalisePlaceholders(effect),
        remedy: `${inBothTools(capitalisePlaceholders(remedy))}; ${rerunSteps[rerun]}`,
      })),
    },
    {
      ...headings.objections,
      entries: buildEntries(objections, () => 'reason not to stop'),
    },
    {
      ...headings.problems,
      entries: buildEntries(problems, () => 'problem of the file'),
    },
  ];
}

function buildEntries<Value extends Explanation & { readonly words?: string }>(
  all: Readonly<Record<string, Value>>,
  kindOf: (value: Value) => string,
  wordsByCode: Readonly<Record<string, string>> = {},
): CodeEntry[] {
  const entries = Object.entries(all).map(([code, value]): CodeEntry => {
    const { words = wordsByCode[code] ?? '', cause, remedy } = value;
    // Omit a message text that consists only of placeholders such as `{reason}`, because it says nothing without their
    // values.
    const shown = words.replaceAll(/\{\w+\}/g, '') === '' ? {} : { words: capitalisePlaceholders(words) };
    return { code, kind: kindOf(value), says: 'Cause', cause, remedy: inBothTools(remedy), ...shown };
  });
  return entries.toSorted(byCode);
}

const byCode = (entry: { code: string }, other: { code: string }): number => (entry.code < other.code ? -1 : 1);

function describeExitStatus(exit: number | null): string {
  if (exit === null) return 'muster continues';
  return `exit status ${exit === exitStatus.sigterm ? `${exitStatus.sigint} or ${exitStatus.sigterm}` : exit}`;
}

/** Writes each placeholder in capitals, so that `{unit}` becomes UNIT. */
function capitalisePlaceholders(text: string): string {
  return text.replaceAll(/\{(\w+)\}/g, (_, name: string) => name.toUpperCase());
}
