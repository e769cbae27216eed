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

/** Wrong usage. */
export const usage = 2;
/** EX_TEMPFAIL. */
export const inProgress = 75;
/** A deadline passed. */
export const late = 124;
/** EX_CONFIG. */
export const invalid = 78;
/** 128 and the number of SIGTERM. After SIGINT it is 130. */
export const interrupted = 143;

type MakeEntry = <Words extends string>(words: Words, cause: string, remedy: string) => Entry<Words>;

export function exitsWith(exit: number | null): MakeEntry {
  return (words, cause, remedy) => ({ exit, words, cause, remedy });
}

export const failure = exitsWith(1);
export const misuse = exitsWith(usage);
export const notice = exitsWith(null);
