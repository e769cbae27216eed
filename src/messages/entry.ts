/** The parts of an entry in the catalogue of codes. */
import { exitStatus } from './exit-status.ts';

/** What `muster explain CODE` and docs/messages.md say about a code. Sentences in plain text, with backticks around code. */
export interface Explanation {
  readonly cause: string;
  readonly remedy: string;
}

/** A code that is printed together with a short text. */
export interface Coded extends Explanation {
  readonly words: string;
}

/** A message. To add one, add its entry: the page and `muster explain` are made from it. */
interface Entry<Words extends string> extends Explanation {
  /** The exit status of a command that ends with this message; null if the command continues. */
  readonly exit: number | null;
  /** One sentence without a full stop: event, object, effect, remedy. `{name}` stands for a fact. */
  readonly words: Words;
}

type MakeEntry = <Words extends string>(words: Words, cause: string, remedy: string) => Entry<Words>;

export function exitsWith(exit: number | null): MakeEntry {
  return (words, cause, remedy) => ({ exit, words, cause, remedy });
}

export const failure = exitsWith(exitStatus.failure);
export const misuse = exitsWith(exitStatus.usage);
export const notice = exitsWith(null);
