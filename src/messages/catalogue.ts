/** All messages by code. A released code keeps its meaning. */
import { installMessages } from './installs.ts';
import { recordMessages } from './records.ts';
import { runMessages } from './runs.ts';
import { systemMessages } from './systems.ts';
import { usageMessages } from './usage.ts';

export const messages = {
  ...usageMessages,
  ...runMessages,
  ...installMessages,
  ...systemMessages,
  ...recordMessages,
} as const;

export type MessageCode = keyof typeof messages;

type NamesIn<Words extends string> = Words extends `${string}{${infer Name}}${infer Rest}`
  ? Name | NamesIn<Rest>
  : never;
type FactsOf<Code extends MessageCode> = NamesIn<(typeof messages)[Code]['words']>;

/** A code with all facts that its words name. */
export type Said = {
  [Code in MessageCode]: [FactsOf<Code>] extends [never]
    ? readonly [code: Code]
    : readonly [code: Code, facts: Readonly<Record<FactsOf<Code>, string>>];
}[MessageCode];

/** The words of a message, with the facts filled in. */
export function wordsOf(...[code, facts]: Said): string {
  const known: Readonly<Partial<Record<string, string>>> = facts ?? {};
  return messages[code].words.replace(/\{(\w+)\}/g, (place, name: string) => known[name] ?? place);
}

/** The same with its code in front, as it is printed. */
export function labelled(...said: Said): string {
  return `${said[0]}: ${wordsOf(...said)}`;
}

/** An error that is printed as a message, without a stack trace. */
export class ToldError extends Error {
  readonly code: MessageCode;
  readonly exitCode: number;

  constructor(...said: Said) {
    super(wordsOf(...said));
    this.code = said[0];
    this.exitCode = messages[this.code].exit ?? 1;
  }
}
