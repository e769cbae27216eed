/** The types of the entries that define muster's message codes and explain them. */
import { exitStatus } from './exit-status.ts';

/** The explanation of a code in `muster explain` and docs/messages.md. It is plain text, with backticks around code. */
export interface CodeExplanation {
  readonly cause: string;
  readonly remedy: string;
}

/** A code that is printed together with a short text. */
export interface ExplainedMessage extends CodeExplanation {
  readonly words: string;
}

/**
 * The definition of one message. A new message needs nothing else, because docs/messages.md and `muster explain` are
 * generated from it.
 */
interface Entry<Words extends string> extends CodeExplanation {
  /** The exit status of a command that ends with this message, or null if the command continues. */
  readonly exit: number | null;
  /**
   * The message text, without a full stop. It says what happened to what, the effect and the remedy. `{name}` is a
   * placeholder.
   */
  readonly words: Words;
}

type MakeEntry = <Words extends string>(words: Words, cause: string, remedy: string) => Entry<Words>;

export function defineMessageWithExit(exit: number | null): MakeEntry {
  return (words, cause, remedy) => ({ exit, words, cause, remedy });
}

export const defineFailureMessage = defineMessageWithExit(exitStatus.failure);
export const defineUsageError = defineMessageWithExit(exitStatus.usage);
export const defineNotice = defineMessageWithExit(null);
