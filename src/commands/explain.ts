/** Implements `muster explain`, and collects the explanations of all codes, which docs/messages.md shows too. */
import { knownFailureCauses } from '../advice/causes/diagnosis.ts';
import { addCrmshAlternatives } from '../cluster/remedies.ts';
import { messageCatalogue } from '../lib/messages/catalogue.ts';
import { configProblemCatalogue } from '../lib/messages/config-problems.ts';
import type { CodeExplanation } from '../lib/messages/entry.ts';
import { exitStatus } from '../lib/messages/exit-status.ts';
import { codeGroupHeadings, codesBySystemdResult, rerunInstructions } from '../lib/messages/explain-texts.ts';
import { findingCatalogue } from '../lib/messages/findings/findings.ts';
import { nodeStateCatalogue, runOutcomeCatalogue, type OutcomeExplanation } from '../lib/messages/outcomes.ts';
import { stopObjectionCatalogue } from '../lib/messages/stop-objections.ts';
import { outcomeDescriptions } from '../report/phrases/outcome.ts';
import { sanitizeLineForCharset } from '../report/text/layout.ts';
import { wrapAdviceSteps } from '../report/text/remedy-steps.ts';
import { truncateToWidth, wrapText } from '../report/text/wrap.ts';
import type { RunOutcome } from '../start/events/run-event.ts';
import type { CommandContext, TerminalTextStyle } from './shared/command-context.ts';
import { createUnknownNamesError } from './shared/usage-errors.ts';
import type { NodeState } from './status/node-state.ts';

/** Prints the cause and the remedy of codes, or a list of all codes. */
export function runExplainCommand(context: CommandContext, typedCodes: readonly string[]): number {
  const groups = listMessageCodeGroups();
  const all = groups.flatMap(group => group.entries);

  // Accept codes in any case, because users copy words such as READY or NO RUN.
  const asState = typedCodes.join('-').toLowerCase().replaceAll(' ', '-');
  const words = Object.hasOwn(nodeStateCatalogue, asState) ? [asState] : typedCodes;
  const codes = words.map(code => code.toLowerCase()).map(code => codesBySystemdResult.get(code) ?? code);
  const known = all.map(({ code }) => code);
  const unknown = codes.filter(code => !known.includes(code));
  if (unknown.length > 0) throw createUnknownNamesError('code', unknown, known, 'muster explain lists all');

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

function listParagraphs({ words, says, cause, remedy }: ExplainedMessageCode): string[] {
  return [...(words === undefined ? [] : [words]), `${says}: ${cause}`, `To do: ${remedy}`];
}

function renderEntries(entries: readonly ExplainedMessageCode[], style: TerminalTextStyle): string {
  const blocks = entries.flatMap(entry => [
    wrapText('', `${entry.code} (${entry.kind})`, style.columns),
    ...listParagraphs(entry)
      .slice(0, -1)
      .map(text => wrapText('  ', sanitizeLineForCharset(text, style), style.columns)),
    wrapAdviceSteps('  To do: ', sanitizeLineForCharset(entry.remedy, style), style.columns),
  ]);
  return blocks.map(lines => `${lines.join('\n')}\n`).join('\n');
}

/** Renders one line for each code. */
function renderList(groups: readonly MessageCodeGroup[], style: TerminalTextStyle): string {
  const width = Math.max(...groups.flatMap(({ entries }) => entries.map(({ code }) => code.length)));
  const line = ({ code, words, cause }: ExplainedMessageCode) =>
    truncateToWidth(sanitizeLineForCharset(`  ${code.padEnd(width)}  ${words ?? cause}`, style), style.columns, style);
  return groups.map(({ title, entries }) => `${[title, ...entries.map(line)].join('\n')}\n`).join('\n');
}

export interface ExplainedMessageCode extends CodeExplanation {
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
  readonly entries: readonly ExplainedMessageCode[];
}

/** Returns the entries of all codes, grouped by kind and sorted by code. */
export function listMessageCodeGroups(): readonly MessageCodeGroup[] {
  return [
    {
      ...codeGroupHeadings.messages,
      entries: buildEntries(messageCatalogue, ({ exit }) => `message, ${describeExitStatus(exit)}`),
    },
    {
      ...codeGroupHeadings.outcomes,
      entries: buildEntries(
        runOutcomeCatalogue satisfies Record<RunOutcome, OutcomeExplanation>,
        ({ exit }) => `outcome, ${describeExitStatus(exit)}`,
        outcomeDescriptions,
      ),
    },
    {
      ...codeGroupHeadings.nodeStates,
      entries: buildEntries(
        nodeStateCatalogue satisfies Record<Exclude<NodeState, RunOutcome>, CodeExplanation>,
        () => 'state of a node',
      ),
    },
    {
      ...codeGroupHeadings.findings,
      entries: buildEntries(findingCatalogue, ({ severity }) => `finding, ${severity}`),
    },
    {
      ...codeGroupHeadings.causes,
      entries: knownFailureCauses.toSorted(byCode).map(({ code, message, effect, remedy, rerun }) => ({
        code,
        kind: 'cause of a failure',
        words: capitalisePlaceholders(message),
        says: 'Effect' as const,
        cause: capitalisePlaceholders(effect),
        remedy: `${addCrmshAlternatives(capitalisePlaceholders(remedy))}; ${rerunInstructions[rerun]}`,
      })),
    },
    {
      ...codeGroupHeadings.objections,
      entries: buildEntries(stopObjectionCatalogue, () => 'reason not to stop'),
    },
    {
      ...codeGroupHeadings.problems,
      entries: buildEntries(configProblemCatalogue, () => 'problem of the file'),
    },
  ];
}

function buildEntries<Value extends CodeExplanation & { readonly words?: string }>(
  all: Readonly<Record<string, Value>>,
  kindOf: (value: Value) => string,
  wordsByCode: Readonly<Record<string, string>> = {},
): ExplainedMessageCode[] {
  const entries = Object.entries(all).map(([code, value]): ExplainedMessageCode => {
    const { words = wordsByCode[code] ?? '', cause, remedy } = value;
    // Omit a message text that consists only of placeholders such as `{reason}`, because it says nothing without their
    // values.
    const shown = words.replaceAll(/\{\w+\}/g, '') === '' ? {} : { words: capitalisePlaceholders(words) };
    return { code, kind: kindOf(value), says: 'Cause', cause, remedy: addCrmshAlternatives(remedy), ...shown };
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
